/**
 * The health rule (a check behind `swarm status` and alerts) for a service update that cannot finish. The old tasks
 * still serve, so no other rule notices such an update.
 */
import { parseTime, type Millis } from '../../lib/clock.js';
import { truncateToBytes } from '../../lib/truncate.js';
import type { Task } from '../../proto/types.js';
import { adviseForcedUpdate, describeMemberWait, findMemberWait, isMemberBroken } from '../disruption/member-wait.js';
import { STACK_LABEL } from '../labels.js';
import { getTaskReason } from '../reasons.js';
import { isUpdating } from '../service/update-state.js';
import { isDesiredToRun } from '../task/state.js';
import { isUpToDate } from '../task/up-to-date.js';
import { isRelocating } from '../volume/activity.js';
import { listNodeIndependentVolumeNames } from '../volume/names.js';
import type { HealthContext, HealthFinding } from './problem.js';
import { cannotBeScheduled, type ServiceHealth } from './slots.js';
import { findEarliest, REASON_BYTES_MAX, adviseOnUnscheduledTask } from './tasks.js';

/** How long an update must be blocked to count. Until then, another task may be about to free its resources. */
const BLOCKED_AFTER_MS: Millis = 60_000;

export function findBlockedUpdate(state: ServiceHealth, context: HealthContext): HealthFinding | undefined {
  const finding = findUnscheduledReplacement(state, context) ?? findAwaitedMember(state, context);
  return finding && !belongsToFailedDeploy(state, context) ? finding : undefined;
}

/**
 * A failed deploy is reported as a problem of its own, with the reason. Each deploy is stored as a revision of its
 * stack.
 */
function belongsToFailedDeploy({ service }: ServiceHealth, { view }: HealthContext): boolean {
  const deploy = view.stackRevisions.byStack(service.spec.labels[STACK_LABEL] ?? '').at(-1);
  return (
    deploy?.state === 'failed' && view.serviceRevisions.byService(service.id).at(-1)?.stack_revision === deploy.number
  );
}

/**
 * Finds an update that waits for an unavailable member of the service's clustered data store (such as etcd), because
 * stopping another member would risk the quorum.
 */
function findAwaitedMember({ service }: ServiceHealth, { view, now }: HealthContext): HealthFinding | undefined {
  const member = isUpdating(service) ? findMemberWait(view.tasks.byService(service.id)) : undefined;
  if (!member || !isMemberBroken(member) || now - parseTime(member.since) < BLOCKED_AFTER_MS) return undefined;
  const title = `the update of ${service.spec.name} cannot finish`;
  return {
    title,
    text: `${title}: it waits for ${describeMemberWait(member)}`,
    since: parseTime(member.since),
    advice: `Bring that member back. ${adviseForcedUpdate(service)}`,
    isUnrelatedToChange: true,
  };
}

/**
 * Finds a slot whose old task still serves, while its new task fits no node, or cannot run on the node with its data.
 */
function findUnscheduledReplacement(
  { service, slots }: ServiceHealth,
  context: HealthContext,
): HealthFinding | undefined {
  const waiting = slots.flatMap(({ state, task: serving, tasks }) => {
    const replacement = tasks.at(-1);
    // A task with `replaces` set is being moved, as from a drained node. That is reported with the node instead.
    if (
      state !== 'up' ||
      !replacement ||
      replacement === serving ||
      !isDesiredToRun(replacement) ||
      replacement.replaces !== ''
    )
      return [];
    const isOverdue = context.now - parseTime(replacement.created_at) >= BLOCKED_AFTER_MS;
    const isBlocked = cannotBeScheduled(replacement) || isBlockedFromData(replacement, context);
    return isOverdue && isBlocked && !isUpToDate(serving, service, context.view.nodes) ? [replacement] : [];
  });
  const [first] = waiting;
  if (!first) return undefined;
  const title = `the update of ${service.spec.name} cannot finish`;
  const reason = cannotBeScheduled(first)
    ? `a new task cannot be scheduled: ${truncateToBytes(first.status.err, REASON_BYTES_MAX)}`
    : 'a new task cannot run on the node with its data';
  return {
    title,
    text: `${title}: ${reason}`,
    detail: first.status.err,
    since: findEarliest(waiting.map(({ created_at }) => parseTime(created_at))),
    advice: adviseOnUnscheduledTask(first),
    mayBeCausedByChange: true,
  };
}

/** Whether the task waits for a volume, and no move or restore of that volume is about to end the wait. */
const isBlockedFromData = (task: Task, { view }: HealthContext): boolean =>
  getTaskReason(task.status) === 'awaits_volume' &&
  !listNodeIndependentVolumeNames(task).some((name) => [...view.volumes.byName(name)].some(isRelocating));
