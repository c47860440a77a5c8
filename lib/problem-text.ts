/** Formats the problems that `swarm status` and the web UI show. */
import { parseTime, type Millis } from './clock.js';

/**
 * Returns a problem's text without the title that is shown above it. The stored text repeats the title, since an alert
 * must make sense alone.
 */
export function stripTitlePrefix(title: string, text: string): string {
  if (!text.startsWith(title)) return text;
  const rest = text.slice(title.length);
  if (!/^($|[:.] |, which | \()/.test(rest)) return text;
  return rest
    .replace(/^[:.] /, '')
    .replace(/^, which /, 'it ')
    .replace(/^ \((.*)\)(?=$|\. )/, '$1');
}

/**
 * Returns "for 5 minutes", or "for 70 seconds, until 2 minutes ago". Both times are in RFC 3339. `until` is empty while
 * the problem lasts, and `since` must not be empty.
 */
export function describeProblemDuration(
  { since, until }: { since: string; until: string },
  now: Millis,
  formatDuration: (span: Millis) => string,
): string {
  const formatBetween = (from: string, to: Millis): string => formatDuration(Math.max(1_000, to - parseTime(from)));
  if (until === '') return `for ${formatBetween(since, now)}`;
  return `for ${formatBetween(since, parseTime(until))}, until ${formatBetween(until, now)} ago`;
}
