/** Finds services and tasks that have been removed: in the timeline, or else by their stored log lines. */
import { DAY, parseTime } from '../../../lib/clock.js';
import { hasCode } from '../../../lib/errors.js';
import type { LogOrigin } from '../../../proto/gen/swarm/v1/LogOrigin.js';
import type { LogScope } from '../../../proto/gen/swarm/v1/LogScope.js';
import type { App } from '../../app.js';
import { getTimeZone } from '../../flags/period.js';
import { formatLocalTime } from '../../render/timeline.js';
import { joinLines } from '../../render/escape.js';

export interface ServiceRemoval {
  id: string;
  name: string;
  stack: string;
  time: string;
}

/** Returns a selector of stored log lines. A field that is left empty or 0 does not restrict the selection. */
export const createLogScope = (fields: Partial<LogScope>): LogScope => ({
  ...{ stack: '', service_names: [], task_ids: [], slot: 0 },
  ...fields,
});

const LISTED_REMOVALS_MAX = 1000;
/** A worker is not allowed to read the timeline, and a manager may have no timeline. */
const TIMELINE_UNAVAILABLE_CODES = ['ROLE_REFUSED', 'NOT_A_MANAGER', 'HISTORY_UNAVAILABLE'] as const;

/** Returns the most recent removal first. */
export async function listServiceRemovals({ cluster }: App): Promise<ServiceRemoval[]> {
  const removals: ServiceRemoval[] = [];
  try {
    for await (const { entries } of cluster.stream('Timeline', {
      types: ['service.removed'],
      limit: LISTED_REMOVALS_MAX,
    }))
      // An entry without a subject only marks missing history.
      for (const { subject, service, stack, time } of entries)
        if (subject) removals.push({ id: subject.id, name: service, stack, time });
  } catch (error) {
    if (!TIMELINE_UNAVAILABLE_CODES.some((code) => hasCode(error, code))) throw error;
  }
  return removals.reverse();
}

/**
 * Returns any task in `scope` for which a node stores a log line. If there is no such task, prints which nodes did not
 * respond.
 */
export async function findLogOrigin(app: App, scope: LogScope): Promise<LogOrigin | undefined> {
  const request = { scope, filter: { stdout: true, stderr: true }, newest_first: true, limit: 1 };
  const origins: LogOrigin[] = [];
  const missingNodeMessages: string[] = [];
  for await (const response of app.cluster.stream('SearchLogs', request)) {
    origins.push(...response.origins);
    missingNodeMessages.push(...response.missing.map(({ message }) => message));
  }
  if (origins.length === 0 && missingNodeMessages.length > 0) app.io.err(joinLines(missingNodeMessages));
  return origins[0];
}

/** Returns a suffix for an error message. `buildCommand` returns the command to suggest, given its `--since` flag. */
export function formatRemovalHint(
  { io }: App,
  { time }: ServiceRemoval,
  buildCommand: (flag: string) => string,
): string {
  const removedAt = parseTime(time);
  const days = Math.max(0, Math.round((io.clock.now() - removedAt) / DAY)) + 1;
  return `: it was removed at ${formatLocalTime(removedAt, getTimeZone(io))}. For the lines that it has left, run "${buildCommand(`--since ${days}d`)}"`;
}
