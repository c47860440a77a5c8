/** Describes a period in which the swarm had no leader, for both its alert and `swarm status`. */
import { DAY, parseTime, type Millis } from '../../lib/clock.js';
import { formatSpan } from '../../lib/format.js';
import type { Downtime } from '../../proto/gen/swarm/v1/Downtime.js';
import type { HealthContext } from './problem.js';

/**
 * The code that identifies the alert about a past outage. The alert comes afterwards, since nobody could report the
 * outage while it lasted.
 */
export const OUTAGE_RULE_CODE = 'swarm_was_down';

export const computeOutageDuration = ({ from, to }: Downtime): Millis => parseTime(to) - parseTime(from);

/**
 * Returns for example "the swarm was down from 2026-01-31 03:12:10 to 03:14:20 UTC: it had no leader for 2 minutes".
 */
export function describeOutage(outage: Downtime): string {
  const [from, to] = [splitDateAndTime(outage.from), splitDateAndTime(outage.to)];
  const end = from[0] === to[0] ? to.slice(1) : to;
  return `the swarm was down from ${from.join(' ')} to ${end.join(' ')} UTC: it had no leader for ${formatSpan(computeOutageDuration(outage))}`;
}

const splitDateAndTime = (time: string): string[] => time.slice(0, '2026-01-31T03:12:10'.length).split('T');

/**
 * Returns a note on an outage of the last day. The outage is over, but a user who checks in the morning should learn of
 * it.
 */
export function buildRecentOutageNotes({ view, now }: HealthContext): string[] {
  const outage = view.cluster()?.last_outage;
  return outage && now - parseTime(outage.to) < DAY ? [describeOutage(outage)] : [];
}
