/**
 * Fills the gaps in this manager's timeline from other managers: after a snapshot, a crash, or the loss of its
 * database. A gap that no manager can fill is retried later, since a manager that has the entries may return.
 *
 * Never: calls a manager while there is no gap; fetches beyond the commits that this manager has applied.
 */
import { MINUTE, SECOND } from '../../../lib/clock.js';
import type { Fetcher } from '../../../lib/history/catch-up.js';
import { Mutex } from '../../../lib/mutex.js';
import type { Budget } from '../../../model/timeline/types.js';
import type { Archive } from './archive.js';
import { BEGINNING, type Position } from './keys.js';
import type { Run } from './partition.js';
import { missing, type Span } from './spans.js';

/** The calls that one manager makes to another. */
export interface TimelineCalls {
  /** Returns the first part of the span that the peer knows, if any. */
  fetch(budget: Budget, span: Span, signal: AbortSignal): Promise<Run | undefined>;
}

export function gapFetcher(archive: Archive, position: () => Position): Fetcher<TimelineCalls> {
  const gaps = async (): Promise<{ budget: Budget; span: Span }[]> => {
    const whole = { after: BEGINNING, through: position() };
    const all = await archive.contents();
    return all.flatMap(({ budget, known }) => missing(known, whole).map((span) => ({ budget, span })));
  };
  const fillFrom = async (peer: TimelineCalls, signal: AbortSignal): Promise<void> => {
    for (const { budget, span } of await gaps()) {
      for (let { after } = span; after < span.through && archive.hasRoom && !signal.aborted;) {
        const run = await peer.fetch(budget, { after, through: span.through }, signal);
        if (!run) break;
        await archive.add(budget, run);
        after = run.span.through;
      }
    }
  };
  return {
    history: 'the timeline',
    pause: { first: SECOND, most: 5 * MINUTE },
    async fetch(catchUp) {
      if ((await gaps()).length === 0) return true;
      // One peer after the other, so that each gap is fetched once.
      const mutex = new Mutex();
      await catchUp.withPeers((peer, signal) => mutex.run(() => fillFrom(peer, signal)));
      await archive.write();
      return (await gaps()).length === 0;
    },
  };
}
