/**
 * Fetches the blocks of the resource history that other managers have and this one lacks. No manager knows what it
 * lacks, so it asks after the start and after a gap, and then with growing pauses.
 */
import { MINUTE, SECOND } from '../../../../lib/clock.js';
import type { Fetcher } from '../../../../lib/history/catch-up.js';
import { Mutex } from '../../../../lib/mutex.js';
import type { UsageBlock } from '../../../../proto/gen/swarm/v1/UsageBlock.js';
import type { UsagePlace } from '../../../../proto/gen/swarm/v1/UsagePlace.js';
import type { Archive } from './archive.js';
import { Block, TIERS } from './block.js';

/** What managers ask of each other. */
export interface UsageCalls {
  addMinute(minute: UsageBlock, signal: AbortSignal): Promise<void>;
  listBlocks(signal: AbortSignal): Promise<UsagePlace[]>;
  getBlock(place: UsagePlace, signal: AbortSignal): Promise<UsageBlock>;
}

export function blockFetcher(archive: Archive): Fetcher<UsageCalls> {
  /** Minutes first, since half hours follow from them. Newest first, since the oldest may find no room. */
  const fetchBlocks = async (peer: UsageCalls, places: readonly UsagePlace[], signal: AbortSignal): Promise<void> => {
    for (const tier of TIERS) {
      for (const place of places.filter(({ step }) => step === tier.step).sort((a, b) => b.start - a.start)) {
        if (!(await archive.wants(tier, place))) continue;
        await archive.addBlock(tier, Block.from(await peer.getBlock(place, signal), tier));
      }
    }
  };
  return {
    history: 'the resource history',
    pause: { first: 2 * SECOND, most: 30 * MINUTE },
    async fetch(catchUp) {
      // Blocks come from one manager after the other, so that each is fetched once.
      const mutex = new Mutex();
      await catchUp.withPeers(async (peer, signal) => {
        const places = await peer.listBlocks(signal);
        await mutex.run(() => fetchBlocks(peer, places, signal));
      });
      return false;
    },
  };
}
