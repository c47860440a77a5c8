/** Reads the text of data that the managers hold. Pure. */
import { decodeText, type TextOrError } from '../lib/decode-text.js';

/**
 * Stored files of stacks, and secrets, may be in UTF-16. They cannot be converted: a secret never changes, and a stack's
 * file is a copy of the user's. The first two bytes tell the byte order, as in YAML 1.2, section 5.2.
 */
export function decodeStoredText(data: Uint8Array): TextOrError {
  const [first, second] = data;
  if (first === 0xfe || first === 0) return decodeText(data, 'utf-16be');
  return decodeText(data, first === 0xff || second === 0 ? 'utf-16le' : 'utf-8');
}
