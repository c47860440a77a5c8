/**
 * Chooses which node runs restic, and on which node a volume is restored. The "true copy" is the authoritative copy of
 * a volume. Pure.
 */
import { swarmError } from '../../../lib/errors.js';
import { someOf } from '../../../lib/some-of.js';
import { knownFeatures } from '../../../model/features/features.js';
import { VOLUMES_LEVEL } from '../../../model/features/table.js';
import { fitsPlacement } from '../../../model/service/placement.js';
import { isWanted } from '../../../model/task/state.js';
import { futureNodeOf, involvesNode } from '../../../model/volume/activity.js';
import { bindingsOf } from '../../../model/volume/binding.js';
import { copyOn } from '../../../model/volume/copies.js';
import { hasStore, reservedFor } from '../../../model/volume/target-passwords.js';
import type { Node, Task, Volume } from '../../../proto/types.js';
import { nodeLevel } from '../../rules/objects/levels.js';
import { nodeName } from '../../rules/objects/resolve.js';
import { Demands } from '../../rules/placement/demands.js';
import { fitsOn, nodeWithout } from '../../rules/placement/place.js';
import { peersOf } from '../../rules/tasks/pods.js';
import { awaitsBlockedUpdate } from '../../rules/tasks/slot-version.js';
import { boundServices, tasksOn } from '../../rules/volumes/find.js';
import type { StoreView } from '../../store/types.js';

export const isUp = (view: StoreView, nodeId: string): boolean => view.nodes.get(nodeId)?.status.state === 'ready';

/** Whether the node is down or was removed. A node that is only reconnecting to the leader is neither. */
export const isGone = (view: StoreView, nodeId: string): boolean =>
  nodeId !== '' && (view.nodes.get(nodeId)?.status.state ?? 'down') === 'down';

const runsRestic = (node: Node): boolean => node.status.state === 'ready' && nodeLevel(node) >= VOLUMES_LEVEL;

/** Chooses a node to read a backup target: the preferred one, or else a manager, which has the credentials anyway. */
export function nodeForTarget(view: StoreView, preferred = ''): Node {
  const rank = (node: Node): number[] => [Number(node.id !== preferred), Number(!node.manager_status)];
  const node = first(
    [...view.nodes.values()].filter((each) => runsRestic(each) && (each.id === preferred || hasStore(each))),
    rank,
  );
  if (!node) throw swarmError('TARGET_NO_NODE', {});
  return node;
}

/**
 * Returns the tasks that are desired to run and need the true copy, and the other tasks of their pods. Each comes with
 * all the volumes that it needs.
 */
export function claimsOn(view: StoreView, { id, name }: Volume): { task: Task; volumes: Volume[] }[] {
  return [...view.tasks.byVolume(name)].filter(isWanted).flatMap((task) => {
    const volumes = boundVolumes(task, view);
    if (!volumes.some((volume) => volume.id === id)) return [];
    return [task, ...slotPeersOf(task, view)].map((each) => ({ task: each, volumes: boundVolumes(each, view) }));
  });
}

function boundVolumes(task: Task, view: StoreView): Volume[] {
  const service = view.services.get(task.service_id);
  return service ? bindingsOf(task, service.spec, view).flatMap(({ volume }) => volume ?? []) : [];
}

function slotPeersOf({ service_id, slot }: Task, view: StoreView): Task[] {
  const service = view.services.get(service_id);
  return (service ? peersOf(service, view) : []).flatMap(({ id }) => [...view.tasks.bySlot(id, slot)].filter(isWanted));
}

/**
 * Returns the other volumes that must be on the same node, because tasks need them together with this one
 * (transitively).
 */
export function companionsOf(view: StoreView, volume: Volume): Volume[] {
  const found = new Map([[volume.id, volume]]);
  for (const each of found.values())
    for (const other of claimsOn(view, each).flatMap(({ volumes }) => volumes))
      if (!found.has(other.id)) found.set(other.id, other);
  return [...found.values()].slice(1);
}

/** Returns why the node cannot run restic, or undefined if it can. */
export function whyUnusable(node: Node): string | undefined {
  if (node.status.state !== 'ready') return `${nodeName(node)} is ${node.status.state}`;
  return runsRestic(node) ? undefined : `${nodeName(node)} runs an older version of swarm-ts`;
}

/**
 * Returns why the node is too old for the volume's backup method. It would overlook those backups, and use older ones.
 */
export function whyUnreadable({ policy: { backup } }: Volume, node: Node): string | undefined {
  const [unknown] = knownFeatures.above(nodeLevel(node), 'BackupPolicy', { method: backup?.method });
  return unknown && `${nodeName(node)} runs an older version of swarm-ts, which lacks ${unknown.name}`;
}

/** Returns why a task on the true copy would not start again after being stopped, as on a paused node. */
export function whyNoRestart(view: StoreView, volume: Volume): string | undefined {
  const node = view.nodes.get(volume.node_id);
  if (!node) return undefined;
  const [refusal] = tasksOn(view, volume)
    .filter((task) => isWanted(task) && task.job_iteration === null)
    .flatMap((task) => [
      ...Demands.of(task, view).refusals(nodeWithout(view, node, [task.id])),
      ...(awaitsBlockedUpdate(task, view)
        ? [`the update of ${task.service_name} waits. Complete it or roll it back`]
        : []),
    ]);
  return refusal && `its tasks could not start again on ${nodeName(node)}: ${refusal}`;
}

/** Returns why the volume cannot be restored on the node, or undefined if it can. */
export function whyUnfit(view: StoreView, volume: Volume, node: Node): string | undefined {
  const name = nodeName(node);
  const why = whyUnusable(node) ?? whyUnreadable(volume, node);
  if (why !== undefined) return why;
  if (node.id === volume.node_id) return whyNoRestart(view, volume);
  if (node.spec.availability !== 'active') return `${name} takes no new tasks`;
  const owner = [...view.volumes.byName(volume.name)].find(
    (other) => other.id !== volume.id && involvesNode(other, node.id),
  );
  if (owner) return `${name} has separate data under this name, as ${owner.id}`;
  const refusing = boundServices(view, volume)
    .flatMap((service) => [service, ...peersOf(service, view)])
    .find((service) => !fitsPlacement(node, service));
  return refusing && `the constraints or platforms of the service ${refusing.spec.name} exclude ${name}`;
}

/**
 * Chooses the node for a restore: that of the true copy if it is up, or else that of the volume's companions (see
 * `listCompanionVolumes`), or else the best one for their tasks. Throws RESTORE_IMPOSSIBLE.
 */
export function nodeForRestore(view: StoreView, volume: Volume): Node {
  const companions = companionsOf(view, volume);
  const settled = [volume.node_id, ...companions.map(futureNodeOf)].find((id) => isUp(view, id));
  const group = [volume, ...companions];
  const whyNot = (node: Node): string | undefined =>
    (node.id === settled ? [volume] : group).map((each) => whyUnfit(view, each, node)).find((why) => why !== undefined);
  const candidates = [...view.nodes.values()].filter(({ id }) => settled === undefined || id === settled);
  const tasks = group.flatMap((each) => claimsOn(view, each).map(({ task }) => task));
  const isForManagers = group.some((each) => needsReservedPassword(view, each));
  const rank = ({ id }: Node): number[] => [
    Number(isForManagers && !hasStore(view.nodes.get(id))),
    tasks.filter((task) => !fitsOn(view, task, id)).length,
    group.filter((each) => copyOn(each, id)).length,
    [...view.tasks.byNode(id)].filter(isWanted).length,
  ];
  const fitting = candidates.filter((node) => whyNot(node) === undefined);
  const node = first(fitting, rank);
  if (node) return node;
  const reasons = someOf(candidates.flatMap((each) => whyNot(each) ?? []).sort());
  throw swarmError('RESTORE_IMPOSSIBLE', { name: volume.name, why: `no node can take it (${reasons})` });
}

function needsReservedPassword(view: StoreView, { policy, backup_status: status }: Volume): boolean {
  const target = view.backupTargets.byName(status.restored?.target ?? policy.backup?.target ?? '');
  return target !== undefined && reservedFor(view, target) !== undefined;
}

/** Returns the node with the lowest rank. Ranks are compared lexicographically, and the id breaks a tie. */
export function first(nodes: readonly Node[], rank: (node: Node) => number[]): Node | undefined {
  const ranked = nodes.map((node) => ({ node, numbers: rank(node) }));
  ranked.sort(
    (a, b) =>
      a.numbers.map((number, at) => number - (b.numbers[at] ?? 0)).find((difference) => difference !== 0) ??
      (a.node.id < b.node.id ? -1 : 1),
  );
  return ranked[0]?.node;
}
