import { row } from './row.js';

/** Errors of the agent. */
export const agentErrors = {
  OUT_OF_SEQUENCE: row('task updates from the managers arrived out of order: {got} after {last}', 'ABORTED', true),
  DEPENDENCY_MISSING: row('this node did not get {what} from the managers', 'FAILED_PRECONDITION'),
  SECRETS_UNAVAILABLE: row('this node cannot keep secrets and configs in memory: {detail}', 'FAILED_PRECONDITION'),
  PROXY_GONE: row('the proxy is not running: {detail}', 'UNAVAILABLE', true),
  PROXY_SILENT: row('the proxy does not answer: {detail}', 'UNAVAILABLE', true),
  PROXY_REFUSED: row('the proxy rejected a change, and keeps its previous configuration: {detail}', 'INTERNAL'),
  PROXY_FAILED: row('the proxy does not start with the image {image}: {detail}', 'FAILED_PRECONDITION'),
  PROXY_PORT_TAKEN: row(
    'the proxy needs port {port}, but {program} listens there. Stop it, or give this node the label swarm-ts.proxy=false',
    'FAILED_PRECONDITION',
  ),
};
