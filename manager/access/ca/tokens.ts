import { createHash, timingSafeEqual } from 'node:crypto';
import { generateTokenSecret } from '../../../lib/id.js';
import type { Random } from '../../../lib/random.js';
import { formatJoinToken, parseJoinToken } from '../../../proto/join-token.js';
import type { Cluster, NodeRole } from '../../../proto/types.js';

/**
 * Creates a new join token. `digest` is the digest of the cluster's root CA certificate. The replaced token is no
 * longer valid, but nodes that joined with it stay.
 */
export function rotateJoinToken(digest: string, random: Random): string {
  return formatJoinToken({ digest, secret: generateTokenSecret(random) });
}

/**
 * Returns the role that a join token grants, or undefined if it is not a current token of the cluster. Throws
 * TOKEN_FORMAT.
 */
export function findTokenRole(token: string, { root_ca }: Cluster): NodeRole | undefined {
  parseJoinToken(token);
  // Always compares both, in constant time, so that the time of a refusal reveals nothing about the tokens.
  const isManagerToken = equalsInConstantTime(token, root_ca.manager_join_token);
  const isWorkerToken = equalsInConstantTime(token, root_ca.worker_join_token);
  return isManagerToken ? 'manager' : isWorkerToken ? 'worker' : undefined;
}

function equalsInConstantTime(a: string, b: string): boolean {
  const sha256 = (text: string): Buffer => createHash('sha256').update(text).digest();
  return timingSafeEqual(sha256(a), sha256(b));
}
