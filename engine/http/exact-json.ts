/**
 * Parses and writes JSON without rounding large integers. Engines use 64-bit numbers, e.g. for limits that mean "no
 * limit", and other programs reject them if they come back rounded. Runs in linear time.
 */
import { endOfString } from './json-limits.js';

/**
 * Marks a string that stands for a large integer. JSON has only one spelling for this character, so every string that
 * starts with it is detected.
 */
const MARK = '\\u0000';
/** Integers with fewer digits are exact in JavaScript. */
const LONG_DIGITS = 16;
const WHOLE = /^-?[1-9]\d*$/;

/**
 * Parses JSON for `stringifyExactJson`. Large integers become strings that start with MARKER. Real strings that start
 * with MARKER are escaped with a second one. Throws SyntaxError.
 */
export function parseExact(text: string): unknown {
  const marked = replaceTokens(text, (start, end) => {
    if (text[start] === '"')
      return text.startsWith(MARK, start + 1) ? `"${MARK}${text.slice(start + 1, end)}` : undefined;
    if (end - start < LONG_DIGITS) return undefined;
    const number = text.slice(start, end);
    // A number used as a key must stay invalid, so it is not quoted.
    return WHOLE.test(number) && !isBeforeColon(text, end) ? `"${MARK}${number}"` : undefined;
  });
  return JSON.parse(marked);
}

/** Serializes a value from `parseExactJson`, and restores its large integers. */
export function exactText(value: unknown): string {
  const text = JSON.stringify(value);
  return replaceTokens(text, (start, end) => {
    if (!text.startsWith(`"${MARK}`, start)) return undefined;
    const rest = text.slice(start + 1 + MARK.length, end - 1);
    if (rest.startsWith(MARK)) return `"${rest}"`;
    return WHOLE.test(rest) ? rest : undefined;
  });
}

/** Replaces each string or number token for which `replace` returns a replacement. */
function replaceTokens(text: string, replace: (start: number, end: number) => string | undefined): string {
  let result = '';
  let copied = 0;
  for (let at = 0; at < text.length;) {
    const end = text[at] === '"' ? endOfString(text, at) : endOfNumber(text, at);
    const replacement = end > at ? replace(at, end) : undefined;
    if (replacement !== undefined) {
      result += text.slice(copied, at) + replacement;
      copied = end;
    }
    at = Math.max(end, at + 1);
  }
  return result + text.slice(copied);
}

function endOfNumber(text: string, start: number): number {
  let at = start;
  while (at < text.length && isOfNumber(text.charAt(at))) at++;
  return at;
}

const isOfNumber = (char: string): boolean =>
  (char >= '0' && char <= '9') || char === '-' || char === '+' || char === '.' || char === 'e' || char === 'E';

function isBeforeColon(text: string, from: number): boolean {
  let at = from;
  while (at < text.length && text.charAt(at) <= ' ') at++;
  return text[at] === ':';
}
