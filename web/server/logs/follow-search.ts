/**
 * Streams the new matches of a log search, by repeatedly searching the last few seconds. A `LogStamp` is a timestamp
 * that compares as text. A line's position (`at`) is such a stamp with a tie-breaker. Notices tell the user why lines
 * are missing. `mirror` is the web server's copy of the cluster's state, and `origins` describes the tasks that wrote
 * the lines.
 */
import { sleep, type Millis } from '../../../lib/clock.js';
import { toLogStamp, type LogStamp } from '../../../lib/log-stamp.js';
import {
  compareByPosition,
  type LogEntry,
  type LogFollowRequest,
  type LogChunk,
  type LogEntryPosition,
} from '../../protocol/logs.js';
import type { WebUiCallContext } from '../context.js';
import { waitForDrain, type CallChannel } from '../call-handler.js';
import { findLines, NOTICES_MAX } from './search.js';
import { listLogTasks } from './source.js';

const POLL_INTERVAL_MS: Millis = 1_500;
/** The polling interval while there are more matches than fit in one page. */
const CATCH_UP_INTERVAL_MS: Millis = 100;
/** A line may become searchable this long after its timestamp, if its node was busy or the node's clock is behind. */
const LINE_DELAY_MAX_MS: Millis = 10_000;
/** If every page has been full for this long, the search skips ahead to the present. */
const LAG_MAX_MS: Millis = 10_000;
const SKIPPED_MESSAGE = 'some matches are left out here, since they arrived faster than the web UI could load them';

const pickLater = (a: LogStamp, b: LogStamp): LogStamp => (a > b ? a : b);

/** Rejects when the call is cancelled, or the managers fail. */
export async function followSearch(
  { query, searchedAt }: LogFollowRequest,
  context: WebUiCallContext,
  channel: CallChannel<LogChunk>,
): Promise<never> {
  const { clock, call, mirror } = context;
  /**
   * The time from which the next search starts. It equals `nextPageStart` while the search is still paging through a
   * backlog.
   */
  let since = pickLater(query.since, toLogStamp(Math.min(searchedAt, clock.now()) - LINE_DELAY_MAX_MS));
  let sentPositions = new Set<LogEntryPosition>();
  // Notices are never removed, since the missing lines that they report are not sent later.
  const notices = new Set<string>();
  for (let caughtUpAt = clock.monotonic(); ;) {
    const polledAt = clock.now();
    const {
      lines,
      next: nextPageStart,
      origins,
      ...searchMetadata
    } = await findLines({ ...query, since }, 'later', context);
    const { size: noticeCount } = notices;
    for (const notice of searchMetadata.notices) if (notices.size < NOTICES_MAX) notices.add(notice);
    const entries: LogEntry[] = lines.filter(({ at }) => !sentPositions.has(at));
    sentPositions = new Set(lines.map(({ at }) => at));
    since = nextPageStart ?? pickLater(since, toLogStamp(polledAt - LINE_DELAY_MAX_MS));
    if (nextPageStart !== undefined && clock.monotonic() - caughtUpAt >= LAG_MAX_MS) {
      entries.push({ is: 'event', at: `${nextPageStart} !`, tone: 'gap', text: SKIPPED_MESSAGE });
      since = pickLater(nextPageStart, toLogStamp(clock.now()));
    }
    if (since !== nextPageStart) caughtUpAt = clock.monotonic();
    if (entries.length > 0 || notices.size > noticeCount) {
      const tasks = listLogTasks(entries, query, mirror.state, origins);
      const chunk = { entries: entries.sort(compareByPosition), tasks, notices: [...notices] };
      if (!channel.write({ ...chunk, ...(nextPageStart === undefined && { searchedAt: polledAt }) }))
        await waitForDrain(channel);
    }
    await sleep(clock, since === nextPageStart ? CATCH_UP_INTERVAL_MS : POLL_INTERVAL_MS, call.signal);
  }
}
