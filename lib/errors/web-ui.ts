import { defineError } from './row.js';

/** Errors of the web UI. Their codes call it "page". */
export const webUiErrors = {
  PAGE_REQUEST_INVALID: defineError('invalid {field}: {why}', 'INVALID_ARGUMENT'),
  PAGE_ROLE_REFUSED: defineError(
    'this needs the role {needed}, and you are signed in with the role {role}',
    'PERMISSION_DENIED',
  ),
  PAGE_HOST_REFUSED: defineError('the web UI is not served under the name "{name}". {remedy}', 'PERMISSION_DENIED'),
  PAGE_ORIGIN_REFUSED: defineError('a page of {origin} may not use the web UI at {own}', 'PERMISSION_DENIED'),
  PAGE_PROXY_REFUSED: defineError(
    'the web UI is served only through its proxy, and {address} is not in --ui-proxy of swarmd',
    'PERMISSION_DENIED',
  ),
  PAGE_NEEDS_TLS: defineError('the web UI is served with TLS: begin its address with https://', 'INVALID_ARGUMENT'),
  PAGE_UNAVAILABLE: defineError('this host cannot serve the web UI now: {why}', 'UNAVAILABLE', { retryable: true }),
  PAGE_CERTIFICATE: defineError('no certificate for the web UI: {why}', 'FAILED_PRECONDITION'),
  PAGE_NOT_SERVED: defineError(
    'no manager serves the web UI over the network. {remedy} To serve it locally, run "swarm ui".',
    'FAILED_PRECONDITION',
  ),
  PAGE_PORT_REFUSED: defineError(
    'cannot serve the web UI on port {port}: {detail}. Choose another with --port, or 0 for any free one',
    'FAILED_PRECONDITION',
  ),
  PAGE_PLAN_CHANGED: defineError('the cluster has changed since the plan was made, so nothing was done', 'ABORTED'),
  NO_SHELL: defineError(
    'cannot start a shell in {task}: a terminal needs "sh" in the image. Use "swarm exec" for other programs ({detail})',
    'FAILED_PRECONDITION',
  ),
  PAGE_FILES_UNREAD: defineError('the files cannot be read: {why}', 'INVALID_ARGUMENT'),
  PAGE_STACK_TOO_LARGE: defineError(
    'the web UI cannot deploy this stack, since {why}. "swarm stack deploy" has no such limit',
    'RESOURCE_EXHAUSTED',
  ),
  CHECKOUT_NEEDED: defineError(
    'the web UI cannot deploy stack {stack}, since {why}. Run "swarm stack deploy" in its folder',
    'FAILED_PRECONDITION',
  ),
  PAGE_REMOVAL_INCOMPLETE: defineError('stack {stack} is not completely removed: {why}', 'FAILED_PRECONDITION'),
  SIGN_IN_REFUSED: defineError('{why}', 'UNAUTHENTICATED', { httpStatus: 401 }),
};
