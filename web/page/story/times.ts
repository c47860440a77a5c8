/** Formats times of day and dates in the browser's time zone. */
import type { Millis } from '../../../lib/clock.js';

function createFormatter(options: Intl.DateTimeFormatOptions): (at: Millis) => string {
  let formatter: Intl.DateTimeFormat | undefined;
  return (at) => (formatter ??= new Intl.DateTimeFormat('en', { hourCycle: 'h23', ...options })).format(at);
}

/** Returns "22:05". */
export const formatClockMinutes = createFormatter({ timeStyle: 'short' });
/** Returns "22:05:30". */
export const formatClockSeconds = createFormatter({ timeStyle: 'medium' });
/** Returns "Jan 31". */
export const formatShortDate = createFormatter({ month: 'short', day: 'numeric' });
/** Returns "Saturday, January 31". */
export const formatLongDate = createFormatter({ weekday: 'long', month: 'long', day: 'numeric' });

/** Returns "Jan 31, 22:05 to 22:30". */
export function formatPeriod(from: Millis, to: Millis, formatClock = formatClockSeconds): string {
  const [first, last] = [from, to].map((at) => `${formatShortDate(at)}, ${formatClock(at)}`) as [string, string];
  if (first === last) return first;
  return `${first} to ${formatShortDate(from) === formatShortDate(to) ? formatClock(to) : last}`;
}
