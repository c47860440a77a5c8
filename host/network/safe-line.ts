/**
 * Builds lines for `ip -batch`, `bridge -batch` and `nft -f`, and guards against command injection. Every value that is
 * not our own text must pass through here. A value with a space, a quote or a line break could form a command of its
 * own, and these programs run as root. Pure.
 */
import { hasCode, getErrorMessage, swarmError } from '../../lib/errors.js';
import { formatForDisplay } from '../../proto/check.js';

/**
 * Addresses, subnets, numbers, names of devices and chains. No dash at the beginning, which would make it an option.
 */
const SAFE_WORD = /^[0-9A-Za-z:][0-9A-Za-z.:/_-]*$/;

/** Returns the word unchanged. Throws WORD_REFUSED. */
export function toSafeWord(value: string | number): string {
  const text = String(value);
  if (!SAFE_WORD.test(text)) throw swarmError('WORD_REFUSED', { word: formatForDisplay(text) });
  return text;
}

/** A template tag that checks each interpolated value with `toSafeWord`. Throws WORD_REFUSED. */
export const safeLine = (texts: TemplateStringsArray, ...words: (string | number)[]): string =>
  texts.reduce((result, text, i) => result + toSafeWord(words[i - 1] ?? '') + text);

/** Calls `buildLines`. Returns the error's message if it threw WORD_REFUSED, otherwise undefined. */
export function catchUnsafeWord(buildLines: () => void): string | undefined {
  try {
    buildLines();
  } catch (error) {
    if (hasCode(error, 'WORD_REFUSED')) return getErrorMessage(error);
    throw error;
  }
  return undefined;
}
