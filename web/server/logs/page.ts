/**
 * Reads one page of the log of a task, service or stack (the `source`), before or after a position. A position is a
 * timestamp with a tie-breaker. `context.mirror` is the server's cache of the cluster state.
 *
 * A page has the lines that the nodes retain, notices about gaps in them, and the events of the same period from the
 * cluster's history (the timeline). Its `edge` is the position at which the next page begins, or null if there is no
 * next page.
 */
import { swarmError } from '../../../lib/errors.js';
import { FIRST_STAMP, LAST_STAMP, incrementLogStamp, parseLogStamp } from '../../../lib/log-stamp.js';
import type { LogGap } from '../../../proto/gen/swarm/v1/LogGap.js';
import {
  compareByPosition,
  isSearch,
  getPositionTime,
  type LogEntry,
  type LogEvent,
  type LogPage,
  type LogPageRequest,
  type LogEntryPosition,
} from '../../protocol/logs.js';
import type { WebUiCallContext } from '../context.js';
import type { MirrorState } from '../mirror.js';
import { readEvents } from './entries.js';
import { findLines, toGapRange, type LogSearchPage } from './search.js';
import { listSourceServices, describeLogSubject, listLogTasks } from './source.js';

const EVENTS_MAX = 200;
const GAPS_MAX = 50;

/** A range of positions. `end` is exclusive. */
interface PositionRange {
  start: LogEntryPosition;
  end: LogEntryPosition;
}

/**
 * The page begins at the position `from`, or at the end of the query's range if that is null, and extends `toward`
 * earlier or later lines. `query.of` selects the tasks' 'output', only their 'stderr', or the proxy's log of HTTP
 * 'requests'. A search (by a pattern, or in the requests) shows no events. Throws NOT_FOUND if the source has neither
 * services nor log entries, and LOG_PATTERN_INVALID.
 */
export async function readLogPage(request: LogPageRequest, context: WebUiCallContext): Promise<LogPage> {
  await context.mirror.waitUntilLoaded(context.call.signal);
  const { query, toward, from } = request;
  const { state } = context.mirror;
  const isEarlier = toward === 'earlier';
  const queryRange = { start: query.since || FIRST_STAMP, end: query.until || LAST_STAMP };
  const unreadRange = isEarlier
    ? { ...queryRange, end: from ?? queryRange.end }
    : { ...queryRange, start: from ?? queryRange.end };
  const searchedAt = context.clock.now();
  const searchResult = await findLines({ ...query, ...toTimeBounds(unreadRange) }, toward, context);
  const narrowTo = (edge: LogEntryPosition | null): PositionRange =>
    edge === null ? unreadRange : isEarlier ? { ...unreadRange, start: edge } : { ...unreadRange, end: edge };
  /** The position at which the lines of this page end, or null if no more lines follow. */
  const linesEdge =
    searchResult.next === undefined ? null : isEarlier ? incrementLogStamp(searchResult.next) : searchResult.next;
  const timeline = isSearch(query)
    ? { events: [] }
    : await readPageEvents(narrowTo(linesEdge), searchResult, request, context);
  const edge = timeline.edge ?? linesEdge;
  const pageRange = narrowTo(edge);
  const gaps = searchResult.gaps.flatMap((gap) => toGapEvent(pageRange, gap, state) ?? []).slice(0, GAPS_MAX);
  const entries = [...searchResult.lines, ...timeline.events, ...gaps]
    .filter(({ at }: LogEntry) => at >= pageRange.start && at < pageRange.end)
    .sort(compareByPosition);

  const { source } = query;
  const isUnfiltered = from === null && !isSearch(query) && query.of === 'output' && query.since + query.until === '';
  if (
    isUnfiltered &&
    entries.length + searchResult.notices.length === 0 &&
    listSourceServices(source, state).length === 0
  ) {
    if (source.kind === 'service') state.requireService(source.name); // throws with a suggested name
    throw swarmError('NOT_FOUND', { kind: source.kind, ref: source.name });
  }
  const [tasks, subject] = [
    listLogTasks(entries, query, state, searchResult.origins),
    describeLogSubject(query, state, searchResult.origins),
  ];
  return {
    entries,
    edge,
    notices: searchResult.notices,
    tasks,
    subject,
    ...(pageRange.end === LAST_STAMP && { searchedAt }),
  };
}

/**
 * Widens the range to whole timestamps. A range may end between lines with the same timestamp, and their positions can
 * be computed only if all of these lines are read. "" means no bound.
 */
const toTimeBounds = ({ start, end }: PositionRange): { since: string; until: string } => ({
  since: start === FIRST_STAMP ? '' : getPositionTime(start),
  until: end === LAST_STAMP ? '' : end === getPositionTime(end) ? end : incrementLogStamp(getPositionTime(end)),
});

/**
 * Reads the cluster's events for the page. If there are too many, the result has an `edge`, and the page must end at
 * that position. `origins` has the tasks that wrote the page's lines.
 */
async function readPageEvents(
  pageRange: PositionRange,
  { origins }: LogSearchPage,
  { query: { source }, toward }: LogPageRequest,
  context: WebUiCallContext,
): Promise<{ events: LogEvent[]; edge?: LogEntryPosition }> {
  const { call } = context;
  const limitReached = new AbortController();
  const [events, positions]: [LogEvent[], LogEntryPosition[]] = [[], []];
  await readEvents(
    { ...context, call: { ...call, signal: AbortSignal.any([call.signal, limitReached.signal]) } },
    {
      source,
      ...toTimeBounds(pageRange),
      ...(toward === 'earlier' && { limit: EVENTS_MAX }),
      hasLines: (id) => origins.has(id),
    },
    (at, event) => {
      if (limitReached.signal.aborted) return;
      if (event) events.push(event);
      if (positions.push(at) === EVENTS_MAX) limitReached.abort();
    },
  ).catch((error: unknown) => {
    if (!limitReached.signal.aborted) throw error;
  });
  const edge = limitReached.signal.aborted ? positions.at(toward === 'earlier' ? 0 : -1) : undefined;
  return edge !== undefined && edge > pageRange.start && edge < pageRange.end ? { events, edge } : { events };
}

const GAP_CAUSES: Record<LogGap['cause'], string> = {
  evicted: 'the node reached its size limit for logs, and this service had the largest log',
  rotated: 'the engine dropped them before the node had read them',
  disk_full: 'the disk was full',
  purged: 'an administrator purged them',
  lost: 'its store of logs was damaged, or was deleted to free a full disk',
};

/**
 * Returns an event at the end of the gap, or as close to it as the page's range allows. Returns undefined if the gap is
 * outside that range.
 */
function toGapEvent(pageRange: PositionRange, gap: LogGap, state: MirrorState): LogEvent | undefined {
  const [since, until] = [parseLogStamp(gap.since) ?? FIRST_STAMP, parseLogStamp(gap.until) ?? LAST_STAMP];
  const { start, end } = pageRange;
  if (until < getPositionTime(start) || since >= end) return undefined;
  const time = until < getPositionTime(end) ? until : since;
  const serviceSuffix = gap.service_name === '' ? '' : ` of ${gap.service_name}`;
  const nodeSuffix = gap.node_id === '' ? '' : ` on ${state.getNodeName(gap.node_id)}`;
  return {
    is: 'event',
    at: `${time > start ? time : start} !${gap.service_name} ${gap.node_id} ${gap.cause}`,
    tone: 'gap',
    text: `some lines${serviceSuffix}${nodeSuffix} are missing: ${GAP_CAUSES[gap.cause]}`,
    span: toGapRange({ ...gap, since, until }),
  };
}
