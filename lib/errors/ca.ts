import { row } from './row.js';

/** Errors about tokens, certificates and roles. */
export const caErrors = {
  TOKEN_INVALID: row('A valid join token is necessary to join this cluster', 'PERMISSION_DENIED'),
  TOKEN_FORMAT: row(
    'invalid join token of {length} characters: expected SWMTKN-1-<digest>-<secret>, 85 characters in all',
    'INVALID_ARGUMENT',
  ),
  CA_MISMATCH: row(
    'remote CA does not match fingerprint. Expected: {expected}, got: {got}. The token is from another swarm, or from before a rotation: run "swarm join-token worker" (or "manager") on a manager to get a valid one',
    'UNAUTHENTICATED',
  ),
  ROOT_INVALID: row('this certificate cannot be the root of a swarm: {detail}', 'INVALID_ARGUMENT'),
  EXTERNAL_CA: row('the external CA at {url} did not issue a certificate: {detail}', 'UNAVAILABLE', true),
  ROTATION_TOO_EARLY: row(
    'cannot rotate the root CA: these managers run a swarmd that is too old, or have not reported yet: {managers}. Upgrade and start swarmd there, or remove the nodes',
    'FAILED_PRECONDITION',
  ),
  CSR_INVALID: row('invalid certificate request: {detail}', 'INVALID_ARGUMENT'),
  CERTIFICATE_MISSING: row(
    '{method} requires a client certificate of this cluster: use "swarm access add" for users, or "swarm join" for nodes',
    'UNAUTHENTICATED',
  ),
  CERTIFICATE_REFUSED: row('the certificate was refused: {detail}', 'UNAUTHENTICATED'),
  CLOCK_WRONG: row(
    '{detail}. Correct the wrong clock, for example with "timedatectl set-ntp true"',
    'FAILED_PRECONDITION',
  ),
  CERTIFICATE_EXPIRED: row(
    "this node's certificate expired at {at}. Check the clock. If it is right, leave the swarm and join again.",
    'FAILED_PRECONDITION',
  ),
  ROLE_REFUSED: row('{method} is for {needed_role} nodes, and node {id} is a {role}', 'PERMISSION_DENIED'),
  NODE_REMOVED: row(
    'node {id} was removed from the cluster: run "swarm leave" on it before it joins again',
    'PERMISSION_DENIED',
  ),
};
