/** Reads timeline entries from the manager, for the web UI's timeline calls. */
import { rfc3339, type Clock } from '../../../lib/clock.js';
import { hasCode, swarmError } from '../../../lib/errors.js';
import { MOMENT_FORMS, momentOf } from '../../../lib/moment.js';
import { maskedEntry } from '../../../model/access/passwords.js';
import type { TimelineEntry } from '../../../model/timeline/types.js';
import type { TimelineRequest } from '../../../proto/gen/swarm/v1/TimelineRequest.js';
import type { TimelineResponse } from '../../../proto/gen/swarm/v1/TimelineResponse.js';
import type { Context } from '../context.js';
import { entryFor } from '../../../model/access/open-keys.js';
import { withTerminals } from '../terminal/scripts.js';

export type Query = Partial<TimelineRequest>;

/** Converts a time, or a duration before now, to RFC 3339. Returns "" for "". Throws INVALID_FIELD. */
export function timeOf(field: string, value: string, clock: Clock): string {
  if (value === '') return '';
  const at = momentOf(value, clock.now());
  if (at === undefined) throw swarmError('INVALID_FIELD', { field, value, expected: MOMENT_FORMS });
  return rfc3339(at);
}

/**
 * Passes the entries to `onEntries`, with the values hidden that the user may not see. Resolves at the end of the
 * stream, or when the call is cancelled.
 */
export async function read(
  { cluster, call, user }: Context,
  query: Query,
  take: (entries: TimelineEntry[], position: string) => void,
): Promise<void> {
  const write = ({ entries, position }: TimelineResponse): boolean => {
    take(
      withTerminals(entries).map((entry) => maskedEntry(entryFor(user.role, entry))),
      position,
    );
    return true;
  };
  await cluster.timeline(query, call, { write, onDrain: (listener) => listener() }).catch((cause: unknown) => {
    throw hasCode(cause, 'UNIMPLEMENTED') ? swarmError('NO_TIMELINE', {}, { cause }) : cause;
  });
}

export interface Past {
  entries: TimelineEntry[];
  /** The position at which a stream can resume. */
  position: string;
}

export async function readPast(context: Context, query: Query & { limit: number }): Promise<Past> {
  const past: Past = { entries: [], position: '' };
  await read(context, query, (entries, position) => {
    past.entries.push(...entries);
    past.position = position;
  });
  context.call.signal.throwIfAborted();
  return past;
}
