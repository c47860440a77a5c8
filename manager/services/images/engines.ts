/**
 * The operations on the nodes' engines that the image distributor needs: inspecting images, and copying them between
 * nodes.
 */
import { buildsOf, exportQuery } from '../../../engine/images/answers.js';
import { hasCode, messageOf } from '../../../lib/errors.js';
import type { TaskContainers } from '../../../model/cluster-api.js';
import { withTag } from '../../../model/image/reference.js';
import type { ImageCache } from './cache.js';
import type { Cached, Copy, Finding } from './decide.js';

/** The promises reject with any error of a node or of the connection to it, and when `signal` is aborted. */
export interface ImageEngines {
  /** Returns a finding for each image, in the same order. */
  inspect(nodeId: string, images: readonly string[], signal: AbortSignal): Promise<Finding[]>;
  copy(copy: Copy, signal: AbortSignal): Promise<void>;
  cached(image: string): Cached;
}

/**
 * Errors after which an image is copied as one archive, not layer by layer: the layer store is full, or does not
 * support a layer, such as one compressed with zstd.
 */
const ONLY_WHOLE = ['LAYERS_NO_ROOM', 'LAYER_MISSING', 'ARCHIVE_UNREADABLE'] as const;
export const travelsOnlyWhole = (error: unknown): boolean => ONLY_WHOLE.some((code) => hasCode(error, code));

export function imageEngines(cache: ImageCache, onCopied: TaskContainers['noteLoad']): ImageEngines {
  const { supply } = cache;

  async function send({ image, build, kind, from, to }: Copy, signal: AbortSignal): Promise<void> {
    const name = withTag(image);
    if (kind === 'cache') return supply.load(to, cache.get(name, build), signal);
    await supply.on(from, signal, async (source) => {
      // A worker's archive is never forwarded as it is, since it could set any tag.
      if (kind === 'worker') return supply.load(to, await cache.fromWorker(source, name, build), signal);
      const layered = await cache.fromManager(source, name, signal).catch((error: unknown) => {
        if (!travelsOnlyWhole(error)) throw error;
        return void supply.options.log.info({ image, reason: messageOf(error) }, 'an image is copied whole');
      });
      if (layered) await supply.load(to, layered, signal);
      else await supply.on(to, signal, async (node) => node.load(name, await source.save(name, exportQuery(build))));
    });
  }

  return {
    inspect: (nodeId, images, signal) =>
      supply.on(nodeId, signal, async (node) => {
        const findings: Finding[] = [];
        for (const image of images) {
          const found = await node.inspect(image);
          findings.push(found ? { created: Date.parse(found.Created ?? '') || 0, builds: buildsOf(found) } : 'missing');
        }
        return findings;
      }),
    copy: async (copy, signal) => {
      await send(copy, signal);
      onCopied({ images: [copy.image], nodeId: copy.to, author: '' });
    },
    cached: (image) => ({
      builds: cache.complete(withTag(image)).map(({ build }) => build),
      canVerify: cache.canVerify(withTag(image)),
    }),
  };
}
