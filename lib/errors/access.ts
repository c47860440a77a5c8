/** Errors of role-based access control for users. */
import { row } from './row.js';

export const accessErrors = {
  CREDENTIALS_INVALID: row(
    'cannot read the credentials in {source}: {why}. "swarm access add" prints new ones',
    'INVALID_ARGUMENT',
  ),
  ACCESS_ENDED: row(
    'the certificate of {name} {why}. Ask an administrator to create a new one with "swarm access add"',
    'UNAUTHENTICATED',
  ),
  ACCESS_REFUSED: row('{what} needs the role {needed}, and {name} has the role {role}', 'PERMISSION_DENIED'),
  STACK_REFUSED: row('{name} may change only {stacks}, and not {what}', 'PERMISSION_DENIED'),
  UNCONFINED: row('the role deploy does not allow {what}: {why}. {remedy}', 'PERMISSION_DENIED'),
};
