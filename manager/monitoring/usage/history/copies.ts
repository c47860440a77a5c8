/**
 * Fetches the blocks of the resource history that other managers have and this one lacks. A manager cannot know what it
 * lacks, so it asks after its start and after a gap, and then with backoff.
 */
import { MINUTE, SECOND } from '../../../../lib/clock.js';
import type { Fetcher } from '../../../../lib/history/catch-up.js';
import { Mutex } from '../../../../lib/mutex.js';
import type { UsageBlock } from '../../../../proto/gen/swarm/v1/UsageBlock.js';
import type { UsagePlace } from '../../../../proto/gen/swarm/v1/UsagePlace.js';
import type { Archive } from './archive.js';
import { Block, TIERS } from './block.js';

/** The calls that one manager makes to another. A `UsagePlace` identifies a block by its time range. */
export interface UsageCalls {
  addMinute(minute: UsageBlock, signal: AbortSignal): Promise<void>;
  listBlocks(signal: AbortSignal): Promise<UsagePlace[]>;
  getBlock(place: UsagePlace, signal: AbortSignal): Promise<UsageBlock>;
}

export function blockFetcher(archive: Archive): Fetcher<UsageCalls> {
  /**
   * The tier of minutes comes first, since half hours are derived from it. The newest blocks come first, since there
   * may be no room for the oldest.
   */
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
