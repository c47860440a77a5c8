import { defineError } from './row.js';

/** Errors about tokens, certificates and roles. */
export const caErrors = {
  TOKEN_INVALID: defineError('A valid join token is necessary to join this cluster', 'PERMISSION_DENIED'),
  TOKEN_FORMAT: defineError(
    'invalid join token of {length} characters: expected SWMTKN-1-<digest>-<secret>, 85 characters in all',
    'INVALID_ARGUMENT',
  ),
  CA_MISMATCH: defineError(
    'remote CA does not match fingerprint. Expected: {expected}, got: {got}. The token is from another swarm, or from before a rotation: run "swarm join-token worker" (or "manager") on a manager to get a valid one',
    'UNAUTHENTICATED',
  ),
  ROOT_INVALID: defineError('this certificate cannot be the root of a swarm: {detail}', 'INVALID_ARGUMENT'),
  EXTERNAL_CA: defineError('the external CA at {url} did not issue a certificate: {detail}', 'UNAVAILABLE', {
    retryable: true,
  }),
  CSR_INVALID: defineError('invalid certificate request: {detail}', 'INVALID_ARGUMENT'),
  CERTIFICATE_MISSING: defineError(
    '{method} requires a client certificate of this cluster: use "swarm access add" for users, or "swarm join" for nodes',
    'UNAUTHENTICATED',
  ),
  CERTIFICATE_REFUSED: defineError('the certificate was refused: {detail}', 'UNAUTHENTICATED'),
  CLOCK_WRONG: defineError(
    '{detail}. Correct the wrong clock, for example with "timedatectl set-ntp true"',
    'FAILED_PRECONDITION',
  ),
  CERTIFICATE_EXPIRED: defineError(
    "this node's certificate expired at {at}. Check the clock. If it is right, leave the swarm and join again.",
    'FAILED_PRECONDITION',
  ),
  ROLE_REFUSED: defineError('{method} is for {needed_role} nodes, and node {id} is a {role}', 'PERMISSION_DENIED'),
  NODE_REMOVED: defineError(
    'node {id} was removed from the cluster: run "swarm leave" on it before it joins again',
    'PERMISSION_DENIED',
  ),
};
