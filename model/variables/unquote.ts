/**
 * Undoes the ways in which programs quote and escape text, and tracks where each character came from, so that secret
 * values can be found in error messages. Pure.
 */

export interface DecodedText {
  text: string;
  /** For each index of `text`, and for its end: the index in the original. */
  offsets: readonly number[];
}

/**
 * Quoting can be nested: an engine quotes a command in an error, the container runtime quotes that again, the result is
 * put into JSON, and a program may quote the JSON.
 */
const QUOTING_DEPTH_MAX = 4;

const HEX = '[0-9a-fA-F]';
/** Matches one character in UTF-8, each of whose bytes is written as `prefix` and two hex digits. */
const buildCharacterPattern = (prefix: string): string =>
  `${prefix}[0-7]${HEX}|${prefix}[c-fC-F]${HEX}(?:${prefix}[89abAB]${HEX}){1,3}`;

/** The escape sequences of Go, JSON, Python and JavaScript. */
const ESCAPE = new RegExp(
  String.raw`${buildCharacterPattern(String.raw`\\x`)}|\\U00(?:0${HEX}|10)${HEX}{4}|\\u${HEX}{4}|\\[^]`,
  'g',
);
const PERCENT_ESCAPE = new RegExp(buildCharacterPattern('%'), 'g');
/** How shells write a single quote within single quotes. */
const SHELL_QUOTE = /'\\''|'"'"'/g;
const CONTROLS: Readonly<Record<string, string>> = { a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' };
const WHITESPACE_PATTERN = /[\s\p{Cc}]+/gu;

const decodeBytes = (escape: string): string => Buffer.from(escape.replace(/%|\\x/g, ''), 'hex').toString();

function decodeEscape(escape: string): string {
  const kind = escape.charAt(1);
  if (escape.length === 2) return CONTROLS[kind] ?? kind;
  return kind === 'x' ? decodeBytes(escape) : String.fromCodePoint(parseInt(escape.slice(2), 16));
}

function replaceMatches(
  { text, offsets }: DecodedText,
  pattern: RegExp,
  decode: (match: string) => string,
): DecodedText {
  const result = { text: '', offsets: [] as number[] };
  let from = 0;
  const copyUntil = (end: number): void => {
    result.text += text.slice(from, end);
    for (let at = from; at < end; at++) result.offsets.push(offsets[at] ?? 0);
  };
  for (const { 0: match, index } of text.matchAll(pattern)) {
    copyUntil(index);
    const decoded = decode(match);
    result.text += decoded;
    for (let at = 0; at < decoded.length; at++) result.offsets.push(offsets[index] ?? 0);
    from = index + match.length;
  }
  copyUntil(text.length + 1);
  return result;
}

/** Terminals and shells change line endings and spaces, so a comparison must not depend on them. */
export const collapseWhitespace = (text: string): string => text.replace(WHITESPACE_PATTERN, ' ');

/** Returns the text itself and its possible decodings, each with collapsed white space. */
export function listDecodings(text: string): DecodedText[] {
  let last: DecodedText = { text, offsets: Array.from({ length: text.length + 1 }, (_, at) => at) };
  const layers = [last];
  while (layers.length <= QUOTING_DEPTH_MAX) {
    const next = replaceMatches(last, ESCAPE, decodeEscape);
    if (next.text === last.text) break;
    layers.push((last = next));
  }
  // URL and shell quoting leave backslashes alone, so any layer may have used one of them.
  const decodeOthers = (layer: DecodedText): DecodedText[] =>
    [replaceMatches(layer, PERCENT_ESCAPE, decodeBytes), replaceMatches(layer, SHELL_QUOTE, () => "'")].filter(
      (other) => other.text !== layer.text,
    );
  return [...layers, ...layers.flatMap(decodeOthers)].map((layer) =>
    replaceMatches(layer, WHITESPACE_PATTERN, () => ' '),
  );
}
