/** `swarm image push`: copies an image from this machine to nodes, keeping its name. */
import {
  choosePlatformImage,
  listPlatformImages,
  buildExportQuery,
  describePlatformMismatch,
  type PlatformImage,
} from '../../engine/images/platforms.js';
import { swarmError } from '../../lib/errors.js';
import type { App } from '../app.js';
import { forEachNode, type NodeTarget } from '../containers/node-engines.js';
import { isImageUsable } from '../containers/node-images.js';
import { isSameImage } from '../containers/same-image.js';
import { exitCodes } from '../exit-codes.js';
import { ExportedImage, type ExportTools } from './exported-image.js';
import { findLocalImage, type LocalImage } from './local-image.js';
import type { ImageSender, ImageTransfer } from './sender.js';
import { createWarning } from '../../model/warnings/warning.js';
import { printWarning } from '../render/warning.js';

/**
 * Prints the result for each node, and returns whether all nodes have the image. A `build` is the image's variant for
 * one platform, such as linux/arm64.
 */
export async function pushImage(
  app: App,
  { sender, ...tools }: ExportTools & { sender: ImageSender },
  image: string,
  nodes: readonly NodeTarget[],
): Promise<boolean> {
  const { io } = app;
  const localImage = await findLocalImage(app, image);
  const platformImages = listPlatformImages(localImage.inspected);
  const nodesToUpdate: { node: NodeTarget; build: PlatformImage }[] = [];
  const inspectExitCode = await forEachNode(app, nodes, async (node) => {
    /**
     * Chooses the image's variant that suits the node best. `choice.runs` is 'perhaps' if that variant needs an
     * emulator that the node may lack.
     */
    const choice = choosePlatformImage(platformImages, node.host);
    if (!choice)
      throw swarmError('IMAGE_NOT_RUNNABLE', { image, why: describePlatformMismatch(platformImages, node.host) });
    if (choice.runs === 'perhaps')
      printWarning(
        io,
        createWarning(
          'emulator_unknown',
          `node ${node.name} needs an emulator for ${image}, and does not say whether it has one`,
        ),
      );
    const imageOnNode = await sender.nodeImages.inspect(node, image);
    if (imageOnNode && isSameImage(imageOnNode, localImage.inspected) && isImageUsable(imageOnNode, node, choice))
      io.out(`${node.name} has ${image} already\n`);
    else nodesToUpdate.push({ node, build: choice.build });
  });
  const nodeExitCodes = [inspectExitCode];
  for (const [build, group] of Map.groupBy(nodesToUpdate, (entry) => entry.build)) {
    const transfer = { ...buildTransfer(tools, localImage, build), nodes: group.map(({ node }) => node) };
    for await (const { node, error } of sender.send(transfer)) {
      if (error) nodeExitCodes.push(await forEachNode(app, [node], () => Promise.reject(error)));
      else io.out(`Copied ${image} to ${node.name}\n`);
    }
  }
  return nodeExitCodes.every((code) => code === exitCodes.done);
}

/**
 * Describes how to send one platform of the image. `docker image inspect` only shows the default platform
 * (`isDefault`), so the layers of other platforms are unknown without an export. `readStore` reads layers directly from
 * the local engine's image store, also only for the default platform.
 */
function buildTransfer(tools: ExportTools, localImage: LocalImage, build: PlatformImage): Omit<ImageTransfer, 'nodes'> {
  const { name, inspected } = localImage;
  const image = new ExportedImage(
    tools,
    () => localImage.save(buildExportQuery(build)),
    build.isDefault ? localImage.readStore : undefined,
  );
  const layers = build.isDefault ? (inspected.RootFS?.Layers ?? []) : undefined;
  return { image, names: [{ name }], layers, size: inspected.Size ?? 0, openArchive: image.openArchive };
}
