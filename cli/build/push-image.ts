/** `swarm image push`: copies an image from this machine to nodes, keeping its name. */
import { buildFor, buildsOf, exportQuery, otherPlatform, type Build } from '../../engine/images/answers.js';
import { swarmError } from '../../lib/errors.js';
import { groupBy } from '../../lib/group-by.js';
import type { App } from '../app.js';
import { onEach, type NodeSpot } from '../containers/node-engines.js';
import { isUsable } from '../containers/node-images.js';
import { isSameImage } from '../containers/same-image.js';
import { exitCodes } from '../exit-codes.js';
import { ExportedImage, type ExportTools } from './exported-image.js';
import { findLocalImage, type LocalImage } from './local-image.js';
import type { Sender, Shipment } from './sender.js';

/** Prints the result for each node, and returns whether all nodes have the image. */
export async function pushImage(
  app: App,
  { sender, ...tools }: ExportTools & { sender: Sender },
  image: string,
  nodes: readonly NodeSpot[],
): Promise<boolean> {
  const { io } = app;
  const own = await findLocalImage(app, image);
  const builds = buildsOf(own.inspected);
  const lacking: { node: NodeSpot; build: Build }[] = [];
  const asked = await onEach(app, nodes, async (node) => {
    const choice = buildFor(builds, node.host);
    if (!choice) throw swarmError('IMAGE_NOT_RUNNABLE', { image, why: otherPlatform(builds, node.host) });
    if (choice.runs === 'perhaps')
      io.err(`Warning: node ${node.name} needs an emulator for ${image}, and does not say whether it has one\n`);
    const there = await sender.nodeImages.inspect(node, image);
    if (there && isSameImage(there, own.inspected) && isUsable(there, node, choice))
      io.out(`${node.name} has ${image} already\n`);
    else lacking.push({ node, build: choice.build });
  });
  const codes = [asked];
  for (const [build, alike] of groupBy(lacking, (one) => one.build)) {
    const shipment = { ...shipmentOf(tools, own, build), nodes: alike.map(({ node }) => node) };
    for await (const { node, error } of sender.send(shipment)) {
      if (error) codes.push(await onEach(app, [node], () => Promise.reject(error)));
      else io.out(`Copied ${image} to ${node.name}\n`);
    }
  }
  return codes.every((code) => code === exitCodes.done);
}

function shipmentOf(tools: ExportTools, own: LocalImage, build: Build): Omit<Shipment, 'nodes'> {
  const { name, inspected } = own;
  const image = new ExportedImage(
    tools,
    () => own.save(exportQuery(build)),
    build.isDefault ? own.readStore : undefined,
  );
  const layers = build.isDefault ? (inspected.RootFS?.Layers ?? []) : undefined;
  return { image, names: [{ name }], layers, size: inspected.Size ?? 0, whole: image.archive };
}
