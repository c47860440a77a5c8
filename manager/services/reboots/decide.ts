/**
 * Computes the state of a planned reboot (`swarm node reboot`), and what it waits for. The states are `preparing` (work
 * is moved off the node), `prepared` (the host may reboot) and `booted` (the node is back, and its services are
 * recovering). The stored reboot records the host's `boot_id` before the reboot, and how many serving tasks each
 * service had then. A "blocker" is a text that tells the user what the reboot waits for. Pure.
 */
import { parseTime, type Millis } from '../../../lib/clock.js';
import { formatCount } from '../../../lib/format.js';
import { limits } from '../../../lib/limits.js';
import { formatShortList } from '../../../lib/short-list.js';
import { explainMemberWait, FORCE_REBOOT_ADVICE, withOptOutAdvice } from '../../../model/disruption/member-wait.js';
import { describeDnsWait } from '../../../model/dns/withdrawal.js';
import { getServedRoutes } from '../../../model/route/hosts.js';
import { getDesiredReplicas, shouldHaveNoTasks } from '../../../model/service/stopped.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import { involvesNode } from '../../../model/volume/activity.js';
import { volumeAllows } from '../../../model/volume/arbiter.js';
import { findCopyOnNode } from '../../../model/volume/copies.js';
import { describeCurrentOperation } from '../../../model/volume/operation-text.js';
import { isAwaitingStandbySync, isStandbyInSync } from '../../../model/volume/standby.js';
import type { Reboot } from '../../../proto/gen/swarm/v1/Reboot.js';
import type { Node, Task, Volume } from '../../../proto/types.js';
import { decideStop, type StopDecision } from '../../rules/disruption/budget.js';
import { listServingTasks } from '../../rules/disruption/downtime.js';
import { findPlannedGap } from '../../rules/disruption/planned-gap.js';
import { mayHaveContainer, isOnLostNode } from '../../rules/tasks/task.js';
import { computeWaitEnd } from '../../rules/tasks/wait.js';
import { listTasksOnTrueCopy } from '../../rules/volumes/find.js';
import type { StoreView } from '../../store/types.js';
import { canMoveElsewhere, listServicesOnlyOnNode } from './services.js';

export type RebootProgress = Pick<Reboot, 'state' | 'waits_for'>;

/** The reboot is complete when the state is `booted` and `waits_for` is empty. */
export function computeRebootProgress(view: StoreView, node: Node, reboot: Reboot, now: Millis): RebootProgress {
  if (node.description?.boot_id !== reboot.boot_id)
    return { state: 'booted', waits_for: findRecoveryBlocker(view, node, reboot) ?? '' };
  if (node.status.state !== 'ready') return reboot;
  const blocker =
    findQuorumGroupBlocker(view, node, now) ??
    findWorkBlocker(view, node) ??
    findReplacementBlocker(view, node, reboot, now) ??
    describeDnsWait(view, node, now);
  return { state: blocker === undefined ? 'prepared' : 'preparing', waits_for: blocker ?? '' };
}

const formatServiceNames = (tasks: readonly Task[]): string =>
  formatShortList([...new Set(tasks.map(({ service_name }) => service_name))].sort());

/**
 * Decides whether the node's tasks may stop with the node. A member of a quorum group may have to wait for another
 * member, which the result names in `awaited`.
 */
export const decideNodeStop = (view: StoreView, node: Node, now: Millis): StopDecision =>
  decideStop({ view, now }, [...view.tasks.byNode(node.id)]);

function findQuorumGroupBlocker(view: StoreView, node: Node, now: Millis): string | undefined {
  const { awaited } = decideNodeStop(view, node, now);
  if (!awaited) return undefined;
  const advice = withOptOutAdvice(FORCE_REBOOT_ADVICE, awaited.service.spec);
  return `it needs ${explainMemberWait(awaited, advice)}`;
}

/**
 * Returns the tasks, jobs or volume operations for which the host must stay up. A task with `relocation` is asked to
 * move, and one with `run` belongs to `swarm run`.
 */
function findWorkBlocker(view: StoreView, node: Node): string | undefined {
  const tasks = [...view.tasks.byNode(node.id)].filter((task) => mayHaveContainer(task, view));
  const leaving = tasks.filter((task) => task.relocation !== null || !isDesiredToRun(task));
  if (leaving.length > 0) return `tasks of ${formatServiceNames(leaving)} move to other nodes`;
  // Wait for services that run only on this node, but could move. The reboot's preview has promised the user that they
  // keep serving.
  const stuck = listServicesOnlyOnNode(view, node).find((onlyHere) =>
    onlyHere.tasks.some((task) => canMoveElsewhere(view, task)),
  );
  if (stuck) return `${stuck.service.spec.name} runs only there, and its task has not started on another node`;
  const jobTasks = tasks.filter((task) => task.job_iteration !== null || task.run);
  if (jobTasks.length > 0) return `jobs or commands of ${formatServiceNames(jobTasks)} run there`;
  for (const volume of view.volumes.values())
    if (involvesNode(volume, node.id) && !volumeAllows(view, volume, 'reboot'))
      return `${describeCurrentOperation(volume)} of volume ${volume.name} runs`;
  return listDatabasesOnNode(view, node)
    .map((volume) => findDatabaseBlocker(volume, node))
    .find(Boolean);
}

/**
 * Returns the volumes of running databases that have their primary or standby server on the node, or a copy that a
 * switchover may have left there. A volume's `node_id` is the node of the primary, which has the true copy.
 */
const listDatabasesOnNode = (view: StoreView, { id }: Node): Volume[] =>
  [...view.volumes.values()].filter(
    (volume) =>
      volume.standby !== null &&
      ([volume.node_id, volume.standby.node_id].includes(id) || findCopyOnNode(volume, id)) &&
      listTasksOnTrueCopy(view, volume).some((task) => !isOnLostNode(task, view)),
  );

function findDatabaseBlocker(volume: Volume, { id }: Node): string | undefined {
  const { node_id, standby } = volume;
  if (![node_id, standby?.node_id].includes(id)) return undefined;
  if (isStandbyInSync(volume)) return describeDatabase(volume, 'still needs the node for its commits');
  // A standby begins with a clone (a base backup) of the primary, and `last_clone` names the last standby whose clone
  // was completed. Such a standby catches up after the boot, but an unfinished clone would start over.
  const isCloning = standby?.last_clone?.id !== standby?.id && standby?.trouble === 'none';
  return isAwaitingStandbySync(volume) && (id === node_id || isCloning)
    ? describeDatabase(volume, NO_STANDBY_MESSAGE)
    : undefined;
}

const NO_STANDBY_MESSAGE = 'has no standby in sync yet';
/**
 * Describes a database's condition for the user. If its standby has a problem (`trouble`), appends the explanation in
 * `standby.waits_for`.
 */
const describeDatabase = ({ name, standby }: Volume, condition: string): string =>
  `the database in volume ${name} ${condition}${standby && standby.trouble !== 'none' ? `: ${standby.waits_for}` : ''}`;

/**
 * Waits until moved services run stably elsewhere. While the host is still up, a service that fails on other nodes can
 * return to it.
 */
function findReplacementBlocker(view: StoreView, node: Node, { services }: Reboot, now: Millis): string | undefined {
  const runsStably = ({ node_id, running_since }: Task): boolean =>
    node_id === node.id || computeWaitEnd(parseTime(running_since), limits.move_trial_ms, now) <= now;
  const hasMovedOffNode = (id: string): boolean =>
    [...view.tasks.byNode(node.id)].some((task) => task.service_id === id && task.relocation !== null);
  const notYetStable = Object.keys(services)
    .flatMap((id) => view.services.get(id) ?? [])
    .find(
      (service) =>
        !shouldHaveNoTasks(service) && !listServingTasks(view, service).some(runsStably) && hasMovedOffNode(service.id),
    );
  return notYetStable && `${notYetStable.spec.name} has yet to run well on another node`;
}

/**
 * Returns what has not yet recovered to its state before the reboot. `had_proxy` says whether the node's reverse proxy
 * was serving then.
 */
function findRecoveryBlocker(view: StoreView, node: Node, { services, had_proxy }: Reboot): string | undefined {
  if (node.status.state !== 'ready') return `the node is ${node.status.state}`;
  if (node.manager_status?.reachability === 'unreachable') return 'the other managers do not reach its manager';
  for (const [id, countBefore] of Object.entries(services)) {
    const service = view.services.get(id);
    if (!service || shouldHaveNoTasks(service)) continue;
    const [servingCount, desiredCount] = [
      listServingTasks(view, service).length,
      Math.min(countBefore, getDesiredReplicas(service) ?? countBefore),
    ];
    if (servingCount < desiredCount)
      return `${service.spec.name} has ${servingCount} of ${formatCount(desiredCount, 'task')}`;
    // The end of the reboot would end the gap, and release the requests that wait for the service.
    if (findPlannedGap(service, view)) return `${service.spec.name} does not listen yet`;
  }
  const hasRoutes = (): boolean => [...view.services.values()].some((service) => getServedRoutes(service).length > 0);
  if (had_proxy && node.description?.proxy?.state !== 'serving' && hasRoutes()) return 'its proxy does not serve yet';
  const unprotected = listDatabasesOnNode(view, node).find(isAwaitingStandbySync);
  return unprotected && describeDatabase(unprotected, NO_STANDBY_MESSAGE);
}
