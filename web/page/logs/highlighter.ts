/** Finds the text to highlight in the lines that a log search has returned. */
import { parseLiteralPattern } from '../../../lib/literal-pattern.js';
import type { LogQuery } from '../../protocol/logs.js';

/** Character offsets in a text. `end` is exclusive. */
export type MatchRange = [start: number, end: number];

export interface Highlighter {
  /** Returns the non-empty matches, in order. */
  findRanges(text: string): MatchRange[];
}

/** These limits bound the work, since finding each further match may scan the whole text again. */
const [CHARACTERS_MAX, MATCHES_MAX] = [2_000, 20];

/**
 * The pattern must be one that the managers have accepted for a search. Unless it is a plain text, it is matched with
 * RE2, as on the managers, which runs in linear time. The browser's own RegExp can take years for a pattern such as
 * `(a+)+$`, and anybody can put such a pattern into a link.
 */
export async function createHighlighter({
  pattern,
  ignoresCase,
}: Pick<LogQuery, 'pattern' | 'ignoresCase'>): Promise<Highlighter> {
  if (parseLiteralPattern(pattern) !== undefined) {
    const literal = new RegExp(pattern, ignoresCase ? 'gi' : 'g');
    return {
      findRanges: (text) => [...text.matchAll(literal)].map(({ 0: found, index }) => [index, index + found.length]),
    };
  }
  const { RE2JS } = await import('re2js');
  const compiled = RE2JS.compile(pattern, ignoresCase ? RE2JS.CASE_INSENSITIVE : 0);
  return {
    findRanges(text) {
      const matcher = compiled.matcher(text.slice(0, CHARACTERS_MAX));
      const found: MatchRange[] = [];
      for (let count = 0; count < MATCHES_MAX && matcher.find(); count++)
        if (matcher.end() > matcher.start()) found.push([matcher.start(), matcher.end()]);
      return found;
    },
  };
}
