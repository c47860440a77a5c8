/** How a caller says who asks for a change: in a header of its calls. Only the name of a holder is verified. */
import { cut } from '../../lib/cut.js';
import { limits } from '../../lib/limits.js';
import type { Caller } from './caller.js';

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

/** The name of a holder comes first, so that no claim can pass for it or push it out. */
export function authorOf(caller: Caller, claim: string): string {
  if (caller.kind !== 'user') return claim;
  const { name } = caller.holder;
  return claim === '' || claim === name ? name : asAuthor(`${name} (${claim})`);
}
