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
};
