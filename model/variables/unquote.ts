/**
 * Undoes the ways in which programs quote and escape text, and tracks where each character came from, so that secret
 * values can be found in error messages and logs. Pure.
 */

export interface DecodedText {
  text: string;
  /** Converts an index of `text`, or its end, to the index in the original. */
  toOriginal: (index: number) => number;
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
/** White space and control characters, except a single space. */
const WHITESPACE_PATTERN = /[\s\p{Cc}]{2,}|[^\S ]|\p{Cc}/gu;

const decodeBytes = (escape: string): string => Buffer.from(escape.replace(/%|\\x/g, ''), 'hex').toString();

function decodeEscape(escape: string): string {
  const kind = escape.charAt(1);
  if (escape.length === 2) return CONTROLS[kind] ?? kind;
  return kind === 'x' ? decodeBytes(escape) : String.fromCodePoint(parseInt(escape.slice(2), 16));
}

type Decoder = (match: string) => string;

/** The offsets are computed on demand, since most texts contain no value. */
function replaceMatches(source: DecodedText, pattern: RegExp, decode: Decoder): DecodedText {
  const text = source.text.replace(pattern, decode);
  if (text === source.text) return source;
  let offsets: number[] | undefined;
  const toOriginal = (index: number): number =>
    source.toOriginal((offsets ??= listOffsets(source.text, pattern, decode))[index] ?? source.text.length);
  return { text, toOriginal };
}

/** Returns, for each index of the text with its matches decoded, the index in `text`. */
function listOffsets(text: string, pattern: RegExp, decode: Decoder): number[] {
  const offsets: number[] = [];
  let from = 0;
  for (const { 0: match, index } of text.matchAll(pattern)) {
    while (from < index) offsets.push(from++);
    for (let count = decode(match).length; count > 0; count--) offsets.push(index);
    from += match.length;
  }
  while (from < text.length) offsets.push(from++);
  return offsets;
}

/** Terminals and shells change line endings and spaces, so a comparison must not depend on them. */
export const collapseWhitespace = (text: string): string => text.replace(WHITESPACE_PATTERN, ' ');

/** Returns the text itself and its possible decodings, each with collapsed white space. */
export function listDecodings(text: string): DecodedText[] {
  let last: DecodedText = { text, toOriginal: (index) => index };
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
