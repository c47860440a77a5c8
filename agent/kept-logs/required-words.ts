/**
 * Finds the literal words that a regular expression requires, so that the slow matcher only has to see the lines that
 * contain such a word. Pure.
 */

/** Splits a pattern into escapes, character classes, counted repetitions, openings of groups, and single characters. */
const TOKEN =
  /\\[pPx]\{[^}]*\}|\\[pP].|\\x..|\\\d+|\\.|\[\^?\]?(?:\[:\^?[a-z]+:\]|\\.|[^\]\\])*\]|\{\d+(?:,\d*)?\}|\((?:\?(?:P?<\w+>|[a-zA-Z-]*:))?|./gsu;
const INLINE_FLAGS = /\(\?[a-zA-Z-]*\)/;
const LITERAL_CHARACTER = /^(?:(?![.^$\\{}])[ -~]|\\[!-/:-@[-`{-~ ])$/;

/** Every match contains at least one of these words. The empty word is in every line, and so filters nothing. */
type RequiredWords = readonly string[];
/** A part of a pattern: a literal character, or the words that any other construct requires. */
type PatternPart = string | RequiredWords;
const NO_REQUIREMENT: RequiredWords = [''];

/** Returns ASCII words such that every match of a valid pattern contains one of them, ignoring case. */
export function findRequiredWords(pattern: string): RequiredWords {
  const body = pattern.search(INLINE_FLAGS) === 0 ? pattern.replace(INLINE_FLAGS, '') : pattern;
  if (INLINE_FLAGS.test(body) || body.includes('\\Q')) return NO_REQUIREMENT;
  return parseGroup((body.match(TOKEN) ?? []).reverse());
}

/** Consumes the tokens up to the end of a group. `tokens` is reversed, so the next token is the last element. */
function parseGroup(tokens: string[]): RequiredWords {
  const words: string[] = [];
  const parts: PatternPart[] = [];
  for (let token = tokens.pop(); token !== undefined && token !== ')'; token = tokens.pop()) {
    if (token === '|') words.push(...chooseLongestWords(parts.splice(0)));
    else if (token.startsWith('(')) parts.push(parseGroup(tokens));
    else if (/^(?:[*?]|\{\d)/.test(token)) parts.splice(-1, 1, NO_REQUIREMENT);
    else parts.push(token !== '+' && LITERAL_CHARACTER.test(token) ? token.slice(-1) : NO_REQUIREMENT);
  }
  return [...words, ...chooseLongestWords(parts)];
}

/** All parts of a sequence must match, so the words of any part would do. Longer words occur in fewer lines. */
function chooseLongestWords(parts: readonly PatternPart[]): RequiredWords {
  const getShortestLength = (words: RequiredWords): number => Math.min(...words.map(({ length }) => length));
  let best = NO_REQUIREMENT;
  let literal = '';
  for (const part of parts) {
    literal = typeof part === 'string' ? literal + part : '';
    const words = typeof part === 'string' ? [literal] : part;
    if (getShortestLength(words) > getShortestLength(best)) best = words;
  }
  return best;
}
