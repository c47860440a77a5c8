/** The words about a time without a leader, which its message and `swarm status` share. */
import { DAY, parseTime, type Millis } from '../../lib/clock.js';
import { formatSpan } from '../../lib/format.js';
import type { Downtime } from '../../proto/gen/swarm/v1/Downtime.js';
import type { Facts } from './problem.js';

/** The rule of the message about an outage that nobody could report while it lasted. */
export const WAS_DOWN = 'swarm_was_down';

export const lengthOf = ({ from, to }: Downtime): Millis => parseTime(to) - parseTime(from);

/** Returns "the swarm was down from 2026-01-31 03:12:10 to 03:14:20 UTC: it had no leader for 2 minutes". */
export function outageText(outage: Downtime): string {
  const [from, to] = [dayAndClock(outage.from), dayAndClock(outage.to)];
  const end = from[0] === to[0] ? to.slice(1) : to;
  return `the swarm was down from ${from.join(' ')} to ${end.join(' ')} UTC: it had no leader for ${formatSpan(lengthOf(outage))}`;
}

const dayAndClock = (time: string): string[] => time.slice(0, '2026-01-31T03:12:10'.length).split('T');

/** It is over, so it is no problem. But who looks in the morning should learn of the night. */
export function recentOutage({ view, now }: Facts): string[] {
  const outage = view.cluster()?.last_outage;
  return outage && now - parseTime(outage.to) < DAY ? [outageText(outage)] : [];
}
