/**
 * Fetches the blocks of the resource usage history that other managers have and this one lacks. A block holds the usage
 * in a time range, at one of two resolutions ("tiers"): minutes or half hours. A manager cannot tell by itself whether
 * it lacks a block. So it asks the others when it starts and after a gap in its data, and keeps asking at growing
 * intervals. That is why `fetch` always returns false, which means "not complete", so that it is called again.
 */
import { MINUTE, SECOND } from '../../../../lib/clock.js';
import type { HistoryFetcher } from '../../../../lib/history/catch-up.js';
import { Mutex } from '../../../../lib/mutex.js';
import type { UsageBlock } from '../../../../proto/gen/swarm/v1/UsageBlock.js';
import type { UsagePlace } from '../../../../proto/gen/swarm/v1/UsagePlace.js';
import type { UsageArchive } from './archive.js';
import { UsagePointBlock, TIERS } from './block.js';

/**
 * The calls that one manager makes to another. A `UsagePlace` identifies a block by its time range and its resolution
 * (`step`).
 */
export interface UsagePeerCalls {
  addMinute(minute: UsageBlock, signal: AbortSignal): Promise<void>;
  listBlocks(signal: AbortSignal): Promise<UsagePlace[]>;
  getBlock(range: UsagePlace, signal: AbortSignal): Promise<UsageBlock>;
}

export function createBlockFetcher(archive: UsageArchive): HistoryFetcher<UsagePeerCalls> {
  /**
   * The tier of minutes comes first, since half hours are derived from it. The newest blocks come first, since there
   * may be no room for the oldest.
   */
  const fetchBlocks = async (
    peer: UsagePeerCalls,
    ranges: readonly UsagePlace[],
    signal: AbortSignal,
  ): Promise<void> => {
    for (const tier of TIERS) {
      for (const range of ranges.filter(({ step }) => step === tier.step).sort((a, b) => b.start - a.start)) {
        if (!(await archive.needsBlock(tier, range))) continue;
        await archive.addBlock(tier, UsagePointBlock.fromMessage(await peer.getBlock(range, signal), tier));
      }
    }
  };
  return {
    history: 'the resource history',
    backoff: { first: 2 * SECOND, most: 30 * MINUTE },
    async fetch(catchUp) {
      // Blocks come from one manager after the other, so that each is fetched once.
      const mutex = new Mutex();
      const { succeeded, failed } = await catchUp.withPeers(async (peer, signal) => {
        const ranges = await peer.listBlocks(signal);
        await mutex.run(() => fetchBlocks(peer, ranges, signal));
      });
      // Without any peer, this manager may have just joined, and not know the others yet.
      return succeeded > 0 && failed === 0 ? 'current' : 'incomplete';
    },
  };
}
