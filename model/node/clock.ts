/** Texts about clock skew between hosts. No host can tell whose clock is right, so users get both readings. */
import { rfc3339, type Millis } from '../../lib/clock.js';
import { formatSpan } from '../../lib/format.js';

/** A smaller skew does no harm, and a busy host may answer that late. */
export const SKEW_MAX: Millis = 2 * 60_000;

export const SET_CLOCK =
  'Correct the wrong clock, for example with "timedatectl set-ntp true". Nodes then renew their certificates and reconnect by themselves';

export interface Reading {
  host: string;
  time: Millis;
}

export const timeText = (time: Millis): string => `${rfc3339(time).slice(0, 16).replace('T', ' ')} UTC`;
export const readingText = ({ host, time }: Reading): string => `the clock of ${host} says ${timeText(time)}`;

export function skewText(one: Reading, other: Reading): string {
  const way = one.time > other.time ? 'ahead of' : 'behind';
  return `${readingText(one)}, ${formatSpan(Math.abs(one.time - other.time))} ${way} that of ${other.host} (${timeText(other.time)})`;
}
