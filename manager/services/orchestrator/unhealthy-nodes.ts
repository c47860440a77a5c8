/**
 * Decides which tasks are rescheduled away from a node that cannot start containers. Such a node cannot cancel a start
 * either: when its runtime recovers, the container runs until the agent has stopped it, possibly beside its
 * replacement. So only tasks that share no data with their replacement are rescheduled. They are stopped like the tasks
 * of a node that is down, which uses no restart attempt and fails no update.
 */
import type { Millis } from '../../../lib/clock.js';
import { hasRuntimeFault } from '../../../model/node/faults.js';
import type { TaskError } from '../../../model/reasons.js';
import { isAfter, isAtLeast } from '../../../model/task/state.js';
import type { Mount, Service, Task } from '../../../proto/types.js';
import { fitsOnNode } from '../../rules/placement/node-fit.js';
import { VolumePlacement } from '../../rules/placement/volume-placement.js';
import type { ReconcilePlan } from '../../rules/tasks/plan.js';
import { isInPod } from '../../rules/tasks/pods.js';
import type { StoreView } from '../../store/types.js';

export const NODE_UNHEALTHY: TaskError = { err: 'its node cannot start containers', reason_code: 'node_unhealthy' };
/**
 * How often to look again for a node with room. This is polled, because no event says that another node has free
 * resources again.
 */
const RETRY_PERIOD: Millis = 10_000;

/** Whether the task has not run yet, its node cannot start it, and a successor need not wait for it to terminate. */
export function isStuckStarting(task: Task, service: Service, view: StoreView): boolean {
  const { state } = task.status;
  if (!isAtLeast(state, 'assigned') || isAfter(state, 'starting')) return false;
  const node = view.nodes.get(task.node_id);
  if (node?.status.state !== 'ready' || !hasRuntimeFault(node)) return false;
  /** Tasks of global services (slot 0), and tasks that share a network namespace with another service (a pod). */
  const isBoundToNode = task.slot === 0 || task.spec.network_owner !== '' || isInPod(service, view);
  return !isBoundToNode && !task.spec.container_spec.mounts.some(writesSharedData);
}

/**
 * Returns the stuck tasks that fit on another node. The other stuck tasks stay where they are, and `plan`, the
 * orchestrator's current pass over the service, is told to check them again later. `desired` are the tasks that should
 * run.
 */
export function findTasksToReschedule(plan: ReconcilePlan, service: Service, desired: readonly Task[]): Task[] {
  const { view, now } = plan;
  const stuck = desired.filter((task) => isStuckStarting(task, service, view));
  const movable = stuck.filter((task) => fitsElsewhere(task, view));
  if (movable.length < stuck.length) plan.scheduleWakeup(now + RETRY_PERIOD);
  return movable;
}

/** Whether some node can run the task, and its local volumes allow it to run there. */
function fitsElsewhere(task: Task, view: StoreView): boolean {
  const volumePlacement = new VolumePlacement(view, task);
  return [...view.nodes.values()].some(({ id }) => volumePlacement.allows(id) && fitsOnNode(view, task, id));
}

/**
 * Whether the mount is writable and other containers could use it too. A tmpfs and an anonymous volume have no source,
 * and belong to one container.
 */
const writesSharedData = ({ source, read_only }: Mount): boolean => source !== '' && !read_only;
