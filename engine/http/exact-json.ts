/**
 * Parses and writes JSON without rounding large integers. Engines use 64-bit numbers, e.g. for limits that mean "no
 * limit", and other programs reject them if they come back rounded. Runs in linear time.
 */
import { findStringEnd } from './json-limits.js';

/**
 * Marks a string that stands for a large integer. JSON has only one spelling for this character, so every string that
 * starts with it is detected.
 */
const MARKER = '\\u0000';
/** Integers with fewer digits are exact in JavaScript. */
const LONG_DIGITS = 16;
const INTEGER = /^-?[1-9]\d*$/;

/**
 * Parses JSON for `stringifyExactJson`. Large integers become strings that start with MARKER. Real strings that start
 * with MARKER are escaped with a second one. Throws SyntaxError.
 */
export function parseExactJson(text: string): unknown {
  const marked = replaceTokens(text, (start, end) => {
    if (text[start] === '"')
      return text.startsWith(MARKER, start + 1) ? `"${MARKER}${text.slice(start + 1, end)}` : undefined;
    if (end - start < LONG_DIGITS) return undefined;
    const number = text.slice(start, end);
    // A number used as a key must stay invalid, so it is not quoted.
    return INTEGER.test(number) && !isBeforeColon(text, end) ? `"${MARKER}${number}"` : undefined;
  });
  return JSON.parse(marked);
}

/** Serializes a value from `parseExactJson`, and restores its large integers. */
export function stringifyExactJson(value: unknown): string {
  const text = JSON.stringify(value);
  return replaceTokens(text, (start, end) => {
    if (!text.startsWith(`"${MARKER}`, start)) return undefined;
    const content = text.slice(start + 1 + MARKER.length, end - 1);
    if (content.startsWith(MARKER)) return `"${content}"`;
    return INTEGER.test(content) ? content : undefined;
  });
}

/** Replaces each string or number token for which `replace` returns a replacement. */
function replaceTokens(text: string, replace: (start: number, end: number) => string | undefined): string {
  let result = '';
  let copiedUpTo = 0;
  for (let at = 0; at < text.length;) {
    const end = text[at] === '"' ? findStringEnd(text, at) : findNumberEnd(text, at);
    const replacement = end > at ? replace(at, end) : undefined;
    if (replacement !== undefined) {
      result += text.slice(copiedUpTo, at) + replacement;
      copiedUpTo = end;
    }
    at = Math.max(end, at + 1);
  }
  return result + text.slice(copiedUpTo);
}

function findNumberEnd(text: string, start: number): number {
  let at = start;
  while (at < text.length && isNumberChar(text.charAt(at))) at++;
  return at;
}

const isNumberChar = (char: string): boolean =>
  (char >= '0' && char <= '9') || char === '-' || char === '+' || char === '.' || char === 'e' || char === 'E';

function isBeforeColon(text: string, from: number): boolean {
  let at = from;
  while (at < text.length && text.charAt(at) <= ' ') at++;
  return text[at] === ':';
}
