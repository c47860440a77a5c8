/**
 * Reads one page of a log, before or after a position (a timestamp with a tie-breaker). A page has the lines that the
 * nodes retain, notices about gaps in them, and the timeline events of the same period.
 */
import { swarmError } from '../../../lib/errors.js';
import { FIRST_STAMP, LAST_STAMP, stampAfter, stampOf } from '../../../lib/log-stamp.js';
import type { LogGap } from '../../../proto/gen/swarm/v1/LogGap.js';
import {
  byPosition,
  isSearch,
  timeOf,
  type LogEntry,
  type LogEvent,
  type LogPage,
  type LogPageRequest,
  type Position,
} from '../../protocol/logs.js';
import type { Context } from '../context.js';
import type { State } from '../mirror.js';
import { readEvents } from './entries.js';
import { findLines, spanOf, type Found } from './search.js';
import { servicesOf, subjectOf, tasksIn } from './source.js';

const EVENTS_MAX = 200;
const GAPS_MAX = 50;

/** A range of positions. `end` is exclusive. */
interface Window {
  start: Position;
  end: Position;
}

/** Throws NOT_FOUND if the source has neither services nor log entries, and LOG_PATTERN_INVALID. */
export async function readPage(request: LogPageRequest, context: Context): Promise<LogPage> {
  await context.mirror.loaded(context.call.signal);
  const { query, toward, from } = request;
  const { state } = context.mirror;
  const isEarlier = toward === 'earlier';
  const whole = { start: query.since || FIRST_STAMP, end: query.until || LAST_STAMP };
  const ahead = isEarlier ? { ...whole, end: from ?? whole.end } : { ...whole, start: from ?? whole.end };
  const searchedAt = context.clock.now();
  const found = await findLines({ ...query, ...timesOf(ahead) }, toward, context);
  const narrowed = (edge: Position | null): Window =>
    edge === null ? ahead : isEarlier ? { ...ahead, start: edge } : { ...ahead, end: edge };
  const linesEdge = found.next === undefined ? null : isEarlier ? stampAfter(found.next) : found.next;
  const told = isSearch(query) ? { events: [] } : await eventsIn(narrowed(linesEdge), found, request, context);
  const edge = told.edge ?? linesEdge;
  const window = narrowed(edge);
  const gaps = found.gaps.flatMap((gap) => gapIn(window, gap, state) ?? []).slice(0, GAPS_MAX);
  const entries = [...found.lines, ...told.events, ...gaps]
    .filter(({ at }: LogEntry) => at >= window.start && at < window.end)
    .sort(byPosition);

  const { source } = query;
  const isAll = from === null && !isSearch(query) && query.of === 'output' && query.since + query.until === '';
  if (isAll && entries.length + found.notices.length === 0 && servicesOf(source, state).length === 0) {
    if (source.kind === 'service') state.serviceNamed(source.name); // throws with a suggested name
    throw swarmError('NOT_FOUND', { kind: source.kind, ref: source.name });
  }
  const [tasks, subject] = [tasksIn(entries, query, state, found.origins), subjectOf(query, state, found.origins)];
  return { entries, edge, notices: found.notices, tasks, subject, ...(window.end === LAST_STAMP && { searchedAt }) };
}

/**
 * Widens the range to whole timestamps. It may end between lines with the same timestamp, whose positions can be
 * computed only if all of them are read.
 */
const timesOf = ({ start, end }: Window): { since: string; until: string } => ({
  since: start === FIRST_STAMP ? '' : timeOf(start),
  until: end === LAST_STAMP ? '' : end === timeOf(end) ? end : stampAfter(timeOf(end)),
});

/** Returns `edge` if there are too many events, in which case the page must end at that position. */
async function eventsIn(
  window: Window,
  { origins }: Found,
  { query: { source }, toward }: LogPageRequest,
  context: Context,
): Promise<{ events: LogEvent[]; edge?: Position }> {
  const { call } = context;
  const enough = new AbortController();
  const [events, positions]: [LogEvent[], Position[]] = [[], []];
  await readEvents(
    { ...context, call: { ...call, signal: AbortSignal.any([call.signal, enough.signal]) } },
    {
      source,
      ...timesOf(window),
      ...(toward === 'earlier' && { limit: EVENTS_MAX }),
      hasLines: (id) => origins.has(id),
    },
    (at, event) => {
      if (enough.signal.aborted) return;
      if (event) events.push(event);
      if (positions.push(at) === EVENTS_MAX) enough.abort();
    },
  ).catch((error: unknown) => {
    if (!enough.signal.aborted) throw error;
  });
  const edge = enough.signal.aborted ? positions.at(toward === 'earlier' ? 0 : -1) : undefined;
  return edge !== undefined && edge > window.start && edge < window.end ? { events, edge } : { events };
}

const CAUSES: Record<LogGap['cause'], string> = {
  evicted: 'the node reached its size limit for logs, and this service had the largest log',
  rotated: 'the engine dropped them before the node had read them',
  disk_full: 'the disk was full',
  purged: 'an administrator purged them',
  lost: 'its store of logs was damaged, or was deleted to free a full disk',
};

/**
 * Returns an event at the end of the gap, or as close to it as the window allows. Returns undefined if the gap is
 * outside the window.
 */
function gapIn(window: Window, gap: LogGap, state: State): LogEvent | undefined {
  const [since, until] = [stampOf(gap.since) ?? FIRST_STAMP, stampOf(gap.until) ?? LAST_STAMP];
  const { start, end } = window;
  if (until < timeOf(start) || since >= end) return undefined;
  const time = until < timeOf(end) ? until : since;
  const owner = gap.service_name === '' ? '' : ` of ${gap.service_name}`;
  const place = gap.node_id === '' ? '' : ` on ${state.nameOfNode(gap.node_id)}`;
  return {
    is: 'event',
    at: `${time > start ? time : start} !${gap.service_name} ${gap.node_id} ${gap.cause}`,
    tone: 'gap',
    text: `some lines${owner}${place} are missing: ${CAUSES[gap.cause]}`,
    span: spanOf({ ...gap, since, until }),
  };
}
