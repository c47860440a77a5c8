/**
 * Undoes a failed move of a task to another node. A task moves because its node is drained, or because it has a request
 * to move (`relocation`). With stop-first, or when a volume moves too, the old task stops before its replacement runs.
 * If the replacement then cannot run, the slot gets a task on the old node again, even if that node is drained. That
 * task has the reason in `move_failure`.
 *
 * `plan` collects the writes of one transaction. Pure.
 */
import { describeTaskFailure, CRASH_LOOP_MIN } from '../../../model/health/tasks.js';
import { getDrainDeadline } from '../../../model/node/drain.js';
import { getTaskReason } from '../../../model/reasons.js';
import { isPortOverdue } from '../../../model/task/readiness.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import type { Service, Task } from '../../../proto/types.js';
import { fitsOnNode } from '../../rules/placement/node-fit.js';
import { VolumePlacement } from '../../rules/placement/volume-placement.js';
import type { ReconcilePlan, TaskSlot } from '../../rules/tasks/plan.js';
import { isInPod } from '../../rules/tasks/pods.js';
import { hasCrashed, shouldRestart } from '../../rules/tasks/restart.js';
import {
  exitedOnItsOwn,
  wasStoppedWithService,
  isTaskOutdated,
  isUnschedulable,
  createTask,
} from '../../rules/tasks/task.js';
import { findSlotDataNode } from '../../rules/volumes/data-node.js';
import { movesWithVolume } from '../../rules/volumes/slot-volumes.js';
import type { StoreView } from '../../store/types.js';
import { computeExtraStartTime } from './extra-start-time.js';
import { chooseQuickChecks } from './quick-checks.js';

/**
 * Moves the slot's task back if its move has failed. Returns whether it changed the slot. Setting
 * `plan.watchesOwnTasks` asks for another reconciliation when the service's tasks change. After a drain's deadline, no
 * task may return to the node.
 */
export function moveBack(plan: ReconcilePlan, service: Service, { place, tasks }: TaskSlot): boolean {
  const { view, now } = plan;
  const [replacement, another] = tasks.filter(isDesiredToRun);
  if (!replacement || another) return false;
  if (replacement.move_failure !== '') return abandonBlockedReturn(plan, replacement);
  const movedTask = findMoveOrigin(tasks, service, view);
  const node = movedTask && view.nodes.get(movedTask.node_id);
  if (!node || getDrainDeadline(node) <= now) return false;
  if (replacement.running_since === '') plan.watchesOwnTasks = true;
  const move_failure = findMoveFailure(plan, movedTask, replacement, tasks);
  if (move_failure === undefined) return false;
  /**
   * `ran_well` says that this version has worked in the slot. Quick checks are health checks ahead of their interval;
   * the argument `false` says that no old task has to stop first.
   */
  const task = createTask(
    plan,
    service,
    { ...place, node_id: node.id },
    {
      desired_state: 'ready',
      ran_well: true,
      quick_checks: chooseQuickChecks(plan, service, false),
      extra_start_time: computeExtraStartTime(plan, tasks, service),
      data_node_id: findSlotDataNode(tasks, service, view),
      move_failure,
    },
  );
  if (!fitsOnNode(view, task, node.id, movedTask) || !new VolumePlacement(view, task).allows(node.id)) return false;
  plan.setDesiredState(replacement, 'shutdown');
  plan.createTask(task);
  return true;
}

/** Returns the slot's last working task, if it was stopped in order to move it off its node. */
export function findMoveOrigin(tasks: readonly Task[], service: Service, view: StoreView): Task | undefined {
  // The search also stops at a task that was itself moved back, even if it never ran, so that a failed move back is not
  // repeated.
  const last = tasks.findLast(
    (task) => !isDesiredToRun(task) && (task.move_failure !== '' || (task.running_since !== '' && !hasCrashed(task))),
  );
  if (!service.spec.mode.replicated || last?.desired_state !== 'shutdown' || last.running_since === '')
    return undefined;
  const node = view.nodes.get(last.node_id);
  if (!node || (node.spec.availability !== 'drain' && !last.relocation)) return undefined;
  const isFromThisMove = last.version.index > (node.spec_version?.index ?? 0);
  const hasLeft = isFromThisMove && !exitedOnItsOwn(last) && !wasStoppedWithService(last);
  return hasLeft && !isTaskOutdated(last, service, view) && !isInPod(service, view) ? last : undefined;
}

/**
 * Returns why the move has failed, if it has: the replacement takes too long to open its port, keeps crashing, or finds
 * no node. A single crash does not count, since a database that the task needs may be moving too. A replacement that
 * finds no node counts only if an earlier one had a node, or if the old task was stopped for a volume's move
 * (`volume_held`) or to free its resources (`stopped_first`).
 */
function findMoveFailure(
  { view, now }: ReconcilePlan,
  movedTask: Task,
  replacement: Task,
  tasks: readonly Task[],
): string | undefined {
  if (movesWithVolume(movedTask, view)) return undefined;
  if (isPortOverdue(replacement)) return describeTaskFailure(replacement);
  if (exitedOnItsOwn(replacement) && hasCrashed(replacement))
    return replacement.crashes + 1 >= CRASH_LOOP_MIN || !shouldRestart(replacement, tasks, now)
      ? describeTaskFailure(replacement)
      : undefined;
  if (!isPendingUnschedulable(replacement)) return undefined;
  const wasPlaced = tasks.some(({ replaces, node_id }) => replaces === movedTask.id && node_id !== '');
  const reason = getTaskReason(movedTask.status);
  return wasPlaced || reason === 'volume_held' || reason === 'stopped_first' ? replacement.status.err : undefined;
}

/**
 * Stops a task that was moved back but has not run yet, if the old node has no room for it after all, or the drain's
 * deadline has passed. The slot can then use any node. Returns whether it stopped the task.
 */
function abandonBlockedReturn(plan: ReconcilePlan, task: Task): boolean {
  const node = plan.view.nodes.get(task.node_id);
  if (!node || task.running_since !== '') return false;
  const deadline = getDrainDeadline(node);
  if (isPendingUnschedulable(task) || deadline <= plan.now) {
    plan.setDesiredState(task, 'shutdown');
    return true;
  }
  plan.watchesOwnTasks = true;
  if (deadline !== Infinity) plan.scheduleWakeup(deadline);
  return false;
}

const isPendingUnschedulable = (task: Task): boolean => task.status.state === 'pending' && isUnschedulable(task);
