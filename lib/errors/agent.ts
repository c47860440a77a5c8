import { defineError } from './row.js';

/** Errors of the agent. "The proxy" is the HTTP reverse proxy (HAProxy) that the agent runs on its node. */
export const agentErrors = {
  OUT_OF_SEQUENCE: defineError('task updates from the managers arrived out of order: {got} after {last}', 'ABORTED', {
    retryable: true,
  }),
  DEPENDENCY_MISSING: defineError('this node did not get {what} from the managers', 'FAILED_PRECONDITION'),
  SECRETS_UNAVAILABLE: defineError(
    'this node cannot keep secrets and configs in memory: {detail}',
    'FAILED_PRECONDITION',
  ),
  PROXY_GONE: defineError('the proxy is not running: {detail}', 'UNAVAILABLE', { retryable: true }),
  PROXY_SILENT: defineError('the proxy does not answer: {detail}', 'UNAVAILABLE', { retryable: true }),
  PROXY_REFUSED: defineError('the proxy rejected a change, and keeps its previous configuration: {detail}', 'INTERNAL'),
  PROXY_FAILED: defineError('the proxy does not start with the image {image}: {detail}', 'FAILED_PRECONDITION'),
  PROXY_PORT_TAKEN: defineError(
    'the proxy needs port {port}, but {program} listens there. Stop it, or give this node the label swarm-ts.proxy=false',
    'FAILED_PRECONDITION',
  ),
};
