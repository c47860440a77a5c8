/**
 * Computes the state of a planned reboot (`swarm node reboot`), and what it waits for. The states are `preparing` (work
 * is moved off the node), `prepared` (the host may reboot) and `booted` (the node is back, and its services are
 * recovering). Each blocker is a text for the user. Pure.
 */
import { parseTime, type Millis } from '../../../lib/clock.js';
import { counted } from '../../../lib/format.js';
import { limits } from '../../../lib/limits.js';
import { someOf } from '../../../lib/some-of.js';
import { explainMemberWait, FORCE_REBOOT } from '../../../model/disruption/member-wait.js';
import { dnsWait } from '../../../model/dns/withdrawal.js';
import { servedRoutes } from '../../../model/route/hosts.js';
import { wantedReplicas, wantsNoTasks } from '../../../model/service/stopped.js';
import { isWanted } from '../../../model/task/state.js';
import { involvesNode } from '../../../model/volume/activity.js';
import { admits } from '../../../model/volume/arbiter.js';
import { copyOn } from '../../../model/volume/copies.js';
import { operationOf } from '../../../model/volume/operation-words.js';
import { awaitsSync, isInSync } from '../../../model/volume/standby.js';
import type { Reboot } from '../../../proto/gen/swarm/v1/Reboot.js';
import type { Node, Task, Volume } from '../../../proto/types.js';
import { decideStop, type StopDecision } from '../../rules/disruption/budget.js';
import { servingTasks } from '../../rules/disruption/downtime.js';
import { isAlive, isLost } from '../../rules/tasks/task.js';
import { waitsUntil } from '../../rules/tasks/wait.js';
import { tasksOn } from '../../rules/volumes/find.js';
import type { StoreView } from '../../store/types.js';
import { hasOtherPlace, onlyOn } from './services.js';

export type Progress = Pick<Reboot, 'state' | 'waits_for'>;

/** The reboot is complete when the state is `booted` and `waits_for` is empty. */
export function progressOf(view: StoreView, node: Node, reboot: Reboot, now: Millis): Progress {
  if (node.description?.boot_id !== reboot.boot_id)
    return { state: 'booted', waits_for: waitAfter(view, node, reboot) ?? '' };
  if (node.status.state !== 'ready') return reboot;
  const wait =
    waitForMembers(view, node, now) ??
    waitBefore(view, node) ??
    waitForReplacements(view, node, reboot, now) ??
    dnsWait(view, node, now);
  return { state: wait === undefined ? 'prepared' : 'preparing', waits_for: wait ?? '' };
}

const namesOf = (tasks: readonly Task[]): string =>
  someOf([...new Set(tasks.map(({ service_name }) => service_name))].sort());

/** Decides whether the node's members of quorum groups (clustered stores such as etcd) may stop with the node. */
export const decideNodeStop = (view: StoreView, node: Node, now: Millis): StopDecision =>
  decideStop({ view, now }, [...view.tasks.byNode(node.id)]);

function waitForMembers(view: StoreView, node: Node, now: Millis): string | undefined {
  const { awaited } = decideNodeStop(view, node, now);
  return awaited && `it needs ${explainMemberWait(awaited, FORCE_REBOOT)}`;
}

/** Returns the tasks, jobs or volume operations for which the host must stay up. */
function waitBefore(view: StoreView, node: Node): string | undefined {
  const tasks = [...view.tasks.byNode(node.id)].filter((task) => isAlive(task, view));
  const leaving = tasks.filter((task) => task.relocation !== null || !isWanted(task));
  if (leaving.length > 0) return `tasks of ${namesOf(leaving)} move to other nodes`;
  // The reboot's preview has promised that these services keep serving.
  const stuck = onlyOn(view, node).find((only) => only.tasks.some((task) => hasOtherPlace(view, task)));
  if (stuck) return `${stuck.service.spec.name} runs only there, and its task has not started on another node`;
  const working = tasks.filter((task) => task.job_iteration !== null || task.run);
  if (working.length > 0) return `jobs or commands of ${namesOf(working)} run there`;
  for (const volume of view.volumes.values())
    if (involvesNode(volume, node.id) && !admits(view, volume, 'reboot'))
      return `${operationOf(volume)} of volume ${volume.name} runs`;
  return databasesOn(view, node)
    .map((volume) => waitForDatabase(volume, node))
    .find(Boolean);
}

/**
 * Returns the volumes of running databases that have their primary or standby on the node, or a copy that a switchover
 * may have left there.
 */
const databasesOn = (view: StoreView, { id }: Node): Volume[] =>
  [...view.volumes.values()].filter(
    (volume) =>
      volume.standby !== null &&
      ([volume.node_id, volume.standby.node_id].includes(id) || copyOn(volume, id)) &&
      tasksOn(view, volume).some((task) => !isLost(task, view)),
  );

function waitForDatabase(volume: Volume, { id }: Node): string | undefined {
  const { node_id, standby } = volume;
  if (![node_id, standby?.node_id].includes(id)) return undefined;
  if (isInSync(volume)) return aboutDatabase(volume, 'still needs the node for its commits');
  // A standby with a complete clone catches up after the boot, but an unfinished clone would start over.
  const isCloning = standby?.last_clone?.id !== standby?.id && standby?.trouble === 'none';
  return awaitsSync(volume) && (id === node_id || isCloning) ? aboutDatabase(volume, UNPROTECTED) : undefined;
}

const UNPROTECTED = 'has no standby in sync yet';
const aboutDatabase = ({ name, standby }: Volume, what: string): string =>
  `the database in volume ${name} ${what}${standby && standby.trouble !== 'none' ? `: ${standby.waits_for}` : ''}`;

/**
 * Waits until moved services run stably elsewhere. While the host is still up, a service that fails on other nodes can
 * return to it.
 */
function waitForReplacements(view: StoreView, node: Node, { services }: Reboot, now: Millis): string | undefined {
  const works = ({ node_id, running_since }: Task): boolean =>
    node_id === node.id || waitsUntil(parseTime(running_since), limits.move_trial_ms, now) <= now;
  const hasLeft = (id: string): boolean =>
    [...view.tasks.byNode(node.id)].some((task) => task.service_id === id && task.relocation !== null);
  const unproven = Object.keys(services)
    .flatMap((id) => view.services.get(id) ?? [])
    .find((service) => !wantsNoTasks(service) && !servingTasks(view, service).some(works) && hasLeft(service.id));
  return unproven && `${unproven.spec.name} has yet to run well on another node`;
}

/** Returns what has not yet recovered to its state before the reboot. */
function waitAfter(view: StoreView, node: Node, { services, had_proxy }: Reboot): string | undefined {
  if (node.status.state !== 'ready') return `the node is ${node.status.state}`;
  if (node.manager_status?.reachability === 'unreachable') return 'the other managers do not reach its manager';
  for (const [id, before] of Object.entries(services)) {
    const service = view.services.get(id);
    if (!service || wantsNoTasks(service)) continue;
    const [up, wanted] = [servingTasks(view, service).length, Math.min(before, wantedReplicas(service) ?? before)];
    if (up < wanted) return `${service.spec.name} has ${up} of ${counted(wanted, 'task')}`;
  }
  const hasRoutes = (): boolean => [...view.services.values()].some((service) => servedRoutes(service).length > 0);
  if (had_proxy && node.description?.proxy?.state !== 'serving' && hasRoutes()) return 'its proxy does not serve yet';
  const unprotected = databasesOn(view, node).find(awaitsSync);
  return unprotected && aboutDatabase(unprotected, UNPROTECTED);
}
