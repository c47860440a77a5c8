/** Counts the matches of a log query in equal time buckets, for the histogram of the log view. */
import { parseTime, SECOND, type Millis } from '../../../lib/clock.js';
import { stampAt } from '../../../lib/log-stamp.js';
import type { LogCounts, LogQuery } from '../../protocol/logs.js';
import type { Context } from '../context.js';
import type { Channel } from '../row.js';
import { search, spanOf } from './search.js';

const SPANS = 60;
const GAPS_MAX = 100;
const PROGRESS_EVERY: Millis = 300;

export async function countMatches(query: LogQuery, context: Context, channel: Channel<LogCounts>): Promise<void> {
  const { clock } = context;
  const to = Math.min(clock.now(), query.until === '' ? Infinity : parseTime(query.until));
  const from = query.since === '' ? await beginning(query, to, context) : parseTime(query.since);
  const answer: LogCounts = { from, to, counts: [], gaps: [], isComplete: false };
  if (from >= to) return void channel.write({ ...answer, isComplete: true });
  let sentAt = clock.monotonic();
  const range = { since: stampAt(from), until: stampAt(to) };
  const { gaps } = await search({ ...query, ...range }, { spans: SPANS }, context, ({ counts = [] }) => {
    if (counts.length > 0) answer.counts = counts;
    if (answer.counts.length === 0 || clock.monotonic() - sentAt < PROGRESS_EVERY) return true;
    sentAt = clock.monotonic();
    channel.write({ ...answer });
    return true;
  });
  channel.write({ ...answer, gaps: gaps.slice(0, GAPS_MAX).map(spanOf), isComplete: true });
}

/**
 * Returns a time just before the first match, chosen so that each bucket lasts whole seconds. Returns `end` if nothing
 * matches.
 */
async function beginning(query: LogQuery, end: Millis, context: Context): Promise<Millis> {
  let first: Millis | undefined;
  await search(query, { limit: 1 }, context, ({ lines: [line] = [] }) => {
    first = line && parseTime(line.timestamp);
    return first === undefined;
  });
  const step = SPANS * SECOND;
  return first === undefined ? end : end - Math.max(1, Math.ceil((end - first) / step)) * step;
}
