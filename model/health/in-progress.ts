/**
 * Describes planned work that is in progress, for `swarm status`. Such work is not a problem, but explains why the
 * cluster is not in a steady state. A host name is "in maintenance" while the reverse proxy answers its requests with a
 * maintenance page.
 */
import { parseTime } from '../../lib/clock.js';
import { formatCount, formatSpan } from '../../lib/format.js';
import { formatShortList } from '../../lib/short-list.js';
import type { Node, StackBackup, Volume } from '../../proto/types.js';
import { describeExpectedDowntime } from '../app-upgrade/rehearsal.js';
import { listRemainingTasks } from '../convergence/drain.js';
import { describeDependencyWait } from '../convergence/observed.js';
import {
  adviseForcedUpdate,
  describeMemberWait,
  explainMemberWait,
  findMemberWait,
} from '../disruption/member-wait.js';
import { getNodeName } from '../node/name.js';
import { describeReboot } from '../node/reboot.js';
import { getNodeReason } from '../reasons.js';
import { isRevisionInProgress } from '../revision/stack-history.js';
import { getMaintenanceHosts } from '../route/maintenance.js';
import { isInCanaryTrial } from '../service/canary.js';
import { isJob } from '../service/mode.js';
import { isUpdateOnlyMonitoring, isUpdateDeferred, isRollingBack, isUpdating } from '../service/update-state.js';
import { adviseOnFirstStart, describeFirstStart, isInFirstStart } from '../task/first-start.js';
import { isTerminal, isDesiredToRun } from '../task/state.js';
import { getOperationName } from '../volume/operation-text.js';
import { findRecordLabel } from '../volume/host-folder.js';
import { describeFollowWork } from './follows.js';
import type { HealthContext } from './problem.js';
import type { StackHealthInput } from './releases.js';
import type { HealthScan } from './rules.js';
import type { ServiceHealth } from './slots.js';
import { describeRenewals } from './system-images.js';

export function describeWorkInProgress({ services, stacks }: HealthScan, context: HealthContext): string[] {
  const { nodes, volumes, stackBackups } = context.view;
  const stopped = [...services.values()]
    .filter(({ service }) => service.stopped)
    .map(({ service }) => service.spec.name);
  const hostNamesInMaintenance = [...getMaintenanceHosts(context.view.cluster())];
  return [
    ...[...stacks.values()].map((stack) => describeStackWork(stack, context)),
    ...[...stackBackups.values()].map(describeStackOperation),
    ...[...context.view.stackFollows.values()].map(describeFollowWork),
    ...[...nodes.values()].map((node) => describeNodeWork(node, context)),
    ...[...volumes.values()].map(describeVolumeWork),
    ...[...services.values()].map((service) => describeServiceWork(service, context)),
    ...describeRenewals(context.view),
    stopped.length > 0 ? `stopped by a user: ${formatShortList(stopped.sort())}` : undefined,
    hostNamesInMaintenance.length > 0 ? `in maintenance: ${formatShortList(hostNamesInMaintenance)}` : undefined,
  ].filter((line) => line !== undefined);
}

/** `history`: the stack's revisions, one for each deploy or rollback. */
function describeStackWork({ name, history }: StackHealthInput, { now }: HealthContext): string | undefined {
  const last = history.at(-1);
  if (!last || !isRevisionInProgress(last)) return undefined;
  const verb = last.cause === 'rolled_back' ? 'rolled back' : 'deployed';
  const authorNote = last.author && ` by ${last.author}`;
  return `stack ${name} is being ${verb}${authorNote} (revision ${last.number}, for ${formatSpan(now - parseTime(last.created_at))})`;
}

/** It begins before the operations of the stack's volumes, and ends after them. */
function describeStackOperation({ id, operation }: StackBackup): string | undefined {
  return operation ? `a ${operation.kind === 'test' ? 'restore test' : operation.kind} of stack ${id} runs` : undefined;
}

function describeNodeWork(node: Node, { view }: HealthContext): string | undefined {
  const { spec, status } = node;
  const name = getNodeName(node);
  if (status.has_left) return `node ${name} has left. Use "swarm node rm ${name}" to remove it`;
  if (node.reboot) return `node ${name} ${describeReboot(node.reboot, status.state === 'ready')}`;
  if (getNodeReason(status) === 'restarting') return `the daemon of node ${name} restarts`;
  if (getNodeReason(status) === 'busy')
    return `the daemon of node ${name} is late. The node keeps its tasks, and gets no new ones`;
  if (spec.availability !== 'drain') return undefined;
  if (status.state === 'down') return `node ${name} is drained, and down`;
  const remaining = listRemainingTasks(node.id, [...view.tasks.byNode(node.id)]).length;
  return remaining > 0 ? `node ${name} is being drained: ${formatCount(remaining, 'task')} left` : undefined;
}

/**
 * A volume's operation is a move, a backup, a restore or a restore test. `hold` is set while it keeps the volume's
 * tasks stopped.
 */
function describeVolumeWork(volume: Volume): string | undefined {
  const { id, operation, hold } = volume;
  return operation
    ? `a ${getOperationName(operation)} of volume ${findRecordLabel(volume) ?? id} runs${hold ? ', and its tasks wait for it' : ''}`
    : undefined;
}

/**
 * `up` of `wanted` tasks serve. Three kinds of update are described by their own status message: one that tries
 * canaries, one that is deferred until other services are ready, and one that only monitors its new tasks.
 */
function describeServiceWork(
  { service, slots, up, wanted }: ServiceHealth,
  { view }: HealthContext,
): string | undefined {
  const { spec, update_status: status } = service;
  if (isJob(spec)) {
    const isRunning = slots.some(({ task }) => isDesiredToRun(task) && !isTerminal(task.status.state));
    return isRunning ? `job ${spec.name} is not done yet` : undefined;
  }
  if (isInCanaryTrial(service) || isUpdateDeferred(service) || isUpdateOnlyMonitoring(service))
    return `${spec.name}: ${status?.message}`;
  const firstStart = slots.find(({ state, task }) => state === 'starting' && isInFirstStart(task))?.task;
  if (firstStart) {
    const downtime = service.app_upgrade?.gate?.expected_downtime ?? 0;
    const forecast = downtime > 0 ? [`${describeExpectedDowntime(downtime)}, as in the rehearsal`] : [];
    return [describeFirstStart(firstStart), ...forecast, adviseOnFirstStart(firstStart)].join('. ');
  }
  const ready = `${up} of ${formatCount(wanted, 'task')} ready`;
  /**
   * The member of the service's clustered data store (such as etcd) that must be available before another task may
   * stop.
   */
  const awaitedMember = findMemberWait(view.tasks.byService(service.id));
  if (isUpdating(service)) {
    const wait = awaitedMember ? `; it waits for ${explainMemberWait(awaitedMember, adviseForcedUpdate(service))}` : '';
    return `${spec.name} is being ${isRollingBack(service) ? 'rolled back' : 'updated'}: ${ready}${wait}`;
  }
  if (awaitedMember) return `a move of ${spec.name} waits for ${describeMemberWait(awaitedMember)}`;
  const starting = slots.find(({ state }) => state === 'starting');
  return starting && up < wanted ? `${spec.name} starts: ${describeDependencyWait(starting.task) || ready}` : undefined;
}
