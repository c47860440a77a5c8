/**
 * The health rule for an update that cannot finish. The old tasks still serve, so no other rule notices such an update.
 */
import { parseTime, type Millis } from '../../lib/clock.js';
import { cut } from '../../lib/cut.js';
import type { Task } from '../../proto/types.js';
import { adviseForcedUpdate, describeMemberWait, findMemberWait, isMemberBroken } from '../disruption/member-wait.js';
import { STACK_LABEL } from '../labels.js';
import { taskReason } from '../reasons.js';
import { isUpdating } from '../service/update-state.js';
import { isWanted } from '../task/state.js';
import { isUpToDate } from '../task/up-to-date.js';
import { isRelocating } from '../volume/activity.js';
import { volumeNamesOf } from '../volume/names.js';
import type { Facts, Finding } from './problem.js';
import { hasNoPlace, type ServiceState } from './slots.js';
import { earliest, REASON_BYTES_MAX, seeWhyNowhere } from './tasks.js';

/** How long an update must be blocked to count. Until then, another task may be about to free its resources. */
const PATIENCE: Millis = 60_000;

export function findBlockedUpdate(state: ServiceState, facts: Facts): Finding | undefined {
  const found = findUnplacedSuccessor(state, facts) ?? findAwaitedMember(state, facts);
  return found && !isOfFailedDeploy(state, facts) ? found : undefined;
}

/** A failed deploy is reported as a problem of its own, with the reason. */
function isOfFailedDeploy({ service }: ServiceState, { view }: Facts): boolean {
  const deploy = view.stackRevisions.byStack(service.spec.labels[STACK_LABEL] ?? '').at(-1);
  return (
    deploy?.state === 'failed' && view.serviceRevisions.byService(service.id).at(-1)?.stack_revision === deploy.number
  );
}

function findAwaitedMember({ service }: ServiceState, { view, now }: Facts): Finding | undefined {
  const member = isUpdating(service) ? findMemberWait(view.tasks.byService(service.id)) : undefined;
  if (!member || !isMemberBroken(member) || now - parseTime(member.since) < PATIENCE) return undefined;
  const title = `the update of ${service.spec.name} cannot finish`;
  return {
    title,
    text: `${title}: it waits for ${describeMemberWait(member)}`,
    since: parseTime(member.since),
    advice: `Bring that member back. ${adviseForcedUpdate(service)}`,
    clearsChange: true,
  };
}

function findUnplacedSuccessor({ service, slots }: ServiceState, facts: Facts): Finding | undefined {
  const waiting = slots.flatMap(({ state, task: serving, tasks }) => {
    const next = tasks.at(-1);
    // The replacement of a task on a drained node is reported with that node instead.
    if (state !== 'up' || !next || next === serving || !isWanted(next) || next.replaces !== '') return [];
    const isOverdue = facts.now - parseTime(next.created_at) >= PATIENCE;
    const isBlocked = hasNoPlace(next) || isKeptFromData(next, facts);
    return isOverdue && isBlocked && !isUpToDate(serving, service, facts.view.nodes) ? [next] : [];
  });
  const [first] = waiting;
  if (!first) return undefined;
  const title = `the update of ${service.spec.name} cannot finish`;
  const why = hasNoPlace(first)
    ? `a new task cannot be scheduled: ${cut(first.status.err, REASON_BYTES_MAX)}`
    : 'a new task cannot run on the node with its data';
  return {
    title,
    text: `${title}: ${why}`,
    detail: first.status.err,
    since: earliest(waiting.map(({ created_at }) => parseTime(created_at))),
    advice: seeWhyNowhere(first),
    suspectsChange: true,
  };
}

const isKeptFromData = (task: Task, { view }: Facts): boolean =>
  taskReason(task.status) === 'awaits_volume' &&
  !volumeNamesOf(task).some((name) => [...view.volumes.byName(name)].some(isRelocating));
