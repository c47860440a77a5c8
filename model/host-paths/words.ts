import { shellQuote } from '../../lib/shell-quote.js';

interface Target {
  /** The name of the new node, if it is known. */
  to?: string | undefined;
  /** The service's data is on a node that its constraints allow. */
  needsConstraint?: boolean;
}

/** Returns how to take a folder to another node. A service that is not stopped could start on half of the copy. */
export function copySteps(serviceName: string, path: string, { to = 'NODE', needsConstraint = false }: Target): string {
  const service = shellQuote(serviceName);
  const constraint = needsConstraint ? `add the constraint node.hostname==${to}, ` : '';
  return `run "swarm service stop ${service}", copy ${path} to ${to}, ${constraint}and run "swarm service start ${service}"`;
}
