/**
 * Errors of role-based access control. A user has a client certificate with one of the roles `view`, `deploy` and
 * `admin`.
 */
import { defineError } from './row.js';

export const accessErrors = {
  CREDENTIALS_INVALID: defineError(
    'cannot read the credentials in {source}: {why}. "swarm access add" prints new ones',
    'INVALID_ARGUMENT',
  ),
  ACCESS_ENDED: defineError(
    'the certificate of {name} {why}. Ask an administrator to create a new one with "swarm access add"',
    'UNAUTHENTICATED',
  ),
  ACCESS_REFUSED: defineError('{what} needs the role {needed}, and {name} has the role {role}', 'PERMISSION_DENIED'),
  STACK_REFUSED: defineError('{name} may change only {stacks}, and not {what}', 'PERMISSION_DENIED'),
  /** A user with the role `deploy` asked for something that would give access beyond that user's stacks. */
  UNCONFINED: defineError('the role deploy does not allow {what}: {why}. {remedy}', 'PERMISSION_DENIED'),
  SHARE_REFUSED: defineError('cannot share {share} with the stack {stack}: {why}', 'FAILED_PRECONDITION'),
  SHARE_NOT_FOUND: defineError(
    'the stack {stack} has no share {share}. "swarm stack share {stack}" lists its shares',
    'NOT_FOUND',
  ),
  SHARE_IN_USE: defineError(
    'the stack {stack} still needs that: {uses}. First deploy the stack without it, or remove such a service',
    'FAILED_PRECONDITION',
  ),
  /** The path is in a folder that is shared with a stack, or the task is confined. */
  SHARED_PATH_UNUSABLE: defineError('cannot mount {path}: {why}', 'FAILED_PRECONDITION'),
};
