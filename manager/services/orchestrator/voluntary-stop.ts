/**
 * Every update, rollback, drain and rebalance stops a serving task through this file, which acts like a disruption
 * budget. One of its members is not stopped while another member is unavailable, and `Task.awaited_member` shows that
 * wait to users. `plan` collects the writes of one transaction. Pure.
 */
import { formatRfc3339 } from '../../../lib/clock.js';
import {
  listGroupServices,
  listQuorumMembers,
  type QuorumMember,
  type UnavailableMember,
} from '../../../model/disruption/availability.js';
import { findMemberWait, isMemberBroken } from '../../../model/disruption/member-wait.js';
import type { TaskError } from '../../../model/reasons.js';
import { updateIgnoresQuorum } from '../../../model/service/update-state.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import type { Service, Task } from '../../../proto/types.js';
import { decideStop, type StopDecision } from '../../rules/disruption/budget.js';
import type { ReconcilePlan } from '../../rules/tasks/plan.js';
import { listPodPeerTasks } from '../../rules/tasks/pods.js';
import { isTaskOutdated } from '../../rules/tasks/task.js';
import type { StoreMoment } from '../../store/types.js';

/**
 * Returns false if the task must keep running at present. `cause` is shown by `service ps`. The tasks that have joined
 * this task's network namespace (its pod) count as stopping too.
 */
export function stopVoluntarily(plan: ReconcilePlan, task: Task, cause?: TaskError): boolean {
  const { awaited, locks } = decideTaskStop(plan, task);
  if (awaited) {
    recordWait(plan, task, awaited);
    return false;
  }
  // `locks` are the tasks on whose state the decision relies. Each is written unchanged, so that the transaction fails
  // if it changes concurrently. These writes come first, since a transaction that is too long is truncated at its end.
  for (const lock of locks) if (lock.id !== task.id) plan.lockTask(lock);
  plan.setDesiredState(task, 'shutdown', cause);
  if (!task.owner_task) for (const { id } of listPodPeerTasks(task, plan.view)) plan.stoppingTaskIds.add(id);
  return true;
}

/**
 * For a task whose turn in an update has not come yet: records the unavailable member that it would wait for, if any.
 */
export function reportMemberWait(plan: ReconcilePlan, task: Task): void {
  const { awaited } = decideTaskStop(plan, task);
  if (awaited) recordWait(plan, task, awaited);
}

function decideTaskStop(plan: ReconcilePlan, task: Task): StopDecision {
  const service = plan.view.services.get(task.service_id);
  const isForced = service !== undefined && updateIgnoresQuorum(service) && isTaskOutdated(task, service, plan.view);
  return decideStop(plan, isForced ? [] : [task], plan.stoppingTaskIds);
}

function recordWait(plan: ReconcilePlan, task: Task, { name, service, state, availableAt }: UnavailableMember): void {
  plan.watchedServices.push(service.spec.name);
  if (availableAt !== undefined) plan.scheduleWakeup(availableAt);
  const since = task.awaited_member?.name === name ? task.awaited_member.since : formatRfc3339(plan.now);
  plan.awaitMember(task, { name, service: service.spec.name, state, since });
}

/**
 * Clears `awaited_member` of tasks that no longer wait. Call it only for a plan without changes, since only such a plan
 * has examined all tasks.
 */
export function clearEndedWaits(plan: ReconcilePlan, service: Service): void {
  for (const task of plan.view.tasks.byService(service.id))
    if (task.awaited_member && isDesiredToRun(task) && !plan.deferredStopTaskIds.has(task.id) && !plan.isFull)
      plan.awaitMember(task, null);
}

/**
 * Detects a deadlock of two updates. `dependent` waits until `dependency` is updated. But the update of `dependency`
 * waits for its quorum group, in which `dependent` is the unavailable member. In that case, `dependent` must be updated
 * first.
 */
export function isDependencyDeadlock({ view, now }: StoreMoment, dependency: Service, dependent: Service): boolean {
  if (!dependent.spec.quorum?.group) return false;
  const group = listGroupServices(view, dependent);
  // Check all other services of the group, since `dependency` may be waiting through a chain of them.
  const isWaiting = group.some(({ id }) => id !== dependent.id && findMemberWait(view.tasks.byService(id)));
  if (!isWaiting || !group.some(({ id }) => id === dependency.id)) return false;
  const needsNewVersion = ({ name, state, task }: QuorumMember): boolean =>
    state !== 'available' && (isMemberBroken({ name, state }) || task?.status.state === 'new');
  return listQuorumMembers(view, dependent, now).some(
    (member) => member.service.id === dependent.id && needsNewVersion(member),
  );
}
