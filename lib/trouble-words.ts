/** Formats the problems that `swarm status` and the web UI show. */
import { parseTime, type Millis } from './clock.js';

/**
 * Returns a problem's text without the title that is shown above it. The stored text repeats the title, since an alert
 * must make sense alone.
 */
export function beyondTitle(title: string, text: string): string {
  if (!text.startsWith(title)) return text;
  const rest = text.slice(title.length);
  if (!/^($|[:.] |, which | \()/.test(rest)) return text;
  return rest
    .replace(/^[:.] /, '')
    .replace(/^, which /, 'it ')
    .replace(/^ \((.*)\)(?=$|\. )/, '$1');
}

/** Returns "for 5 minutes", or "for 70 seconds, until 2 minutes ago". `since` must not be empty. */
export function lastingText(
  { since, until }: { since: string; until: string },
  now: Millis,
  words: (span: Millis) => string,
): string {
  const between = (from: string, to: Millis): string => words(Math.max(1_000, to - parseTime(from)));
  if (until === '') return `for ${between(since, now)}`;
  return `for ${between(since, parseTime(until))}, until ${between(until, now)} ago`;
}
