/**
 * Copies an image that one node has pulled from a registry to another node, and finds out which nodes have such an
 * image. An image that is loaded into an engine cannot keep its registry digest, so a copy may get a special local
 * name. A "build" is an image's variant for one platform. The layers pass through this manager's on-disk cache of
 * layers, which `supply` reads from and sends to the nodes.
 */
import { createHash } from 'node:crypto';
import { text } from 'node:stream/consumers';
import {
  listPlatformImages,
  buildExportQuery,
  isImageIncomplete,
  type PlatformImage,
} from '../../../engine/images/platforms.js';
import { readImageArchive } from '../../../engine/images/archive.js';
import { renameArchive } from '../../../engine/images/confined-archive.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { TaskContainerAccess } from '../../../model/cluster-api.js';
import { toImageCopyName } from '../../../model/image/pulled.js';
import { getImageDigest, toFullImageName } from '../../../model/image/reference.js';
import { requiresWholeCopy } from '../images/engines.js';
import type { NodeImageClient } from '../images/node-image-client.js';
import { getImageStack, type LayerSupply, type StoredImage } from '../images/supply.js';

/** What a node reports about an image that it has pulled, or has a copy of. */
export interface ImageOnNode {
  nodeId: string;
  /** The image's own name, or the name of its copy. */
  name: string;
  imageId: string;
  /**
   * Whether `imageId` is the digest of the configuration. False if the engine keeps images in containerd, where the id
   * is the digest of a manifest.
   */
  isIdOfConfig: boolean;
  builds: readonly PlatformImage[];
  layers: readonly string[];
  bytes: number;
}

export interface PullCopy {
  image: string;
  from: ImageOnNode;
  build: PlatformImage;
  /**
   * The digests of the image configurations that the source node may send. 'any' is used only if the source node is a
   * manager, which is trusted.
   */
  accepted: readonly string[] | 'any';
  to: string;
}

/** The promises reject with any error of a node or of the connection to it, and when `signal` is aborted. */
export interface PullEngines {
  /** Returns the image, or else its copy, if the node has all of its layers. */
  find(nodeId: string, image: string, signal: AbortSignal): Promise<ImageOnNode | undefined>;
  /**
   * Whether the engine knows the name. Also true for an incomplete image, which the engine cannot export, but can often
   * run.
   */
  hasName(nodeId: string, image: string, signal: AbortSignal): Promise<boolean>;
  /** Returns the digest of the configuration of each build. */
  listConfigDigests(imageOnNode: ImageOnNode, signal: AbortSignal): Promise<string[]>;
  copy(copy: PullCopy, signal: AbortSignal): Promise<void>;
}

const sha256 = (config: string): string => `sha256:${createHash('sha256').update(config).digest('hex')}`;

/**
 * Returns the name under which a copy is loaded. A loaded image cannot have a digest in its name, so such a name is
 * replaced by a tag.
 */
const chooseLoadedName = (image: string): string =>
  getImageDigest(image) === '' ? toFullImageName(image) : toImageCopyName(image);

export function createPullEngines(supply: LayerSupply, onCopied: TaskContainerAccess['recordImageLoad']): PullEngines {
  /**
   * Reads the image from the source node into the cache, and verifies its configuration. That suffices, since the
   * configuration lists the digests of the layers, and the cache keeps each layer under the digest of its content.
   */
  async function readIntoCache(
    source: NodeImageClient,
    { image, from, build, accepted }: PullCopy,
  ): Promise<StoredImage> {
    const name = chooseLoadedName(image);
    const stack = getImageStack(name);
    const missingLayers = supply.listMissingLayers(stack, from.layers);
    const config =
      (await supply.read(source, from.imageId, stack, missingLayers, { query: buildExportQuery(build) })) ?? '';
    if (accepted !== 'any' && !accepted.includes(sha256(config))) throw swarmError('IMAGE_NOT_AS_NAMED', { image });
    return { names: [name], config, layers: supply.requireLayers(stack, config) };
  }

  /**
   * Sends the image through the cache. If the cache cannot be used for this image and the source node is trusted,
   * streams the whole archive from the source to the destination instead.
   */
  async function sendToNode(source: NodeImageClient, copy: PullCopy, signal: AbortSignal): Promise<void> {
    const { image, from, build, accepted, to } = copy;
    const stored = await readIntoCache(source, copy).catch((error: unknown) => {
      if (accepted !== 'any' || !requiresWholeCopy(error)) throw error;
    });
    if (stored) return supply.load(to, stored, signal);
    const [name, archive] = [chooseLoadedName(image), await source.save(from.imageId, buildExportQuery(build))];
    await supply.withNode(to, signal, (node) => node.load(name, renameArchive(archive, name), { isChecked: true }));
  }

  return {
    find: (nodeId, image, signal) =>
      supply.withNode(nodeId, signal, async (node) => {
        for (const name of getImageDigest(image) === '' ? [image] : [image, toImageCopyName(image)]) {
          const inspected = await node.inspect(name);
          if (!inspected?.Id || isImageIncomplete(inspected)) continue;
          return {
            nodeId,
            name,
            imageId: inspected.Id,
            isIdOfConfig: inspected.Id !== getImageDigest(image) && !inspected.Manifests?.length,
            builds: listPlatformImages(inspected),
            layers: (inspected.RootFS?.Layers ?? []).slice(0, limits.image_layers_max),
            bytes: Number(inspected.Size) || 0,
          };
        }
        return undefined;
      }),
    hasName: (nodeId, image, signal) =>
      supply.withNode(nodeId, signal, async (node) => (await node.inspect(image)) !== undefined),
    listConfigDigests: async ({ nodeId, imageId, isIdOfConfig, builds }, signal) => {
      if (isIdOfConfig) return [imageId];
      const digests: string[] = [];
      for (const build of builds) {
        const saved = await supply.withNode(nodeId, signal, async (node) =>
          readImageArchive(await node.save(imageId, buildExportQuery(build)), async ({ size, content }) =>
            size > limits.image_answer_bytes_max ? '' : sha256(await text(content)),
          ),
        );
        digests.push(...saved.map(({ config }) => config));
      }
      return digests;
    },
    copy: async (copy, signal) => {
      await supply.withNode(copy.from.nodeId, signal, (source) => sendToNode(source, copy, signal));
      onCopied({ images: [copy.image], nodeId: copy.to, author: '' });
    },
  };
}
