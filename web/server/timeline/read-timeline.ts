/** Reads entries of the cluster's event history (the timeline) from the manager, for the web UI. */
import { formatRfc3339, type Clock } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { POINT_IN_TIME_FORMS, parsePointInTime } from '../../../lib/moment.js';
import { maskTimelineEntry } from '../../../model/access/passwords.js';
import type { TimelineEntry } from '../../../model/timeline/types.js';
import type { TimelineRequest } from '../../../proto/gen/swarm/v1/TimelineRequest.js';
import type { TimelineResponse } from '../../../proto/gen/swarm/v1/TimelineResponse.js';
import { createLogMasker, type WebUiCallContext } from '../context.js';
import { hideEntryUnlessAdmin } from '../../../model/access/visible-keys.js';
import { collapseTerminalEntries } from '../terminal/scripts.js';

export type TimelineReadQuery = Partial<TimelineRequest>;

/** Converts a time, or a duration before now, to RFC 3339. Returns "" for "". Throws INVALID_FIELD. */
export function parseTimeField(field: string, value: string, clock: Clock): string {
  if (value === '') return '';
  const at = parsePointInTime(value, clock.now());
  if (at === undefined) throw swarmError('INVALID_FIELD', { field, value, expected: POINT_IN_TIME_FORMS });
  return formatRfc3339(at);
}

/** Hides the values that the user may not see, and masks the passwords in the rest. */
export const redactEntry = (context: Pick<WebUiCallContext, 'mirror' | 'user'>, entry: TimelineEntry): TimelineEntry =>
  createLogMasker(context).maskEntry(maskTimelineEntry(hideEntryUnlessAdmin(context.user.role, entry)));

/**
 * Passes the entries to `onEntries`, and hides the values that the user may not see. `collapseTerminalEntries` merges
 * into one entry the two exec entries that the web UI causes when it opens a terminal in a task. Resolves at the end of
 * the stream, or when the call is cancelled.
 */
export async function streamTimeline(
  context: WebUiCallContext,
  query: TimelineReadQuery,
  onEntries: (entries: TimelineEntry[], position: string) => void,
): Promise<void> {
  const write = ({ entries, position }: TimelineResponse): boolean => {
    onEntries(
      collapseTerminalEntries(entries).map((entry) => redactEntry(context, entry)),
      position,
    );
    return true;
  };
  await context.cluster.timeline(query, context.call, { write, onDrain: (listener) => listener() });
}

export interface TimelineHistory {
  entries: TimelineEntry[];
  /** The position at which a stream can resume. */
  position: string;
}

export async function readTimelineHistory(
  context: WebUiCallContext,
  query: TimelineReadQuery & { limit: number },
): Promise<TimelineHistory> {
  const history: TimelineHistory = { entries: [], position: '' };
  await streamTimeline(context, query, (entries, position) => {
    history.entries.push(...entries);
    history.position = position;
  });
  context.call.signal.throwIfAborted();
  return history;
}
