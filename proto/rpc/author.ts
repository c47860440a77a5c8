/** How a caller says who asks for a change: in a header of its calls. It is a claim, which nothing verifies. */
import { cut } from '../../lib/cut.js';
import { limits } from '../../lib/limits.js';

export const AUTHOR_KEY = 'swarm-author';

/** Returns any text as one short line, without characters that control a terminal or the direction of writing. */
export const asAuthor = (text: string): string =>
  cut(text.replace(/[\p{Cc}\p{Cs}\p{Bidi_Control}\s]+/gu, ' ').trim(), limits.author_bytes_max);

/** A header holds only ASCII. */
export const authorHeader = (author: string): string => Buffer.from(asAuthor(author)).toString('base64url');

/** Returns "" for a caller that names nobody. */
export function authorIn(metadata: { get(key: string): unknown[] }): string {
  const [header] = metadata.get(AUTHOR_KEY);
  return typeof header === 'string' ? asAuthor(Buffer.from(header, 'base64url').toString()) : '';
}
