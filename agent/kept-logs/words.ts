/**
 * Finds the literal words that a regular expression requires, so that the slow matcher only has to see the lines that
 * contain such a word. Pure.
 */

const TOKEN =
  /\\[pPx]\{[^}]*\}|\\[pP].|\\x..|\\\d+|\\.|\[\^?\]?(?:\[:\^?[a-z]+:\]|\\.|[^\]\\])*\]|\{\d+(?:,\d*)?\}|\((?:\?(?:P?<\w+>|[a-zA-Z-]*:))?|./gsu;
const FLAGS = /\(\?[a-zA-Z-]*\)/;
const CHARACTER = /^(?:(?![.^$\\{}])[ -~]|\\[!-/:-@[-`{-~ ])$/;

/** Every match contains at least one of these words. The empty word is in every line, and so filters nothing. */
type Words = readonly string[];
/** A part of a pattern: a literal character, or the words that any other construct requires. */
type Part = string | Words;
const ANYTHING: Words = [''];

/** Returns ASCII words such that every match of a valid pattern contains one of them, ignoring case. */
export function wordsOf(pattern: string): Words {
  const rest = pattern.search(FLAGS) === 0 ? pattern.replace(FLAGS, '') : pattern;
  if (FLAGS.test(rest) || rest.includes('\\Q')) return ANYTHING;
  return group((rest.match(TOKEN) ?? []).reverse());
}

/** Consumes the tokens up to the end of a group. `tokens` is reversed, so the next token is the last element. */
function group(tokens: string[]): Words {
  const words: string[] = [];
  const parts: Part[] = [];
  for (let token = tokens.pop(); token !== undefined && token !== ')'; token = tokens.pop()) {
    if (token === '|') words.push(...longest(parts.splice(0)));
    else if (token.startsWith('(')) parts.push(group(tokens));
    else if (/^(?:[*?]|\{\d)/.test(token)) parts.splice(-1, 1, ANYTHING);
    else parts.push(token !== '+' && CHARACTER.test(token) ? token.slice(-1) : ANYTHING);
  }
  return [...words, ...longest(parts)];
}

/** All parts of a sequence must match, so the words of any part would do. Longer words occur in fewer lines. */
function longest(parts: readonly Part[]): Words {
  const shortest = (words: Words): number => Math.min(...words.map(({ length }) => length));
  let best = ANYTHING;
  let run = '';
  for (const part of parts) {
    run = typeof part === 'string' ? run + part : '';
    const words = typeof part === 'string' ? [run] : part;
    if (shortest(words) > shortest(best)) best = words;
  }
  return best;
}
