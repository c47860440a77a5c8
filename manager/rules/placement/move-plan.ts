/**
 * Plans the move of a volume to another node: which other volumes must move with it, and whether their services can run
 * there. A service is "bound" to a local volume if its tasks must run where the data is. Pure.
 */
import { swarmError, type SwarmError } from '../../../lib/errors.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { formatShortList } from '../../../lib/short-list.js';
import { getPublishedPorts } from '../../../model/network/needs.js';
import { explainUnschedulable, isSchedulable } from '../../../model/node/schedulable.js';
import { isJob } from '../../../model/service/mode.js';
import { isTerminal, isDesiredToRun } from '../../../model/task/state.js';
import { getVolumeActivity, getFutureNodeId } from '../../../model/volume/activity.js';
import {
  listVolumeBindings,
  resolveOnLossPolicy,
  resolveSharing,
  sharesVolumeName,
} from '../../../model/volume/binding.js';
import { hasDivergedCopyOnNode } from '../../../model/volume/copies.js';
import { listRecoveryOptions } from '../../../model/volume/doubts.js';
import { findStandbyFallback, listFallbacks } from '../../../model/volume/fallbacks.js';
import { listNodeIndependentVolumeNames } from '../../../model/volume/names.js';
import { buildSlotTasks } from '../../../model/volume/policy.js';
import { getDataNodeId } from '../../../model/volume/sharing.js';
import { makeTask } from '../../../proto/objects.js';
import type { Node, Service, Task, Volume } from '../../../proto/types.js';
import { explainVolumeCopyDenial } from '../objects/containers.js';
import { TaskRequirements } from './task-requirements.js';
import type { NodeInfo } from './node-info.js';
import { buildNodeInfoWithout, reserveResources } from './node-fit.js';
import { listPodPeers } from '../tasks/pods.js';
import { listSlotAnonymousVolumes } from '../tasks/anonymous-volumes.js';
import { listBoundServices, formatNodeName, formatStoredVolumeRef } from '../volumes/find.js';
import { listOperationVolumes } from '../volumes/operation.js';
import { adviseOnSplitCopy } from '../volumes/split-advice.js';
import type { StoreView } from '../../store/types.js';
import { formatVolumeSetting } from '../../../model/service/label-settings.js';

export interface VolumeMovePlan {
  nodeId: string;
  /** The volumes that are not on the destination node yet, beginning with the requested one. */
  volumes: Volume[];
  /** For each slot that follows the volumes, a task as its service would create it now. */
  slots: MovingSlot[];
}

interface MovingSlot {
  task: Task;
  /** Whether the slot has a task now. Otherwise it needs no free resources on the node. */
  isActive: boolean;
}

/**
 * Returns the plan for a move to the node, or to the best one if `nodeId` is "". Throws MOVE_NEEDLESS if the volume is
 * already there, VOLUME_CLOSED if its data may not be copied off its node, and MOVE_REFUSED for any other obstacle.
 */
export function planMove(view: StoreView, volume: Volume, nodeId: string): VolumeMovePlan {
  const { name } = volume;
  if (nodeId !== '' && nodeId === volume.node_id && volume.has_data)
    throw swarmError('MOVE_NEEDLESS', { name, node: formatNodeName(view, nodeId) });
  const { volumes, slots } = collectMoveGroup(view, volume);
  for (const member of volumes) if (member === volume || member.node_id !== nodeId) checkVolumeCanLeave(view, member);
  const buildPlan = ({ id }: Node): VolumeMovePlan => ({
    nodeId: id,
    volumes: volumes.filter(({ node_id }) => node_id !== id),
    slots,
  });
  const volumesInOtherMoves = [...view.volumes.values()].filter((member) => getVolumeActivity(member, view) === 'move');
  const evaluations = [...view.nodes.values()]
    .filter(({ id }) => (nodeId === '' ? id !== volume.node_id : id === nodeId))
    .map((node) => {
      const { refusals, load } = evaluateNode(view, node, buildPlan(node), volumesInOtherMoves);
      // Only a user who names the node may have its split copy set aside.
      const splits = nodeId === '' ? volumes.flatMap((each) => explainSplitCopyOnNode(view, each, node.id) ?? []) : [];
      // The replicas of a removed service may each need a node of their own once it is deployed again.
      const peers = listVolumesOfSameRemovedService(view, { ...volume, node_id: node.id }).length;
      return { node, peers, load, refusals: refusals.length > 0 ? refusals : splits };
    })
    .sort((a, b) => a.peers - b.peers || a.load - b.load || (a.node.id < b.node.id ? -1 : 1));
  const best = evaluations.find(({ refusals }) => refusals.length === 0);
  if (best) return buildPlan(best.node);
  const reasons = evaluations.map(({ node, refusals }) => `${formatNodeName(view, node.id)} (${refusals.join('; ')})`);
  if (nodeId === '')
    throw createMoveError(
      name,
      reasons.length > 0 ? `no node can take it: ${formatShortList(reasons)}` : NO_OTHER_NODE,
    );
  throw createMoveError(
    name,
    `${formatNodeName(view, nodeId)} cannot take it: ${evaluations[0]?.refusals.join('; ') ?? NODE_REMOVED}`,
  );
}

const NO_OTHER_NODE = 'the swarm has no other node';
const NODE_REMOVED = 'the node was removed';
const createMoveError = (name: string, why: string): SwarmError => swarmError('MOVE_REFUSED', { name, why });

/**
 * Returns the volume, and transitively all volumes that a task needs together with one of them, with those tasks'
 * slots.
 */
export function collectMoveGroup(view: StoreView, first: Volume): Omit<VolumeMovePlan, 'nodeId'> {
  const volumes = new Map([[first.id, first]]);
  const slots = new Map<string, MovingSlot>();
  for (const volume of volumes.values()) {
    const neededVolumes = listVolumesOfSameRemovedService(view, volume);
    for (const service of listBoundServices(view, volume)) {
      const serviceSlots = listMovingSlots(view, service, volume);
      for (const movingSlot of [
        ...serviceSlots,
        ...serviceSlots.flatMap(({ task }) => listMovingPodSlots(view, service, task.slot)),
      ]) {
        const { task } = movingSlot;
        const owner = view.services.get(task.service_id) ?? service;
        slots.set(`${task.service_id} ${task.slot}`, movingSlot);
        neededVolumes.push(...listVolumeBindings(task, owner, view).flatMap((binding) => binding.volume ?? []));
      }
    }
    for (const each of neededVolumes) if (each.has_data && !volumes.has(each.id)) volumes.set(each.id, each);
  }
  return { volumes: [...volumes.values()], slots: [...slots.values()] };
}

/**
 * If the volume belonged to a service that was removed, returns that service's volumes on the same node. When the
 * service is deployed again, it only finds its data if all its volumes are still on one node.
 */
function listVolumesOfSameRemovedService(view: StoreView, { services, node_id, in_use }: Volume): Volume[] {
  if (in_use) return [];
  return [...view.volumes.values()].filter(
    (other) => !other.in_use && other.node_id === node_id && other.services.some((name) => services.includes(name)),
  );
}

/** Returns the other tasks of the slot's pod (those that share its network namespace), which move with it. */
function listMovingPodSlots(view: StoreView, service: Service, slot: number): MovingSlot[] {
  return listPodPeers(service, view).map((peer) => ({
    task: buildNextTask(view, peer, slot),
    isActive: [...view.tasks.bySlot(peer.id, slot)].some(isDesiredToRun),
  }));
}

const buildNextTask = (view: StoreView, { id, spec }: Service, slot: number): Task => ({
  ...makeTask({
    service_id: id,
    service_name: spec.name,
    service_labels: spec.labels,
    slot,
    ports: getPublishedPorts(spec),
    anonymous_volumes: listSlotAnonymousVolumes(view, spec, { slot }),
  }),
  spec: spec.task_template,
  desired_state: 'running',
});

function listMovingSlots(view: StoreView, service: Service, volume: Volume): MovingSlot[] {
  const { id, spec } = service;
  const serviceTasks = [...view.tasks.byVolume(volume.name)].filter(({ service_id }) => service_id === id);
  const findNamingSlot = (): number | undefined =>
    buildSlotTasks(spec).find((each) => listNodeIndependentVolumeNames(each).includes(volume.name))?.slot;
  const slot = isJob(spec) ? 1 : (volume.anonymous?.slot ?? serviceTasks.at(-1)?.slot ?? findNamingSlot() ?? 1);
  const task = buildNextTask(view, service, slot);
  if (!listNodeIndependentVolumeNames(task).includes(volume.name)) return [];
  const active = serviceTasks.filter((each) => isDesiredToRun(each) && !isTerminal(each.status.state));
  // Count only replicas that have a node. A replica that never found free resources on the old node must not keep the
  // others from moving.
  const placed = active.filter((each) => getDataNodeId(each) !== '');
  if (placed.length === 0 || !sharesVolumeName(resolveSharing(service), volume.name, task))
    return [{ task, isActive: active.length > 0 }];
  return placed.map((each) => ({ task: buildNextTask(view, service, each.slot), isActive: true }));
}

function checkVolumeCanLeave(view: StoreView, volume: Volume): void {
  const { name } = volume;
  const denial = explainVolumeCopyDenial(view, name);
  if (denial) throw swarmError('VOLUME_CLOSED', { name, why: denial });
  const why = explainUnmovableVolume(view, volume);
  if (why) throw createMoveError(name, why);
}

/**
 * Returns why the volume cannot leave its node, or "" if it can. `volume.missing` is 'present' while that node has the
 * data. `volume.survey` is the state of the managers' check of which nodes have the volume; it is 'after_recovery' if
 * the managers were restored from a backup. The stack file key `x-shared` makes all tasks of a service use one copy of
 * the volume.
 */
function explainUnmovableVolume(view: StoreView, volume: Volume): string {
  const { has_driver, survey, has_data, services, in_use, node_id } = volume;
  if (has_driver) return 'it has a driver or options, so its data does not belong to one node';
  if (volume.missing !== 'present' || survey === 'after_recovery')
    return 'it is not certain where its data is. "swarm status" says why, and what to do';
  if (!has_data) return survey === 'done' ? 'no task has used it yet, so it has no data' : SURVEY_PENDING;
  if (in_use && services.length === 0)
    return `its service has several tasks, each of which uses the copy of its own node. With ${formatVolumeSetting('x-shared', 'true', volume.name)}, they use one copy, and move with it. "swarm volume cp" copies one`;
  const node = view.nodes.get(node_id);
  const name = formatNodeName(view, node_id);
  if (node?.status.state !== 'ready')
    return `its data is on ${name}, which is ${node ? 'down' : 'removed'}. ${adviseOnLostVolume(view, volume)}`;
  return '';
}

function adviseOnLostVolume(view: StoreView, volume: Volume): string {
  if (findStandbyFallback(volume)) return '"swarm status" says how its standby can take over';
  return listFallbacks(volume, view)[0]?.kind === 'copy'
    ? `Without that node, ${listRecoveryOptions(volume, view).join(', or ')}`
    : '"swarm volume restore" brings back a backup';
}

const SURVEY_PENDING = 'the managers are still checking which nodes have it. Try again in a few seconds';

/**
 * Returns the reasons against moving to the node, and its `load`: the number of its tasks, including those that other
 * moves will bring.
 */
function evaluateNode(
  view: StoreView,
  node: Node,
  { volumes, slots }: VolumeMovePlan,
  volumesInOtherMoves: readonly Volume[],
): { refusals: string[]; load: number } {
  const info = buildNodeInfoWithout(view, node, []);
  const incoming = listIncomingVolumes(view, node.id, volumesInOtherMoves, volumes);
  for (const { task, isActive } of incoming.flatMap((volume) => collectMoveGroup(view, volume).slots))
    if (isActive) reserveResources(info, task);
  const load = info.activeTasks;
  if (!isSchedulable(node)) return { refusals: [explainUnschedulable(node)], load };
  const refusals = volumes.flatMap(({ name }) =>
    [...view.volumes.byName(name)]
      .filter(({ node_id }) => node_id === node.id)
      .map(({ id }) => `it has separate data in a volume ${name}, as ${id}`),
  );
  const ofSlots = listSlotRefusals(view, info, slots);
  if (ofSlots.length === 0)
    return {
      refusals: [...refusals, ...slots.flatMap(({ task }) => explainReplicaLimit(view, task, node.id) ?? [])],
      load,
    };
  // The other move may be waiting for a quorum member that only this one can bring back.
  const isTaken =
    incoming.length > 0 && listSlotRefusals(view, buildNodeInfoWithout(view, node, []), slots).length === 0;
  const moves = (isTaken ? incoming : []).map((volume) => {
    const ref = shellQuote(formatStoredVolumeRef(view, volume));
    return `that counts the move of ${volume.name}, which "swarm volume cancel ${ref}" stops`;
  });
  return { refusals: [...refusals, ...ofSlots, ...moves], load };
}

/** The data of a replica keeps its place on the node also while that replica has no task, as in a stopped service. */
function explainReplicaLimit(view: StoreView, task: Task, nodeId: string): string | undefined {
  const [limit, spec] = [task.spec.placement?.max_replicas ?? 0, view.services.get(task.service_id)?.spec];
  if (limit === 0 || !spec) return undefined;
  const ownNames = listNodeIndependentVolumeNames(task);
  const isOnNode = (volume: Volume): boolean =>
    volume.has_data && volume.services.includes(spec.name) && getFutureNodeId(volume) === nodeId;
  const peers = buildSlotTasks(spec).flatMap(
    (other) =>
      listNodeIndependentVolumeNames(other).find(
        (name) => !ownNames.includes(name) && [...view.volumes.byName(name)].some(isOnNode),
      ) ?? [],
  );
  return peers.length < limit
    ? undefined
    : `the service ${spec.name} cannot run there: max replicas per node is ${limit}, and it has ${formatShortList(peers)}`;
}

/** Returns why the tasks of the slots could not all run on the node. Adds those that could to `info`. */
export function listSlotRefusals(view: StoreView, info: NodeInfo, slots: readonly MovingSlot[]): string[] {
  const refusals: string[] = [];
  for (const { task, isActive } of slots) {
    const requirements = TaskRequirements.forTask(task, view);
    const fits = isActive ? requirements.fits(info) : requirements.fitsEmptyNode(info);
    if (!fits)
      refusals.push(
        `the service ${task.service_name} cannot run there: ${requirements.listRejections(info).join(', ')}`,
      );
    else if (isActive) reserveResources(info, task);
  }
  return refusals;
}

/**
 * Returns why a move would set aside a copy on the node that may have newer data than the one that moves. The
 * data of a volume with `x-on-loss: empty` is dispensable.
 */
function explainSplitCopyOnNode(view: StoreView, volume: Volume, nodeId: string): string | undefined {
  if (!hasDivergedCopyOnNode(volume, nodeId) || resolveOnLossPolicy(volume, view.cluster()) === 'empty')
    return undefined;
  return `its copy of ${volume.name} may have newer data. ${adviseOnSplitCopy(view, volume, nodeId)}`;
}

/** Returns the other volumes that are moving to the node. Of those that move together, it returns only the first. */
function listIncomingVolumes(
  view: StoreView,
  nodeId: string,
  volumesInOtherMoves: readonly Volume[],
  ownVolumes: readonly Volume[],
): Volume[] {
  return volumesInOtherMoves
    .filter((volume) => getFutureNodeId(volume) === nodeId && listOperationVolumes(view, volume)[0] === volume)
    .filter(({ id }) => !ownVolumes.some((volume) => volume.id === id));
}
