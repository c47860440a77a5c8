/**
 * Plans the move of a volume to another node: which other volumes must move with it, and whether their services can run
 * there. Pure.
 */
import { swarmError, type SwarmError } from '../../../lib/errors.js';
import { someOf } from '../../../lib/some-of.js';
import { VOLUMES_LEVEL } from '../../../model/features/table.js';
import { portsOf } from '../../../model/network/needs.js';
import { isJob } from '../../../model/service/mode.js';
import { isTerminal, isWanted } from '../../../model/task/state.js';
import { activityOf, futureNodeOf } from '../../../model/volume/activity.js';
import { bindingsOf, sharesName } from '../../../model/volume/binding.js';
import { standbyFallback } from '../../../model/volume/fallbacks.js';
import { volumeNamesOf } from '../../../model/volume/names.js';
import { placeOfData } from '../../../model/volume/sharing.js';
import { makeTask } from '../../../proto/objects.js';
import type { Node, Service, Task, Volume } from '../../../proto/types.js';
import { whyVolumeClosed } from '../objects/containers.js';
import { Demands } from './demands.js';
import type { NodeInfo } from './node-info.js';
import { nodeWithout } from './place.js';
import { peersOf } from '../tasks/pods.js';
import { boundServices, shownNode } from '../volumes/find.js';
import { sharingOperation } from '../volumes/operation.js';
import type { StoreView } from '../../store/types.js';

export interface MovePlan {
  nodeId: string;
  /** The volumes that are not on the destination node yet, beginning with the requested one. */
  volumes: Volume[];
  /** For each slot that follows the volumes, a task as its service would create it now. */
  slots: MovingSlot[];
}

interface MovingSlot {
  task: Task;
  /** Whether the slot has a task now. Otherwise it needs no room. */
  isActive: boolean;
}

/**
 * Returns the plan for a move to the node, or to the best one if `nodeId` is "". Throws MOVE_NEEDLESS, MOVE_REFUSED,
 * VOLUME_CLOSED.
 */
export function planMove(view: StoreView, volume: Volume, nodeId: string): MovePlan {
  const { name } = volume;
  if (nodeId !== '' && nodeId === volume.node_id && volume.has_data)
    throw swarmError('MOVE_NEEDLESS', { name, node: shownNode(view, nodeId) });
  const { volumes, slots } = groupOf(view, volume);
  for (const each of volumes) if (each === volume || each.node_id !== nodeId) checkSource(view, each);
  const planFor = ({ id }: Node): MovePlan => ({
    nodeId: id,
    volumes: volumes.filter(({ node_id }) => node_id !== id),
    slots,
  });
  const moving = [...view.volumes.values()].filter((each) => activityOf(each, view) === 'move');
  const verdicts = [...view.nodes.values()]
    .filter(({ id }) => (nodeId === '' ? id !== volume.node_id : id === nodeId))
    .map((node) => ({ node, ...verdictOn(view, node, planFor(node), moving) }))
    .sort((a, b) => a.load - b.load || (a.node.id < b.node.id ? -1 : 1));
  const best = verdicts.find(({ refusals }) => refusals.length === 0);
  if (best) return planFor(best.node);
  const reasons = verdicts.map(({ node, refusals }) => `${shownNode(view, node.id)} (${refusals.join('; ')})`);
  if (nodeId === '') throw refused(name, reasons.length > 0 ? `no node can take it: ${someOf(reasons)}` : ALONE);
  throw refused(name, `${shownNode(view, nodeId)} cannot take it: ${verdicts[0]?.refusals.join('; ') ?? REMOVED}`);
}

const ALONE = 'the swarm has no other node';
const REMOVED = 'the node was removed';
const refused = (name: string, why: string): SwarmError => swarmError('MOVE_REFUSED', { name, why });

/**
 * Returns the volume, and transitively all volumes that a task needs together with one of them, with those tasks'
 * slots.
 */
function groupOf(view: StoreView, first: Volume): Omit<MovePlan, 'nodeId'> {
  const volumes = new Map([[first.id, first]]);
  const slots = new Map<string, MovingSlot>();
  for (const volume of volumes.values()) {
    const needed = formerSiblingsOf(view, volume);
    for (const service of boundServices(view, volume)) {
      const own = movingSlotsOf(view, service, volume);
      for (const moving of [...own, ...own.flatMap(({ task }) => movingPodSlotsOf(view, service, task.slot))]) {
        const { task } = moving;
        const { spec } = view.services.get(task.service_id) ?? service;
        slots.set(`${task.service_id} ${task.slot}`, moving);
        needed.push(...bindingsOf(task, spec, view).flatMap((binding) => binding.volume ?? []));
      }
    }
    for (const each of needed) if (each.has_data && !volumes.has(each.id)) volumes.set(each.id, each);
  }
  return { volumes: [...volumes.values()], slots: [...slots.values()] };
}

/**
 * Returns the other volumes of a removed service. When it is deployed again, it only finds its data if all its volumes
 * are still on one node.
 */
function formerSiblingsOf(view: StoreView, { services, node_id, in_use }: Volume): Volume[] {
  if (in_use) return [];
  return [...view.volumes.values()].filter(
    (other) => !other.in_use && other.node_id === node_id && other.services.some((name) => services.includes(name)),
  );
}

/** Returns the other tasks of the slot's pod (those that share its network namespace), which move with it. */
function movingPodSlotsOf(view: StoreView, service: Service, slot: number): MovingSlot[] {
  return peersOf(service, view).map((peer) => ({
    task: nextTaskOf(peer, slot),
    isActive: [...view.tasks.bySlot(peer.id, slot)].some(isWanted),
  }));
}

const nextTaskOf = ({ id, spec }: Service, slot: number): Task => ({
  ...makeTask({ service_id: id, service_name: spec.name, service_labels: spec.labels, slot, ports: portsOf(spec) }),
  spec: spec.task_template,
  desired_state: 'running',
});

function movingSlotsOf(view: StoreView, service: Service, volume: Volume): MovingSlot[] {
  const { id, spec } = service;
  const own = [...view.tasks.byVolume(volume.name)].filter(({ service_id }) => service_id === id);
  const slot = isJob(spec) ? 1 : (own.at(-1)?.slot ?? 1);
  const task = nextTaskOf(service, slot);
  if (!volumeNamesOf(task).includes(volume.name)) return [];
  const active = own.filter((each) => isWanted(each) && !isTerminal(each.status.state));
  // A replica that has never found room beside the others must not keep them from moving.
  const placed = active.filter((each) => placeOfData(each) !== '');
  if (placed.length === 0 || !sharesName(spec, volume.name, task)) return [{ task, isActive: active.length > 0 }];
  return placed.map((each) => ({ task: { ...task, slot: each.slot }, isActive: true }));
}

function checkSource(view: StoreView, volume: Volume): void {
  const { name } = volume;
  const closed = whyVolumeClosed(view, name);
  if (closed) throw swarmError('VOLUME_CLOSED', { name, why: closed });
  const why = whyUnmovable(view, volume);
  if (why) throw refused(name, why);
}

function whyUnmovable(view: StoreView, volume: Volume): string {
  const { has_driver, survey, has_data, services, in_use, node_id } = volume;
  if (has_driver) return 'it has a driver or options, so its data does not belong to one node';
  if (volume.missing !== 'present' || survey === 'after_recovery')
    return 'it is not certain where its data is. "swarm status" says why, and what to do';
  if (!has_data) return survey === 'done' ? 'no task has used it yet, so it has no data' : SURVEY_DUE;
  if (in_use && services.length === 0)
    return 'its service has several tasks, each of which uses the copy of its own node. With x-shared, they use one copy, and move with it. "swarm volume cp" copies one';
  const node = view.nodes.get(node_id);
  const name = shownNode(view, node_id);
  if (node?.status.state !== 'ready')
    return `its data is on ${name}, which is ${node ? 'down' : 'removed'}. ${standbyFallback(volume) ? '"swarm status" says how its standby can take over' : '"swarm volume restore" brings back a backup'}`;
  return isTooOld(node) ? `${name} runs an older version of swarm-ts: update it` : '';
}

const SURVEY_DUE = 'the managers are still checking which nodes have it. Try again in a few seconds';
const isTooOld = ({ description }: Node): boolean => (description?.feature_level ?? 0) < VOLUMES_LEVEL;

/**
 * Returns the reasons against moving to the node, and its `load`: the number of its tasks, including those that other
 * moves will bring.
 */
function verdictOn(
  view: StoreView,
  node: Node,
  { volumes, slots }: MovePlan,
  moving: readonly Volume[],
): { refusals: string[]; load: number } {
  const info = nodeWithout(view, node, []);
  for (const { task } of comingTo(view, node.id, moving, volumes)) reserve(info, task);
  const load = info.activeTasks;
  if (node.status.state !== 'ready') return { refusals: ['it is down'], load };
  if (node.spec.availability !== 'active') return { refusals: [`its availability is ${node.spec.availability}`], load };
  if (isTooOld(node)) return { refusals: ['it runs an older version of swarm-ts'], load };
  const refusals = volumes.flatMap(({ name }) =>
    [...view.volumes.byName(name)]
      .filter(({ node_id }) => node_id === node.id)
      .map(({ id }) => `it has separate data in a volume ${name}, as ${id}`),
  );
  for (const { task, isActive } of slots) {
    const demands = Demands.of(task, view);
    const fits = isActive ? demands.fits(info) : demands.suits(info);
    if (!fits) refusals.push(`the service ${task.service_name} cannot run there: ${demands.refusals(info).join(', ')}`);
    else if (isActive) reserve(info, task);
  }
  return { refusals, load };
}

/** Returns the tasks that will follow other volumes to the node. */
function comingTo(view: StoreView, nodeId: string, moving: readonly Volume[], own: readonly Volume[]): MovingSlot[] {
  return moving
    .filter((volume) => futureNodeOf(volume) === nodeId && sharingOperation(view, volume)[0] === volume)
    .filter(({ id }) => !own.some((volume) => volume.id === id))
    .flatMap((volume) => groupOf(view, volume).slots)
    .filter(({ isActive }) => isActive);
}

function reserve(info: NodeInfo, task: Task): void {
  const hasRoom = new Demands(task).hasRoom(info);
  info.add({ ...task, assigned_generic_resources: hasRoom ? info.assign(task) : [] });
}
