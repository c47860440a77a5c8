/** Streams the new matches of a log search, by repeatedly searching the last few seconds. */
import { sleep, type Millis } from '../../../lib/clock.js';
import { stampAt, type Stamp } from '../../../lib/log-stamp.js';
import { byPosition, type LogEntry, type LogFollowRequest, type LogPart, type Position } from '../../protocol/logs.js';
import type { Context } from '../context.js';
import { drained, type Channel } from '../row.js';
import { findLines, NOTICES_MAX } from './search.js';
import { tasksIn } from './source.js';

const ASK_EVERY: Millis = 1_500;
/** The polling interval while there are more matches than fit in one page. */
const HURRY: Millis = 100;
/** A line may become searchable this long after its timestamp, if its node was busy or the node's clock is behind. */
const LATE_MAX: Millis = 10_000;
/** If every page has been full for this long, the search skips ahead to the present. */
const BEHIND_MAX: Millis = 10_000;
const SKIPPED = 'some matches are left out here, since they arrived faster than the web UI could load them';

const later = (a: Stamp, b: Stamp): Stamp => (a > b ? a : b);

/** Rejects when the call is cancelled, or the managers fail. */
export async function followSearch(
  { query, searchedAt }: LogFollowRequest,
  context: Context,
  channel: Channel<LogPart>,
): Promise<never> {
  const { clock, call, mirror } = context;
  let since = later(query.since, stampAt(Math.min(searchedAt, clock.now()) - LATE_MAX));
  let sent = new Set<Position>();
  // Notices are never removed, since the lines that were missed are not sent later.
  const notices = new Set<string>();
  for (let keptUpAt = clock.monotonic(); ;) {
    const askedAt = clock.now();
    const { lines, next, origins, ...found } = await findLines({ ...query, since }, 'later', context);
    const { size } = notices;
    for (const notice of found.notices) if (notices.size < NOTICES_MAX) notices.add(notice);
    const entries: LogEntry[] = lines.filter(({ at }) => !sent.has(at));
    sent = new Set(lines.map(({ at }) => at));
    since = next ?? later(since, stampAt(askedAt - LATE_MAX));
    if (next !== undefined && clock.monotonic() - keptUpAt >= BEHIND_MAX) {
      entries.push({ is: 'event', at: `${next} !`, tone: 'gap', text: SKIPPED });
      since = later(next, stampAt(clock.now()));
    }
    if (since !== next) keptUpAt = clock.monotonic();
    if (entries.length > 0 || notices.size > size) {
      const tasks = tasksIn(entries, query, mirror.state, origins);
      const part = { entries: entries.sort(byPosition), tasks, notices: [...notices] };
      if (!channel.write({ ...part, ...(next === undefined && { searchedAt: askedAt }) })) await drained(channel);
    }
    await sleep(clock, since === next ? HURRY : ASK_EVERY, call.signal);
  }
}
