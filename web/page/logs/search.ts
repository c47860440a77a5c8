/** Finds what to mark in the lines that the nodes have found. */
import { literalOf } from '../../../lib/literal-pattern.js';
import type { LogQuery } from '../../protocol/logs.js';

/** Of characters in a text: from `start`, up to but without `end`. */
export type Range = [start: number, end: number];

export interface Search {
  /** In order, and none is empty. */
  ranges(text: string): Range[];
}

/** Each further match may read all of the text again. */
const [CHARACTERS_MAX, MATCHES_MAX] = [2_000, 20];

/**
 * Takes a pattern that the managers have accepted. It uses their library, whose time is linear. The browser's own
 * expressions can take years for `(a+)+$`, which a link may contain.
 */
export async function searchFor({ pattern, ignoresCase }: Pick<LogQuery, 'pattern' | 'ignoresCase'>): Promise<Search> {
  if (literalOf(pattern) !== undefined) {
    const plain = new RegExp(pattern, ignoresCase ? 'gi' : 'g');
    return { ranges: (text) => [...text.matchAll(plain)].map(({ 0: found, index }) => [index, index + found.length]) };
  }
  const { RE2JS } = await import('re2js');
  const compiled = RE2JS.compile(pattern, ignoresCase ? RE2JS.CASE_INSENSITIVE : 0);
  return {
    ranges(text) {
      const matcher = compiled.matcher(text.slice(0, CHARACTERS_MAX));
      const found: Range[] = [];
      for (let count = 0; count < MATCHES_MAX && matcher.find(); count++)
        if (matcher.end() > matcher.start()) found.push([matcher.start(), matcher.end()]);
      return found;
    },
  };
}
