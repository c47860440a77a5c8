/** What clients that know nothing about stranded tasks, such as Docker's, are told about them. */
import type { Node, Task } from '../../proto/types.js';
import { isRunningAndReady } from './readiness.js';

/** Whether the task waits for its node, so that `running` is only its last known state. */
export const isStrandedWhileRunning = ({ desired_state, status }: Task): boolean =>
  desired_state === 'running' && status.state === 'running' && status.unheard;

/** Returns the ids of the nodes that were marked down, although their hosts have kept answering. */
export const listReachableHosts = (nodes: readonly Node[]): string[] =>
  nodes.filter(({ status }) => status.host_reachable).map(({ id }) => id);

/**
 * Returns the ids of the stranded tasks that should keep their requests, as they do in the swarm's own load balancers.
 * Their host answers, so they probably run. But nobody reports their health, so any other task of the service is
 * preferred. `tasks` are all that are desired to run.
 */
export function findFallbackTasks(tasks: readonly Task[], reachableHosts: readonly string[]): Set<string> {
  const ready = tasks.filter(isRunningAndReady);
  const served = new Set(ready.filter(({ status }) => !status.unheard).map(({ service_id }) => service_id));
  const kept = ready.filter(({ node_id, service_id }) => reachableHosts.includes(node_id) && !served.has(service_id));
  return new Set(kept.map(({ id }) => id));
}
