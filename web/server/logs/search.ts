/**
 * Has the managers search the logs that the nodes retain, for the web UI's log view. Results are returned in pages of
 * about PAGE_LINES lines. The nodes evaluate the pattern, since doing that here could block this thread for seconds.
 */
import { parseTime } from '../../../lib/clock.js';
import { runMaskedSearch, type RunSearch } from '../../../model/access/masked-search.js';
import type { StreamSink } from '../../../model/cluster-api.js';
import type { LogGap } from '../../../proto/gen/swarm/v1/LogGap.js';
import type { LogLine as StoredLine } from '../../../proto/gen/swarm/v1/LogLine.js';
import type { LogOrigin } from '../../../proto/gen/swarm/v1/LogOrigin.js';
import type { SearchLogsRequest } from '../../../proto/gen/swarm/v1/SearchLogsRequest.js';
import type { SearchLogsResponse } from '../../../proto/gen/swarm/v1/SearchLogsResponse.js';
import type { PageDirection, LogLine, LogQuery, LogViewTimeRange } from '../../protocol/logs.js';
import { createLogMasker, type WebUiCallContext } from '../context.js';
import { LINE_BYTES_MAX, LinePositioner } from './entries.js';

export const PAGE_LINES = 1_000;
const PAGE_BYTES = 1024 * 1024;
/** Requests more than a page, since a page can end only between two timestamps, and several lines may share one. */
const SEARCH_LIMIT = PAGE_LINES + 200;
export const NOTICES_MAX = 20;

/**
 * Everything in a search response except its lines: a description of each task that wrote them (`origins`), the times
 * whose lines are lost (`gaps`), and messages that say why lines are missing.
 */
export interface SearchMetadata {
  origins: Map<string, LogOrigin>;
  gaps: LogGap[];
  notices: string[];
}

/**
 * Passes each response to `onResponse`, until that returns false. `spans` asks for the number of matches in that many
 * time buckets. A `limit` of 0 means no limit.
 */
export async function searchLogs(
  query: LogQuery,
  options: Partial<Pick<SearchLogsRequest, 'newest_first' | 'limit' | 'spans'>>,
  context: WebUiCallContext,
  onResponse: (response: Partial<SearchLogsResponse>) => boolean,
): Promise<SearchMetadata> {
  const { source, of: logKind, pattern, ignoresCase, since, until } = query;
  const { kind, name } = source;
  const { cluster, call } = context;
  const scope = { stack: { stack: name }, service: { service_names: [name] }, task: { task_ids: [name] } }[kind];
  const streams = { stdout: logKind !== 'stderr', stderr: true, requests: logKind === 'requests' };
  const metadata: SearchMetadata = { origins: new Map(), gaps: [], notices: [] };
  const stop = new AbortController();
  const masker = createLogMasker(context);
  const write = (response: Partial<SearchLogsResponse>): boolean => {
    const { origins = [], gaps = [], missing = [], notes = [] } = response;
    for (const origin of origins) metadata.origins.set(origin.task_id, origin);
    for (const gap of gaps) metadata.gaps.push(gap);
    const notices = new Set([...metadata.notices, ...missing.map(({ message }) => message), ...notes]);
    metadata.notices = [...notices].slice(0, NOTICES_MAX);
    if (!stop.signal.aborted && !onResponse(masker.maskResponse(response))) stop.abort();
    return true;
  };
  const request: SearchLogsRequest = {
    scope: { stack: '', service_names: [], task_ids: [], slot: 0, ...scope },
    filter: { pattern, ignore_case: ignoresCase, since, until, ...streams },
    ...{ newest_first: false, limit: 0, spans: 0, task_limit: 0, ...options },
  };
  const sink: StreamSink<Partial<SearchLogsResponse>> = { write, onDrain: (listener) => listener() };
  const run: RunSearch = (sent, receiver, limitReached = stop.signal) =>
    cluster.searchLogs(sent, { ...call, signal: AbortSignal.any([call.signal, stop.signal, limitReached]) }, receiver);
  try {
    await (context.user.role === 'admin' ? run(request, sink) : runMaskedSearch(masker, request, sink, run));
  } catch (error) {
    if (!stop.signal.aborted) throw error;
  }
  call.signal.throwIfAborted();
  return metadata;
}

export interface LogSearchPage extends SearchMetadata {
  /** Sorted. For each timestamp, contains either all of its lines or none. */
  lines: LogLine[];
  /** The timestamp of the first match beyond this page. Undefined if there is none. */
  next: string | undefined;
}

/**
 * Returns about one page of matches: the last ones in the query's range if `toward` is `earlier`, and otherwise the
 * first ones. If all `limit` lines arrive and the page has not ended, the search is repeated without a limit (0).
 */
export async function findLines(
  query: LogQuery,
  toward: PageDirection,
  context: WebUiCallContext,
  limit = SEARCH_LIMIT,
): Promise<LogSearchPage> {
  const page = { stored: [] as StoredLine[], bytes: 0, next: undefined as string | undefined };
  const addLine = (line: StoredLine): void => {
    const isFull = page.stored.length >= PAGE_LINES || page.bytes >= PAGE_BYTES;
    if (isFull && line.timestamp !== page.stored.at(-1)?.timestamp) page.next ??= line.timestamp;
    if (page.next !== undefined) return;
    page.stored.push(line);
    page.bytes += Math.min(line.data.length, LINE_BYTES_MAX);
  };
  const metadata = await searchLogs(query, { newest_first: toward === 'earlier', limit }, context, ({ lines = [] }) => {
    lines.forEach(addLine);
    return limit > 0 || page.next === undefined; // with a limit, read on: the metadata may come last
  });
  if (page.next === undefined && limit > 0 && page.stored.length === limit) return findLines(query, toward, context, 0);
  /** Each line gets a position: its timestamp with a tie-breaker, which identifies it. */
  const positioners = new Map<string, LinePositioner>();
  const lines = (toward === 'earlier' ? page.stored.reverse() : page.stored).map((stored): LogLine => {
    const positioner = positioners.getOrInsertComputed(stored.task_id, () => new LinePositioner());
    return { ...positioner.next(stored), ...(query.of === 'requests' && { is: 'request' }) };
  });
  return { ...metadata, lines, next: page.next };
}

export const toGapRange = ({ since, until }: LogGap): LogViewTimeRange => ({
  from: parseTime(since),
  to: parseTime(until),
});
