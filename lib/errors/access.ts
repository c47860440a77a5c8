/** Errors of role-based access control for users. */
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
  UNCONFINED: defineError('the role deploy does not allow {what}: {why}. {remedy}', 'PERMISSION_DENIED'),
};
