/**
 * Chooses the status colour ("tone") of an event in the cluster's history. Red (`bad`) is reserved for current
 * problems, so a failure is red only while the health rules still report a critical problem for its object.
 */
import { parseTime, type Millis } from '../../../lib/clock.js';
import type { TimelineEvent } from '../../protocol/timeline.js';
import { listProblemGroups } from '../link/cluster.js';
import type { StatusTone } from '../ui/tone.js';

/** A health rule may date its problem slightly after the first failure. */
const START_TOLERANCE_MS: Millis = 60_000;

/**
 * Returns `warn` for a failure that is no longer a current problem, and the neutral `idle` for an event that is neither
 * good nor bad.
 */
export function getEventTone(event: TimelineEvent): StatusTone {
  if (event.tone === 'bad') return isOngoingProblem(event) ? 'bad' : 'warn';
  return event.tone === 'good' ? 'good' : 'idle';
}

function isOngoingProblem(event: TimelineEvent): boolean {
  const kind = (['volume', 'service', 'stack', 'node'] as const).find((candidate) => event[candidate] !== '');
  const problemGroups = kind ? listProblemGroups(kind, event[kind]) : [];
  return problemGroups.some(
    ({ since, severity }) => severity === 'critical' && parseTime(since) - START_TOLERANCE_MS <= event.until,
  );
}
