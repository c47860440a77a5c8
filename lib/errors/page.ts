import { row } from './row.js';

/** Errors of the page. */
export const page = {
  PAGE_REQUEST_INVALID: row('invalid {field}: {why}', 'INVALID_ARGUMENT'),
  PAGE_ROLE_REFUSED: row(
    'this needs the role {needed}, and you are signed in with the role {role}',
    'PERMISSION_DENIED',
  ),
  PAGE_HOST_REFUSED: row('the page is not served under the name "{name}"', 'PERMISSION_DENIED'),
  PAGE_ORIGIN_REFUSED: row('a page of {origin} may not use this one', 'PERMISSION_DENIED'),
  PAGE_PLAN_CHANGED: row('the cluster has changed since the plan was made, so nothing was done', 'ABORTED'),
  NO_SHELL: row(
    'no shell starts in {task}: its image needs "sh" for a terminal. "swarm exec" runs the programs that it has ({detail})',
    'FAILED_PRECONDITION',
  ),
  PAGE_FILES_UNREAD: row('the files cannot be read: {why}', 'INVALID_ARGUMENT'),
  PAGE_STACK_TOO_LARGE: row(
    'the page cannot deploy this stack, since {why}. "swarm stack deploy" has no such limit',
    'RESOURCE_EXHAUSTED',
  ),
  SIGN_IN_REFUSED: row('{why}', 'UNAUTHENTICATED', false, 401),
};
