/** Formats times of day and dates in the browser's time zone. */
import type { Millis } from '../../../lib/clock.js';

function format(options: Intl.DateTimeFormatOptions): (at: Millis) => string {
  let made: Intl.DateTimeFormat | undefined;
  return (at) => (made ??= new Intl.DateTimeFormat('en', { hourCycle: 'h23', ...options })).format(at);
}

/** Returns "22:05". */
export const minuteText = format({ timeStyle: 'short' });
/** Returns "22:05:30". */
export const secondText = format({ timeStyle: 'medium' });
/** Returns "Jan 31". */
export const dateText = format({ month: 'short', day: 'numeric' });
/** Returns "Saturday, January 31". */
export const dayText = format({ weekday: 'long', month: 'long', day: 'numeric' });

/** Returns "Jan 31, 22:05 to 22:30". */
export function periodText(from: Millis, to: Millis, clockText = secondText): string {
  const [first, last] = [from, to].map((at) => `${dateText(at)}, ${clockText(at)}`) as [string, string];
  if (first === last) return first;
  return `${first} to ${dateText(from) === dateText(to) ? clockText(to) : last}`;
}
