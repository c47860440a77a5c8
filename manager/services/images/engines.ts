/** What the distributor asks of the nodes. */
import { buildsOf, exportQuery } from '../../../engine/images/answers.js';
import { hasCode, messageOf } from '../../../lib/errors.js';
import type { TaskContainers } from '../../../model/cluster-api.js';
import { withTag } from '../../../model/image/reference.js';
import type { ImageCache } from './cache.js';
import type { Cached, Copy, Finding } from './decide.js';

/** The promises reject with any error of a node or of the way to it, and when `signal` is aborted. */
export interface ImageEngines {
  /** Returns a finding for each image, in their order. */
  inspect(nodeId: string, images: readonly string[], signal: AbortSignal): Promise<Finding[]>;
  copy(copy: Copy, signal: AbortSignal): Promise<void>;
  cached(image: string): Cached;
}

/** The store has no room, or cannot take a layer, such as one in zstd. */
const ONLY_WHOLE = ['LAYERS_NO_ROOM', 'LAYER_MISSING', 'ARCHIVE_UNREADABLE'] as const;
export const travelsOnlyWhole = (error: unknown): boolean => ONLY_WHOLE.some((code) => hasCode(error, code));

export function imageEngines(cache: ImageCache, onCopied: TaskContainers['noteLoad']): ImageEngines {
  const { supply } = cache;

  async function send({ image, build, kind, from, to }: Copy, signal: AbortSignal): Promise<void> {
    const name = withTag(image);
    if (kind === 'cache') return supply.load(to, cache.get(name, build), signal);
    await supply.on(from, signal, async (source) => {
      // A worker's archive is never passed on, since it could set any tag.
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
