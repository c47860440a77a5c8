/** Join tokens: "SWMTKN-1-<digest of the root certificate>-<secret>", exactly as in Docker (swarmkit, ca/config.go). */
import { createHash } from 'node:crypto';
import { swarmError } from '../lib/errors.js';

export interface JoinToken {
  /** Digest that the root certificate of the cluster must have. */
  digest: string;
  secret: string;
}

const DIGEST_LENGTH = 50; // base-36 digits needed for 256 bits
const TOKEN_PATTERN = /^SWMTKN-1-([0-9a-z]{50})-([0-9a-z]{25})$/;

/** Throws TOKEN_FORMAT. */
export function parseJoinToken(token: string): JoinToken {
  const [, digest, secret] = TOKEN_PATTERN.exec(token) ?? [];
  // The error does not contain the token: it goes to terminals and logs, and a mistyped token is nearly a valid one.
  if (digest === undefined || secret === undefined) throw swarmError('TOKEN_FORMAT', { length: token.length });
  return { digest, secret };
}

export function formatJoinToken({ digest, secret }: JoinToken): string {
  return `SWMTKN-1-${digest}-${secret}`;
}

/** Returns the SHA-256 of the root certificate's PEM text in base 36. */
export function computeRootDigest(rootPem: string): string {
  const hash = createHash('sha256').update(rootPem).digest('hex');
  return BigInt(`0x${hash}`).toString(36).padStart(DIGEST_LENGTH, '0');
}
