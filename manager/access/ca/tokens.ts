import { createHash, timingSafeEqual } from 'node:crypto';
import { newTokenSecret } from '../../../lib/id.js';
import type { Random } from '../../../lib/random.js';
import { formatJoinToken, parseJoinToken } from '../../../proto/join-token.js';
import type { Cluster, NodeRole } from '../../../proto/types.js';

/**
 * Creates a new join token for the root with this digest. The replaced token is no longer valid, but nodes that joined
 * with it stay.
 */
export function rotateJoinToken(digest: string, random: Random): string {
  return formatJoinToken({ digest, secret: newTokenSecret(random) });
}

/**
 * Returns the role that a join token grants, or undefined if it is not a current token of the cluster. Throws
 * TOKEN_FORMAT.
 */
export function roleOfToken(token: string, { root_ca }: Cluster): NodeRole | undefined {
  parseJoinToken(token);
  // Always compares both, in constant time, so that the time of a refusal reveals nothing about the tokens.
  const manager = sameText(token, root_ca.manager_join_token);
  const worker = sameText(token, root_ca.worker_join_token);
  return manager ? 'manager' : worker ? 'worker' : undefined;
}

function sameText(a: string, b: string): boolean {
  const digest = (text: string): Buffer => createHash('sha256').update(text).digest();
  return timingSafeEqual(digest(a), digest(b));
}
