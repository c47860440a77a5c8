/**
 * Chooses which node runs restic, and on which node a volume is restored. Pure.
 *
 * A local volume may have copies on several nodes. The true copy is on `volume.node_id`. A service is "bound" to the
 * volume if its tasks must run on that node.
 */
import { swarmError } from '../../../lib/errors.js';
import { formatShortList } from '../../../lib/short-list.js';
import { isSchedulable } from '../../../model/node/schedulable.js';
import { fitsPlacement } from '../../../model/service/placement.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import { getFutureNodeId, involvesNode } from '../../../model/volume/activity.js';
import { listVolumeBindings, resolveOnLossPolicy } from '../../../model/volume/binding.js';
import { findCopyOnNode, hasReplacedCopyOnNode } from '../../../model/volume/copies.js';
import { formatRecordName } from '../../../model/volume/host-folder.js';
import { isOrBecomesManager, findReservingTarget } from '../../../model/volume/target-passwords.js';
import type { Node, Task, Volume } from '../../../proto/types.js';
import { getNodeName } from '../../rules/objects/resolve.js';
import { collectMoveGroup, listSlotRefusals } from '../../rules/placement/move-plan.js';
import { TaskRequirements } from '../../rules/placement/task-requirements.js';
import { fitsOnNode, buildNodeInfoWithout } from '../../rules/placement/node-fit.js';
import { listPodPeers } from '../../rules/tasks/pods.js';
import { awaitsBlockedUpdate } from '../../rules/tasks/slot-version.js';
import { listBoundServices, listTasksOnTrueCopy } from '../../rules/volumes/find.js';
import { createStoreDraft } from '../../store/draft.js';
import type { StoreView } from '../../store/types.js';
import { listFolderCompanions, withReportedFolder } from './host-folders.js';

export const isNodeUp = (view: StoreView, nodeId: string): boolean => view.nodes.get(nodeId)?.status.state === 'ready';

/** Whether the node is down or was removed. A node that is only reconnecting to the leader is neither. */
export const isNodeGone = (view: StoreView, nodeId: string): boolean =>
  nodeId !== '' && (view.nodes.get(nodeId)?.status.state ?? 'down') === 'down';

/**
 * Chooses a node to read from a backup target: the preferred one, or else a manager, which has the credentials anyway.
 */
export function chooseNodeToReadTarget(view: StoreView, preferred = ''): Node {
  const rank = (node: Node): number[] => [Number(node.id !== preferred), Number(!node.manager_status)];
  const node = pickBestNode(
    [...view.nodes.values()].filter(
      (each) => isNodeUp(view, each.id) && (each.id === preferred || isOrBecomesManager(each)),
    ),
    rank,
  );
  if (!node) throw swarmError('TARGET_NO_NODE', {});
  return node;
}

/**
 * Returns the tasks that are desired to run and need the true copy, and the other tasks of their pods (tasks that share
 * a network namespace, and so a node). Each task comes with all the volumes that it needs.
 */
export function listTasksNeedingVolume(view: StoreView, { id, name }: Volume): { task: Task; volumes: Volume[] }[] {
  return [...view.tasks.byVolume(name)].filter(isDesiredToRun).flatMap((task) => {
    const volumes = listBoundVolumes(task, view);
    if (!volumes.some((volume) => volume.id === id)) return [];
    return [task, ...listPodPeerSlotTasks(task, view)].map((each) => ({
      task: each,
      volumes: listBoundVolumes(each, view),
    }));
  });
}

function listBoundVolumes(task: Task, view: StoreView): Volume[] {
  const service = view.services.get(task.service_id);
  return service ? listVolumeBindings(task, service, view).flatMap(({ volume }) => volume ?? []) : [];
}

function listPodPeerSlotTasks({ service_id, slot }: Task, view: StoreView): Task[] {
  const service = view.services.get(service_id);
  return (service ? listPodPeers(service, view) : []).flatMap(({ id }) =>
    [...view.tasks.bySlot(id, slot)].filter(isDesiredToRun),
  );
}

/**
 * Returns the other volumes that must be on the same node, because tasks need them together with this one
 * (transitively).
 */
export function listCompanionVolumes(view: StoreView, volume: Volume): Volume[] {
  const found = new Map([[volume.id, volume]]);
  for (const each of found.values())
    for (const other of listTasksNeedingVolume(view, each).flatMap(({ volumes }) => volumes))
      if (!found.has(other.id)) found.set(other.id, other);
  return [...found.values()].slice(1);
}

/** Like `listCompanionVolumes`, with the host folders that tie the same services to a node. */
function listRestoreCompanions(view: StoreView, volume: Volume): Volume[] {
  const found = new Map([[volume.id, volume]]);
  for (const each of found.values())
    for (const other of [...listCompanionVolumes(view, each), ...listFolderCompanions(view, each)])
      if (!found.has(other.id)) found.set(other.id, other);
  return [...found.values()].slice(1);
}

/** Returns why the node cannot run restic, or undefined if it can. */
export function explainUnusableNode(node: Node): string | undefined {
  return node.status.state === 'ready' ? undefined : `${getNodeName(node)} is ${node.status.state}`;
}

/**
 * Returns why a task on the true copy would not start again after being stopped, as on a paused node. Tasks of jobs
 * (with a `job_iteration`) are not checked.
 */
export function explainRestartObstacle(view: StoreView, volume: Volume): string | undefined {
  const node = view.nodes.get(volume.node_id);
  if (!node) return undefined;
  const [rejection] = listTasksOnTrueCopy(view, volume)
    .filter((task) => isDesiredToRun(task) && task.job_iteration === null)
    .flatMap((task) => [
      ...TaskRequirements.forTask(task, view).listRejections(buildNodeInfoWithout(view, node, [task.id])),
      ...(awaitsBlockedUpdate(task, view)
        ? [`the update of ${task.service_name} waits. Complete it or roll it back`]
        : []),
    ]);
  return rejection && `its tasks could not start again on ${getNodeName(node)}: ${rejection}`;
}

/** A task that lacks a folder is the reason for its restore. Each of its other folders can get a restore too. */
function withRestoredFolders(view: StoreView, volume: Volume, node: Node): StoreView {
  if (!volume.host_folder) return view;
  const folders = [volume, ...listFolderCompanions(view, volume)].flatMap(({ host_folder }) => host_folder ?? []);
  const draft = createStoreDraft(view);
  draft.nodes.put(folders.reduce(withReportedFolder, node));
  return draft;
}

/** Returns why the volume cannot be restored on the node, or undefined if it can. */
export function explainUnfitRestoreNode(view: StoreView, volume: Volume, node: Node): string | undefined {
  const name = getNodeName(node);
  const why = explainUnusableNode(node);
  if (why !== undefined) return why;
  if (node.id === volume.node_id) return explainRestartObstacle(withRestoredFolders(view, volume, node), volume);
  if (!isSchedulable(node)) return `${name} takes no new tasks`;
  const owner = [...view.volumes.byName(volume.name)].find(
    (other) => other.id !== volume.id && involvesNode(other, node.id) && (other.in_use || !other.host_folder),
  );
  if (owner) return `${name} has separate data under this name, as ${owner.id}`;
  const excluded = listBoundServices(view, volume)
    .flatMap((service) => [service, ...listPodPeers(service, view)])
    .find((service) => !fitsPlacement(node, service));
  return excluded && `the constraints or platforms of the service ${excluded.spec.name} exclude ${name}`;
}

/**
 * Returns why the volume's tasks could not start on the node, even if all their volumes were restored there. A restore
 * would then only keep them from starting when their own node returns.
 */
export function explainUnstartableTasks(view: StoreView, volume: Volume, node: Node): string | undefined {
  const { volumes, slots } = collectMoveGroup(view, volume);
  const name = getNodeName(node);
  const blocking = volumes.find(
    (each) => resolveOnLossPolicy(each, view.cluster()) === 'empty' && hasReplacedCopyOnNode(each, node.id),
  );
  if (blocking) return `${name} has a stale copy of ${blocking.name}`;
  const draft = createStoreDraft(view);
  for (const each of volumes) draft.volumes.put({ ...each, node_id: node.id });
  const [refusal] = listSlotRefusals(draft, buildNodeInfoWithout(view, node, []), slots);
  return refusal && `${name}: ${refusal}`;
}

/**
 * Chooses the node for a restore: that of the true copy if it is up, or else that of the volume's companions (see
 * `listCompanionVolumes`), or else the best one for their tasks. The ranking prefers, in this order: a manager if only
 * managers may get the backup password, room for the most tasks, the fewest existing copies, and the fewest other
 * tasks. With `mustSuitTasks`, only a node on which the tasks could start counts. A user's restore does without that,
 * since the user can still bring what the node lacks. Throws RESTORE_IMPOSSIBLE.
 */
export function chooseRestoreTargetNode(view: StoreView, volume: Volume, { mustSuitTasks = false } = {}): Node {
  const companions = listRestoreCompanions(view, volume);
  const requiredNodeId = [volume.node_id, ...companions.map(getFutureNodeId)].find((id) => isNodeUp(view, id));
  const group = [volume, ...companions];
  const explainUnfit = (node: Node): string | undefined =>
    (node.id === requiredNodeId ? [volume] : group)
      .map((each) => explainUnfitRestoreNode(view, each, node))
      .find((why) => why !== undefined) ?? (mustSuitTasks ? explainUnstartableTasks(view, volume, node) : undefined);
  const candidates = [...view.nodes.values()].filter(({ id }) => requiredNodeId === undefined || id === requiredNodeId);
  const tasks = group.flatMap((each) => listTasksNeedingVolume(view, each).map(({ task }) => task));
  const isPasswordForManagersOnly = group.some((each) => needsManagersOnlyPassword(view, each));
  const rank = ({ id }: Node): number[] => [
    Number(isPasswordForManagersOnly && !isOrBecomesManager(view.nodes.get(id))),
    tasks.filter((task) => !fitsOnNode(view, task, id)).length,
    group.filter((each) => findCopyOnNode(each, id)).length,
    [...view.tasks.byNode(id)].filter(isDesiredToRun).length,
  ];
  const fitting = candidates.filter((node) => explainUnfit(node) === undefined);
  const node = pickBestNode(fitting, rank);
  if (node) return node;
  const reasons = formatShortList(candidates.flatMap((each) => explainUnfit(each) ?? []).sort());
  throw swarmError('RESTORE_IMPOSSIBLE', { name: formatRecordName(volume), why: `no node can take it (${reasons})` });
}

/**
 * Whether the volume's backup target has a password that only managers may get, because that password also protects the
 * backups of the managers' own state.
 */
function needsManagersOnlyPassword(view: StoreView, { policy, backup_status: status }: Volume): boolean {
  const target = view.backupTargets.byName(status.restored?.target ?? policy.backup?.target ?? '');
  return target !== undefined && findReservingTarget(view, target) !== undefined;
}

/** Returns the node with the lowest rank. Ranks are compared lexicographically, and the id breaks a tie. */
export function pickBestNode(nodes: readonly Node[], rank: (node: Node) => number[]): Node | undefined {
  const ranked = nodes.map((node) => ({ node, numbers: rank(node) }));
  ranked.sort(
    (a, b) =>
      a.numbers.map((number, at) => number - (b.numbers[at] ?? 0)).find((difference) => difference !== 0) ??
      (a.node.id < b.node.id ? -1 : 1),
  );
  return ranked[0]?.node;
}
