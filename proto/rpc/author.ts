/**
 * The author of a change, as the revision history and the audit log show it. A caller claims an author in a header of
 * its calls. That claim is not verified; only the name of an authenticated user is.
 */
import { truncateToBytes } from '../../lib/truncate.js';
import { limits } from '../../lib/limits.js';
import type { Caller } from './caller.js';

export const AUTHOR_KEY = 'swarm-author';

/** Returns any text as one short line, without characters that control a terminal or the text direction. */
export const sanitizeAuthor = (text: string): string =>
  truncateToBytes(text.replace(/[\p{Cc}\p{Cs}\p{Bidi_Control}\s]+/gu, ' ').trim(), limits.author_bytes_max);

/** Encodes as base64url, since a header holds only ASCII. */
export const encodeAuthorHeader = (author: string): string => Buffer.from(sanitizeAuthor(author)).toString('base64url');

/** Returns "" for a caller that names nobody. */
export function readAuthorHeader(metadata: { get(key: string): unknown[] }): string {
  const [header] = metadata.get(AUTHOR_KEY);
  return typeof header === 'string' ? sanitizeAuthor(Buffer.from(header, 'base64url').toString()) : '';
}

/**
 * Returns the author to record. An authenticated user's name (`holder`) comes first, so that no claim can impersonate
 * that name or push it past the length limit.
 */
export function resolveAuthor(caller: Caller, claimedAuthor: string): string {
  if (caller.kind !== 'user') return claimedAuthor;
  const { name } = caller.holder;
  return claimedAuthor === '' || claimedAuthor === name ? name : sanitizeAuthor(`${name} (${claimedAuthor})`);
}
