/** What the orchestrator checks before it asks a task to move to other tasks. relocate.ts carries the move out. Pure. */
import { parseTime, type Millis } from '../../../lib/clock.js';
import { classifyStorage } from '../../../model/directories/storage.js';
import { listHostBinds, mustFollowData } from '../../../model/host-paths/binds.js';
import { isAwayForReboot } from '../../../model/node/reboot.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import type { Mount, Service, Task } from '../../../proto/types.js';
import { runsKnownServer } from '../../rules/placement/directory-requirement.js';
import { fitsOnNode } from '../../rules/placement/node-fit.js';
import { VolumePlacement } from '../../rules/placement/volume-placement.js';
import type { ReconcilePlan } from '../../rules/tasks/plan.js';
import { isInPod } from '../../rules/tasks/pods.js';
import { exitedOnItsOwn, isRunningReplica, isTaskOutdated } from '../../rules/tasks/task.js';
import { computeWaitEnd } from '../../rules/tasks/wait.js';
import { listVolumeNeeds } from '../../rules/volumes/needs.js';
import type { StoreView } from '../../store/types.js';

/** No event reports that other services have freed resources. This also spaces out the requests that get cancelled. */
export const MOVE_RETRY_MS: Millis = 10_000;

export interface MovableSlot {
  service: Service;
  tasks: readonly Task[];
  /** The task that would move. */
  current: Task | undefined;
  /** The task that would replace it, which is never stored. */
  next: Task;
}

/** Whether the task has changed too recently for a request. If so, schedules a reconciliation. */
export function waitsToSettle(plan: ReconcilePlan, task: Task): boolean {
  const settledAt = computeWaitEnd(parseTime(task.updated_at), MOVE_RETRY_MS, plan.now);
  if (settledAt > plan.now) plan.scheduleWakeup(settledAt);
  return settledAt > plan.now;
}

export function canMove({ service, tasks, current, next }: MovableSlot, nodeId: string, view: StoreView): boolean {
  if (!current || !isRunningReplica(current, service) || isInPod(service, view)) return false;
  const isBeingReplaced =
    current.relocation !== null || tasks.filter(isDesiredToRun).length > 1 || isTaskOutdated(current, service, view);
  const hasFailedToMove =
    current.move_failure !== '' || tasks.some((task) => task.replaces === current.id && exitedOnItsOwn(task));
  if (isBeingReplaced || hasFailedToMove || mayLeaveDataBehind(current, service, view)) return false;
  // The scheduler would reject the successor there, which cancels the request.
  const node = view.nodes.get(nodeId);
  if (!node || isAwayForReboot(node)) return false;
  return fitsOnNode(view, next, nodeId) && new VolumePlacement(view, next).allows(nodeId);
}

function mayLeaveDataBehind(task: Task, service: Service, view: StoreView): boolean {
  const { spec } = service;
  const mayStayOnNode = (mount: Mount): boolean =>
    !mount.read_only && ['volume', 'driver'].includes(classifyStorage(mount).kind);
  return (
    task.spec.container_spec.mounts.some(mayStayOnNode) ||
    listVolumeNeeds(task, service, view).some(({ hasPeers }) => hasPeers) ||
    listHostBinds(task).some((bind) => bind.writes && mustFollowData(spec, bind, task)) ||
    runsKnownServer(task, view)
  );
}
