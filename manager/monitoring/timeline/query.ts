/**
 * Filters the entries of the timeline by a request, and by what its caller may see. Each entry has a key that sorts in
 * the order of the history. An entry may also carry an event in the format of `docker events`. An entry of the type
 * `touched` exists only to carry such an event, and is not shown in the history. Pure.
 */
import { parseTime, formatRfc3339 } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { isProblemEntry } from '../../../model/timeline/problems.js';
import type { TimelineEntry } from '../../../model/timeline/types.js';
import type { TimelineRequest } from '../../../proto/gen/swarm/v1/TimelineRequest.js';
import { getCodec } from '../../../proto/messages.js';
import { makeTimelineEntry } from './entry.js';
import type { PageHeader } from './pages.js';

/** A request whose times are normalized, so that they sort as text. */
export type TimelineQuery = TimelineRequest;

const requestCodec = getCodec<Partial<TimelineRequest>, TimelineRequest>('TimelineRequest');

/** Throws USAGE. */
export function parseTimelineQuery(input: Partial<TimelineRequest>): TimelineQuery {
  const request = requestCodec.canonical(input);
  return { ...request, since: normalizeTime('since', request.since), until: normalizeTime('until', request.until) };
}

function normalizeTime(field: string, text: string): string {
  if (text === '') return '';
  const time = parseTime(text);
  if (Number.isNaN(time)) throw swarmError('USAGE', { why: `"${field}" must be a time such as 2026-01-31T22:00:00Z` });
  return formatRfc3339(Math.min(time, LAST_TIME));
}

/** Years after 9999 are formatted with a leading "+", and would sort first. */
const LAST_TIME = parseTime('9999-12-31T23:59:59.999Z');

const overlaps = ({ since, until }: TimelineQuery, from: string, to: string): boolean =>
  to >= since && (until === '' || from <= until);

/**
 * Whether a stored page of entries may have matches, and so must be read. Its header has its `last` key, and the
 * `earliest` and `latest` times of its entries.
 */
export const mayPageMatch = (query: TimelineQuery, { last, earliest, latest }: PageHeader): boolean =>
  last > query.after && overlaps(query, earliest, latest);

/**
 * A query with `after` matches only entries with a later key, and one with `events` only entries that carry a Docker
 * event. A `gap` entry stands for missing entries, and so matches every subject. `problems` selects only what went
 * wrong. An entry into which repeats are folded lasts until `last_time`.
 */
export function matchesQuery(query: TimelineQuery, entry: TimelineEntry): boolean {
  const { after, events, types, subjects } = query;
  const { key, type, time, subject } = entry;
  if (key <= after || !overlaps(query, time, entry.last_time || time)) return false;
  if (events ? !entry.event : type === 'touched') return false;
  if (query.problems && !isProblemEntry(entry)) return false;
  if (types.length > 0 && !types.some((queryType) => type === queryType || type.startsWith(`${queryType}.`)))
    return false;
  if (subjects.length === 0 || type === 'gap') return true;
  return [entry.stack, entry.service, entry.node, subject?.name, subject?.id, ...entry.affected].some(
    (name) => name && subjects.includes(name),
  );
}

/** Returns the part of an entry that a worker with read access could also learn by watching the cluster. */
export function redactForWorker({ key, time, subject, event }: TimelineEntry): TimelineEntry[] {
  return event && event.type !== 'task' ? [makeTimelineEntry({ key, time, type: 'touched', subject, event })] : [];
}
