/**
 * Builds lines for `ip -batch`, `bridge -batch` and `nft -f`, and guards against command injection. Every value that is
 * not our own text must pass through here. A value with a space, a quote or a line break could form a command of its
 * own, and these programs run as root. Pure.
 */
import { hasCode, messageOf, swarmError } from '../../lib/errors.js';
import { shown } from '../../proto/check.js';

/**
 * Addresses, subnets, numbers, names of devices and chains. No dash at the beginning, which would make it an option.
 */
const HARMLESS = /^[0-9A-Za-z:][0-9A-Za-z.:/_-]*$/;

/** Returns the word unchanged. Throws WORD_REFUSED. */
export function word(value: string | number): string {
  const text = String(value);
  if (!HARMLESS.test(text)) throw swarmError('WORD_REFUSED', { word: shown(text) });
  return text;
}

/** A template tag that checks each interpolated value with `toSafeWord`. Throws WORD_REFUSED. */
export const line = (texts: TemplateStringsArray, ...words: (string | number)[]): string =>
  texts.reduce((written, text, i) => written + word(words[i - 1] ?? '') + text);

/** Returns the reason if `write` threw WORD_REFUSED, otherwise undefined. */
export function refusal(write: () => void): string | undefined {
  try {
    write();
  } catch (error) {
    if (hasCode(error, 'WORD_REFUSED')) return messageOf(error);
    throw error;
  }
  return undefined;
}
