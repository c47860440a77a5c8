/** Finds the plain words that a pattern needs, so that the slow matcher sees only lines with one of them. Pure. */

const TOKEN =
  /\\[pPx]\{[^}]*\}|\\[pP].|\\x..|\\\d+|\\.|\[\^?\]?(?:\[:\^?[a-z]+:\]|\\.|[^\]\\])*\]|\{\d+(?:,\d*)?\}|\((?:\?(?:P?<\w+>|[a-zA-Z-]*:))?|./gsu;
const FLAGS = /\(\?[a-zA-Z-]*\)/;
const CHARACTER = /^(?:(?![.^$\\{}])[ -~]|\\[!-/:-@[-`{-~ ])$/;

/** Each match contains one of them. The empty word says nothing. */
type Words = readonly string[];
/** A part of a pattern: a plain character, or what is known about anything else. */
type Part = string | Words;
const ANYTHING: Words = [''];

/** Returns words of ASCII, one of which is in each match of a valid pattern, if letter case is ignored. */
export function wordsOf(pattern: string): Words {
  const rest = pattern.search(FLAGS) === 0 ? pattern.replace(FLAGS, '') : pattern;
  if (FLAGS.test(rest) || rest.includes('\\Q')) return ANYTHING;
  return group((rest.match(TOKEN) ?? []).reverse());
}

/** Takes the tokens up to the end of a group. The next one is the last. */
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

/** All parts of a sequence must match, so any one will do. Long words are rare. */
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
