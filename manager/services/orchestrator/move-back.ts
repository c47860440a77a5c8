/**
 * Undoes the move of a task to another node when the old task has already stopped, as with stop-first or the move of a
 * volume. If the replacements cannot run, the slot gets a task on the old node again, even if that node is drained.
 * That task has `move_failure` set. Pure.
 */
import { failureOf, LOOP_MIN } from '../../../model/health/tasks.js';
import { drainDeadline } from '../../../model/node/drain.js';
import { taskReason } from '../../../model/reasons.js';
import { isPortOverdue } from '../../../model/task/readiness.js';
import { isWanted } from '../../../model/task/state.js';
import type { Service, Task } from '../../../proto/types.js';
import { fitsOn } from '../../rules/placement/place.js';
import { VolumeTerms } from '../../rules/placement/volume-terms.js';
import type { Plan, Slot } from '../../rules/tasks/plan.js';
import { isInPod } from '../../rules/tasks/pods.js';
import { hasCrashed, shouldRestart } from '../../rules/tasks/restart.js';
import { endedByItself, endedWithService, isDirty, isRefused, newTask } from '../../rules/tasks/task.js';
import { dataNodeOf } from '../../rules/volumes/data-node.js';
import { movesWithVolume } from '../../rules/volumes/slot-volumes.js';
import type { StoreView } from '../../store/types.js';
import { extraStartTime } from './extra-start-time.js';
import { quickChecksOf } from './quick-checks.js';

/** Returns whether it changed the slot. */
export function moveBack(plan: Plan, service: Service, { place, tasks }: Slot): boolean {
  const { view, now } = plan;
  const [next, another] = tasks.filter(isWanted);
  if (!next || another) return false;
  if (next.move_failure !== '') return endReturn(plan, next);
  const origin = originOf(tasks, service, view);
  const node = origin && view.nodes.get(origin.node_id);
  if (!node || drainDeadline(node) <= now) return false;
  if (next.running_since === '') plan.isAttentive = true;
  const move_failure = failureOfMove(plan, origin, next, tasks);
  if (move_failure === undefined) return false;
  const task = newTask(
    plan,
    service,
    { ...place, node_id: node.id },
    {
      desired_state: 'ready',
      ran_well: true,
      quick_checks: quickChecksOf(plan, service, false),
      extra_start_time: extraStartTime(plan, tasks, service),
      data_node_id: dataNodeOf(tasks, service, view),
      move_failure,
    },
  );
  if (!fitsOn(view, task, node.id, origin) || !new VolumeTerms(view, task).allows(node.id)) return false;
  plan.desire(next, 'shutdown');
  plan.create(task);
  return true;
}

/** Returns the slot's last working task, if it was stopped in order to move it off its node. */
export function originOf(tasks: readonly Task[], service: Service, view: StoreView): Task | undefined {
  // A task that was moved back hides the task before it, so that a failed move back is not repeated.
  const last = tasks.findLast(
    (task) => !isWanted(task) && (task.move_failure !== '' || (task.running_since !== '' && !hasCrashed(task))),
  );
  if (!service.spec.mode.replicated || last?.desired_state !== 'shutdown' || last.running_since === '')
    return undefined;
  const node = view.nodes.get(last.node_id);
  if (!node || (node.spec.availability !== 'drain' && !last.relocation)) return undefined;
  const isOfThisMove = last.version.index > (node.spec_version?.index ?? 0);
  const hasLeft = isOfThisMove && !endedByItself(last) && !endedWithService(last);
  return hasLeft && !isDirty(last, service, view) && !isInPod(service, view) ? last : undefined;
}

/**
 * Returns why the move has failed, if it has. A single crash does not count, since a database that the task needs may
 * be moving too.
 */
function failureOfMove({ view, now }: Plan, origin: Task, next: Task, tasks: readonly Task[]): string | undefined {
  if (movesWithVolume(origin, view)) return undefined;
  if (isPortOverdue(next)) return failureOf(next);
  if (endedByItself(next) && hasCrashed(next))
    return next.crashes + 1 >= LOOP_MIN || !shouldRestart(next, tasks, now) ? failureOf(next) : undefined;
  if (!hasNoNode(next)) return undefined;
  const hadPlace = tasks.some(({ replaces, node_id }) => replaces === origin.id && node_id !== '');
  const reason = taskReason(origin.status);
  return hadPlace || reason === 'volume_held' || reason === 'stopped_first' ? next.status.err : undefined;
}

/**
 * Stops a task that was moved back but has not run yet, if the old node has no room for it after all, or the drain's
 * deadline has passed. The slot can then use any node. Returns whether it stopped the task.
 */
function endReturn(plan: Plan, task: Task): boolean {
  const node = plan.view.nodes.get(task.node_id);
  if (!node || task.running_since !== '') return false;
  const deadline = drainDeadline(node);
  if (hasNoNode(task) || deadline <= plan.now) {
    plan.desire(task, 'shutdown');
    return true;
  }
  plan.isAttentive = true;
  if (deadline !== Infinity) plan.wake(deadline);
  return false;
}

const hasNoNode = (task: Task): boolean => task.status.state === 'pending' && isRefused(task);
