/**
 * Counts the matches of a log query in equal time buckets, for the histogram of the log view. An empty `since` or
 * `until` means no bound. The search request calls the buckets `spans`, and `gaps` are the times whose lines are
 * missing. The callback of `searchLogs` returns whether to continue.
 */
import { parseTime, SECOND, type Millis } from '../../../lib/clock.js';
import { toLogStamp } from '../../../lib/log-stamp.js';
import type { LogCounts, LogQuery } from '../../protocol/logs.js';
import type { WebUiCallContext } from '../context.js';
import type { CallChannel } from '../call-handler.js';
import { searchLogs, toGapRange } from './search.js';

const BUCKET_COUNT = 60;
const GAPS_MAX = 100;
const PROGRESS_INTERVAL_MS: Millis = 300;

export async function countMatches(
  query: LogQuery,
  context: WebUiCallContext,
  channel: CallChannel<LogCounts>,
): Promise<void> {
  const { clock } = context;
  const to = Math.min(clock.now(), query.until === '' ? Infinity : parseTime(query.until));
  const from = query.since === '' ? await findHistogramStart(query, to, context) : parseTime(query.since);
  const result: LogCounts = { from, to, counts: [], gaps: [], isComplete: false };
  if (from >= to) return void channel.write({ ...result, isComplete: true });
  let sentAt = clock.monotonic();
  const range = { since: toLogStamp(from), until: toLogStamp(to) };
  const { gaps } = await searchLogs({ ...query, ...range }, { spans: BUCKET_COUNT }, context, ({ counts = [] }) => {
    if (counts.length > 0) result.counts = counts;
    if (result.counts.length === 0 || clock.monotonic() - sentAt < PROGRESS_INTERVAL_MS) return true;
    sentAt = clock.monotonic();
    channel.write({ ...result });
    return true;
  });
  channel.write({ ...result, gaps: gaps.slice(0, GAPS_MAX).map(toGapRange), isComplete: true });
}

/**
 * Returns a time just before the first match, chosen so that each bucket lasts whole seconds. Returns `end` if nothing
 * matches.
 */
async function findHistogramStart(query: LogQuery, end: Millis, context: WebUiCallContext): Promise<Millis> {
  let firstMatchAt: Millis | undefined;
  await searchLogs(query, { limit: 1 }, context, ({ lines: [line] = [] }) => {
    firstMatchAt = line && parseTime(line.timestamp);
    return firstMatchAt === undefined;
  });
  const step = BUCKET_COUNT * SECOND;
  return firstMatchAt === undefined ? end : end - Math.max(1, Math.ceil((end - firstMatchAt) / step)) * step;
}
