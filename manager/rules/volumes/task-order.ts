/**
 * Decides whether a task's replacement starts before the task stops (Docker's update order `start-first`), or after it
 * (`stop-first`). Gathers from the cluster store what model/disruption/order.ts needs for that. Pure.
 */
import { hasDatabase } from '../../../model/directories/shared-writers.js';
import { toWorkload } from '../../../model/directories/sharing.js';
import {
  decideTaskOrder,
  type DisruptionReason,
  type TaskOrderContext,
  type ReplacingAction,
} from '../../../model/disruption/order.js';
import { leadsToTasks } from '../../../model/route/ports.js';
import { hasHealthOrReadyCheck } from '../../../model/service/monitor.js';
import { isRollingBack } from '../../../model/service/update-state.js';
import { isRunningButNotReady } from '../../../model/task/readiness.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import { isUnwrittenProjectVolume, listDefaultCopies } from '../../../model/volume/binding.js';
import type { Service, Task } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { isInPod } from '../tasks/pods.js';
import { mayHaveContainer } from '../tasks/task.js';
import { findWriteConflict } from './slot-volumes.js';

/**
 * Returns the input of `decideTaskOrder`. `old` is the task that is replaced, and `service` has the specification of
 * its replacement. `exclusion` is a reason why the two tasks cannot run at once.
 */
export function gatherOrderInput(
  old: Task,
  service: Service,
  view: StoreView,
  action: ReplacingAction,
): TaskOrderContext {
  const isUnready = action === 'move' && isRunningButNotReady(old);
  const copied = action === 'move' ? listDefaultCopies(service) : [];
  return {
    exclusion: findStopFirstReason(old, service, view) ?? (isUnready ? { code: 'not_ready' } : undefined),
    allowsOverlap: (source) => copied.includes(source) || isUnwrittenProjectVolume(old, service.spec, source, view),
  };
}

/**
 * Returns why `old` must terminate before the next task of its slot starts, whatever order the service asks for: it
 * shares a network namespace with other services (a pod), both tasks would write to the same data, or it is a database
 * server without a check.
 */
export function findStopFirstReason(old: Task, service: Service, view: StoreView): DisruptionReason | undefined {
  if (isInPod(service, view)) return { code: 'pod' };
  const conflict = findWriteConflict(old, service, view);
  return conflict ?? (isUncheckedServer(old, service, view) ? { code: 'unchecked_server' } : undefined);
}

/**
 * Such a server is `running` long before it accepts connections, so start-first would fail its clients without notice.
 * A stop is announced, and routes hold their requests until the successor listens.
 */
function isUncheckedServer(old: Task, service: Service, view: StoreView): boolean {
  if (old.spec.container_spec.mounts.length === 0) return false;
  const { spec } = service;
  if (hasHealthOrReadyCheck(spec.task_template) || spec.routes.some(leadsToTasks)) return false;
  const workload = toWorkload(old, service);
  const node = view.nodes.get(old.node_id);
  return workload.mounts.some((mount) => mount.mayConflict && hasDatabase(workload, mount, node ? [node] : [], view));
}

export const movesStartFirst = (old: Task, service: Service, view: StoreView): boolean =>
  decideTaskOrder(service.spec, 'move', gatherOrderInput(old, service, view, 'move')).isStartFirst;

/** Whether the replacement of `old` in an update or a rollback briefly runs beside it. */
export function updatesStartFirst(old: Task, service: Service, view: StoreView): boolean {
  const action = isRollingBack(service) ? 'rollback' : 'update';
  return decideTaskOrder(service.spec, action, gatherOrderInput(old, service, view, action)).isStartFirst;
}

/** Whether the slot has live tasks, and their replacement would briefly run beside all of them. */
export function startsBesideOld(tasks: readonly Task[], service: Service, view: StoreView): boolean {
  const old = tasks.filter((task) => isDesiredToRun(task) && mayHaveContainer(task, view));
  return old.length > 0 && old.every((task) => updatesStartFirst(task, service, view));
}
