/**
 * Fills the gaps in this manager's copy of the timeline from other managers. Gaps arise from a raft snapshot, a crash,
 * or the loss of the timeline's database. A gap is a range of raft commits (a "span") whose entries are missing.
 * Entries belong to one of two retention classes ("budgets"), which are stored and filled separately. A gap that no
 * manager can fill is retried later, since a manager that has the entries may return.
 *
 * Never: calls a manager while there is no gap; fetches beyond the commits that this manager has applied.
 */
import { MINUTE, SECOND } from '../../../lib/clock.js';
import type { HistoryFetcher } from '../../../lib/history/catch-up.js';
import { Mutex } from '../../../lib/mutex.js';
import type { RetentionBudget } from '../../../model/timeline/types.js';
import type { TimelineArchive } from './archive.js';
import { TIMELINE_START, type TimelinePosition } from './keys.js';
import type { TimelineSpanEntries } from './partition.js';
import { findMissingSpans, type CommitSpan } from './spans.js';

/** The calls that one manager makes to another. */
export interface TimelinePeerCalls {
  /**
   * Returns the first part of the span that the peer has, with its entries. Undefined if the peer has no part of it.
   */
  fetch(budget: RetentionBudget, span: CommitSpan, signal: AbortSignal): Promise<TimelineSpanEntries | undefined>;
}

export function createGapFetcher(
  archive: TimelineArchive,
  getPosition: () => TimelinePosition,
): HistoryFetcher<TimelinePeerCalls> {
  const listGaps = async (): Promise<{ budget: RetentionBudget; span: CommitSpan }[]> => {
    const whole = { after: TIMELINE_START, through: getPosition() };
    const snapshots = await archive.snapshot();
    return snapshots.flatMap(({ budget, known }) => findMissingSpans(known, whole).map((span) => ({ budget, span })));
  };
  const fillFrom = async (peer: TimelinePeerCalls, signal: AbortSignal): Promise<void> => {
    for (const { budget, span } of await listGaps()) {
      for (let { after } = span; after < span.through && archive.hasRoom && !signal.aborted;) {
        const fetched = await peer.fetch(budget, { after, through: span.through }, signal);
        if (!fetched) break;
        await archive.add(budget, fetched);
        after = fetched.span.through;
      }
    }
  };
  return {
    history: 'the timeline',
    backoff: { first: SECOND, most: 5 * MINUTE },
    async fetch(catchUp) {
      if ((await listGaps()).length === 0) return 'complete';
      // One peer after the other, so that each gap is fetched once.
      const mutex = new Mutex();
      await catchUp.withPeers((peer, signal) => mutex.run(() => fillFrom(peer, signal)));
      await archive.write();
      return (await listGaps()).length === 0 ? 'complete' : 'incomplete';
    },
  };
}
