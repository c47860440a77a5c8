/** Finds the text to highlight in the lines that a log search has returned. */
import { literalOf } from '../../../lib/literal-pattern.js';
import type { LogQuery } from '../../protocol/logs.js';

/** Character offsets in a text. `end` is exclusive. */
export type Range = [start: number, end: number];

export interface Search {
  /** Returns the non-empty matches, in order. */
  ranges(text: string): Range[];
}

/** These limits bound the work, since finding each further match may scan the whole text again. */
const [CHARACTERS_MAX, MATCHES_MAX] = [2_000, 20];

/**
 * The managers must have accepted the pattern. Uses RE2 as they do, which runs in linear time. The browser's own RegExp
 * can take years for a pattern such as `(a+)+$`, which a link may contain.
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
