/** Texts about clock skew between hosts. No host can tell whose clock is right, so users get both readings. */
import { formatRfc3339, type Millis } from '../../lib/clock.js';
import { formatSpan } from '../../lib/format.js';

/** A smaller skew does no harm, and a busy host may answer that late. */
export const SKEW_MAX: Millis = 2 * 60_000;

export const FIX_CLOCK_ADVICE =
  'Correct the wrong clock, for example with "timedatectl set-ntp true". Nodes then renew their certificates and reconnect by themselves';

export interface ClockReading {
  host: string;
  time: Millis;
}

export const formatUtcMinute = (time: Millis): string => `${formatRfc3339(time).slice(0, 16).replace('T', ' ')} UTC`;
export const describeClockReading = ({ host, time }: ClockReading): string =>
  `the clock of ${host} says ${formatUtcMinute(time)}`;

export function describeClockSkew(first: ClockReading, second: ClockReading): string {
  const direction = first.time > second.time ? 'ahead of' : 'behind';
  return `${describeClockReading(first)}, ${formatSpan(Math.abs(first.time - second.time))} ${direction} that of ${second.host} (${formatUtcMinute(second.time)})`;
}
