/**
 * Inspects images on the nodes' engines, and copies them between nodes, for the leader's loop that distributes images.
 * In this file, a `build` is an image's variant for one platform.
 */
import { listPlatformImages, buildExportQuery } from '../../../engine/images/platforms.js';
import { hasCode, getErrorMessage } from '../../../lib/errors.js';
import type { TaskContainerAccess } from '../../../model/cluster-api.js';
import { withTag } from '../../../model/image/reference.js';
import type { ImageCache } from './cache.js';
import type { CachedImageInfo, ImageCopy, ImageFinding } from './decide.js';

/** The promises reject with any error of a node or of the connection to it, and when `signal` is aborted. */
export interface ImageEngines {
  /** Returns for each image, in the same order, its creation time and platforms, or `missing`. */
  inspect(nodeId: string, images: readonly string[], signal: AbortSignal): Promise<ImageFinding[]>;
  copy(copy: ImageCopy, signal: AbortSignal): Promise<void>;
  getCached(image: string): CachedImageInfo;
}

/**
 * Errors after which an image is copied as one archive, not layer by layer. They mean that the manager's storage for
 * layers is full, or does not support a layer, such as one compressed with zstd.
 */
const WHOLE_COPY_ERRORS = ['LAYERS_NO_ROOM', 'LAYER_MISSING', 'ARCHIVE_UNREADABLE'] as const;
export const requiresWholeCopy = (error: unknown): boolean => WHOLE_COPY_ERRORS.some((code) => hasCode(error, code));

/**
 * `cache` is this manager's image cache, and `cache.layerSupply` transfers layers between the cache and the nodes. A
 * copy's `kind` says whether its source is that cache, a manager or a worker.
 */
export function createImageEngines(cache: ImageCache, onCopied: TaskContainerAccess['recordImageLoad']): ImageEngines {
  const { layerSupply: layerTransfer } = cache;

  async function send({ image, build, kind: sourceKind, from, to }: ImageCopy, signal: AbortSignal): Promise<void> {
    const name = withTag(image);
    if (sourceKind === 'cache') return layerTransfer.load(to, cache.get(name, build), signal);
    await layerTransfer.withNode(from, signal, async (source) => {
      // A worker's archive is never forwarded as it is, since a worker is not trusted, and its archive could set any
      // tag on the receiving node.
      if (sourceKind === 'worker')
        return layerTransfer.load(to, await cache.fetchFromWorker(source, name, build), signal);
      const layered = await cache.fetchFromManager(source, name, signal).catch((error: unknown) => {
        if (!requiresWholeCopy(error)) throw error;
        return void layerTransfer.options.log.info(
          { image, reason: getErrorMessage(error) },
          'an image is copied whole',
        );
      });
      if (layered) await layerTransfer.load(to, layered, signal);
      else
        await layerTransfer.withNode(to, signal, async (node) =>
          node.load(name, await source.save(name, buildExportQuery(build))),
        );
    });
  }

  return {
    inspect: (nodeId, images, signal) =>
      layerTransfer.withNode(nodeId, signal, async (node) => {
        const findings: ImageFinding[] = [];
        for (const image of images) {
          const inspected = await node.inspect(image);
          findings.push(
            inspected
              ? { created: Date.parse(inspected.Created ?? '') || 0, builds: listPlatformImages(inspected) }
              : 'missing',
          );
        }
        return findings;
      }),
    copy: async (copy, signal) => {
      await send(copy, signal);
      onCopied({ images: [copy.image], nodeId: copy.to, author: '' });
    },
    getCached: (image) => ({
      builds: cache.listComplete(withTag(image)).map(({ build }) => build),
      canVerify: cache.canVerify(withTag(image)),
    }),
  };
}
