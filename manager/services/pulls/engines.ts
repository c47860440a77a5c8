/**
 * Finds images that were pulled from a registry in the nodes' engines, and copies them from node to node. A copied
 * image has a special local name, since a loaded image cannot keep its digest.
 */
import { createHash } from 'node:crypto';
import { text } from 'node:stream/consumers';
import { buildsOf, exportQuery, isIncomplete, type Build } from '../../../engine/images/answers.js';
import { readImageArchive } from '../../../engine/images/archive.js';
import { renameArchive } from '../../../engine/images/confined-archive.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { TaskContainers } from '../../../model/cluster-api.js';
import { copyName } from '../../../model/image/pulled.js';
import { digestOf, fullName } from '../../../model/image/reference.js';
import { travelsOnlyWhole } from '../images/engines.js';
import type { NodeImages } from '../images/node-images.js';
import { stackOf, type LayerSupply, type StoredImage } from '../images/supply.js';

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
  builds: readonly Build[];
  layers: readonly string[];
  bytes: number;
}

export interface PullCopy {
  image: string;
  from: ImageOnNode;
  build: Build;
  /** The digests of the configurations that the source may send. `any` is only for a manager, which is trusted. */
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
  configsOf(holding: ImageOnNode, signal: AbortSignal): Promise<string[]>;
  copy(copy: PullCopy, signal: AbortSignal): Promise<void>;
}

const sha256 = (config: string): string => `sha256:${createHash('sha256').update(config).digest('hex')}`;

/** A loaded image cannot have a digest, but it can have a tag. */
const chooseLoadedName = (image: string): string => (digestOf(image) === '' ? fullName(image) : copyName(image));

export function pullEngines(supply: LayerSupply, onCopied: TaskContainers['noteLoad']): PullEngines {
  /**
   * The layer store keeps each layer under the digest of its content, so a verified configuration leads only to genuine
   * layers.
   */
  async function read(source: NodeImages, { image, from, build, accepted }: PullCopy): Promise<StoredImage> {
    const name = chooseLoadedName(image);
    const stack = stackOf(name);
    const lacking = supply.lacking(stack, from.layers);
    const config = (await supply.read(source, from.imageId, stack, lacking, { query: exportQuery(build) })) ?? '';
    if (accepted !== 'any' && !accepted.includes(sha256(config))) throw swarmError('IMAGE_NOT_AS_NAMED', { image });
    return { names: [name], config, layers: supply.layersOf(stack, config) };
  }

  async function send(source: NodeImages, copy: PullCopy, signal: AbortSignal): Promise<void> {
    const { image, from, build, accepted, to } = copy;
    const stored = await read(source, copy).catch((error: unknown) => {
      if (accepted !== 'any' || !travelsOnlyWhole(error)) throw error;
    });
    if (stored) return supply.load(to, stored, signal);
    const [name, archive] = [chooseLoadedName(image), await source.save(from.imageId, exportQuery(build))];
    await supply.on(to, signal, (node) => node.load(name, renameArchive(archive, name), { isChecked: true }));
  }

  return {
    find: (nodeId, image, signal) =>
      supply.on(nodeId, signal, async (node) => {
        for (const name of digestOf(image) === '' ? [image] : [image, copyName(image)]) {
          const found = await node.inspect(name);
          if (!found?.Id || isIncomplete(found)) continue;
          return {
            nodeId,
            name,
            imageId: found.Id,
            isIdOfConfig: found.Id !== digestOf(image) && !found.Manifests?.length,
            builds: buildsOf(found),
            layers: (found.RootFS?.Layers ?? []).slice(0, limits.image_layers_max),
            bytes: Number(found.Size) || 0,
          };
        }
        return undefined;
      }),
    hasName: (nodeId, image, signal) =>
      supply.on(nodeId, signal, async (node) => (await node.inspect(image)) !== undefined),
    configsOf: async ({ nodeId, imageId, isIdOfConfig, builds }, signal) => {
      if (isIdOfConfig) return [imageId];
      const digests: string[] = [];
      for (const build of builds) {
        const saved = await supply.on(nodeId, signal, async (node) =>
          readImageArchive(await node.save(imageId, exportQuery(build)), async ({ size, content }) =>
            size > limits.image_answer_bytes_max ? '' : sha256(await text(content)),
          ),
        );
        digests.push(...saved.map(({ config }) => config));
      }
      return digests;
    },
    copy: async (copy, signal) => {
      await supply.on(copy.from.nodeId, signal, (source) => send(source, copy, signal));
      onCopied({ images: [copy.image], nodeId: copy.to, author: '' });
    },
  };
}
