/** The words about a trouble that `swarm status` and the page share. */
import { parseTime, type Millis } from './clock.js';

/** Returns what a problem's text adds to the title above it. An alert has the whole text, which must stand alone. */
export function beyondTitle(title: string, text: string): string {
  if (!text.startsWith(title)) return text;
  const rest = text.slice(title.length);
  if (!/^($|[:.] |, which | \()/.test(rest)) return text;
  return rest
    .replace(/^[:.] /, '')
    .replace(/^, which /, 'it ')
    .replace(/^ \((.*)\)(?=$|\. )/, '$1');
}

/** Returns "for 5 minutes", or "for 70 seconds, until 2 minutes ago". Its `since` must be known. */
export function lastingText(
  { since, until }: { since: string; until: string },
  now: Millis,
  words: (span: Millis) => string,
): string {
  const between = (from: string, to: Millis): string => words(Math.max(1_000, to - parseTime(from)));
  if (until === '') return `for ${between(since, now)}`;
  return `for ${between(since, parseTime(until))}, until ${between(until, now)} ago`;
}
