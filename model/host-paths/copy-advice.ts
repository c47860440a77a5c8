import { shellQuote } from '../../lib/shell-quote.js';

interface CopyDestination {
  /** The name of the destination node, if known. */
  to?: string | undefined;
  /**
   * Whether a constraint must be added, because the service's constraints still allow the node that has its data now.
   */
  needsConstraint?: boolean;
}

/**
 * Returns the steps to copy a host folder to another node. The service is stopped first, since it could otherwise start
 * on a partial copy.
 */
export function formatFolderCopySteps(
  serviceName: string,
  path: string,
  { to = 'NODE', needsConstraint = false }: CopyDestination,
): string {
  const service = shellQuote(serviceName);
  const constraint = needsConstraint ? `add the constraint node.hostname==${to}, ` : '';
  return `run "swarm service stop ${service}", copy ${path} to ${to}, ${constraint}and run "swarm service start ${service}"`;
}
