/**
 * Keeps the users of a tmpfs volume on one node, since each node has its own memory behind the name. A tmpfs group is
 * the services with a single task that are connected by such volumes. This is a preference, never a requirement: if no
 * node suits the whole group, its tasks run apart. Pure.
 */
import { getPublishedPorts } from '../../../model/network/needs.js';
import { isAwayForReboot } from '../../../model/node/reboot.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import { listNodeIndependentVolumeNames, writesToVolume } from '../../../model/volume/names.js';
import { buildFirstSlotTask } from '../../../model/volume/policy.js';
import { listTmpfsVolumes } from '../../../model/volume/tmpfs.js';
import { makeTask } from '../../../proto/objects.js';
import type { Node, Service, Task } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { resolveSlotVersion } from '../tasks/slot-version.js';
import { hasTerminated, isOnLostNode } from '../tasks/task.js';
import { findSlotDataNode } from '../volumes/data-node.js';
import { buildNodeInfoWithout } from './node-fit.js';
import { NodeInfo } from './node-info.js';
import { findAvailableDataNode } from './pod-requirement.js';
import { TaskRequirements } from './task-requirements.js';
import { VolumePlacement } from './volume-placement.js';

export interface TmpfsMember {
  /** In the version that its next task would have. */
  service: Service;
  tasks: readonly Task[];
  /** The newest task that has a node that is up, and is desired to run. */
  current: Task | undefined;
  /** Where it runs, or has been asked to move. "" if that is not known yet. */
  nodeId: string;
  /** Its next task, which is never stored. */
  next: Task;
  requirements: TaskRequirements;
  /** The nodes to which its volumes limit it. Undefined if they do not. */
  dataNodeIds: readonly string[] | undefined;
}

/** Returns the tmpfs volumes that tie the service to others. */
function listTyingVolumes({ id, spec, stopped }: Service): string[] {
  if (stopped || spec.mode.replicated?.replicas !== 1 || spec.task_template.container_spec.mounts.length === 0)
    return [];
  return listTmpfsVolumes(buildFirstSlotTask(spec, id));
}

/** Returns the other services of the service's group. */
export function listTmpfsPeers(service: Service, view: StoreView): Service[] {
  const names = new Set(listTyingVolumes(service));
  if (names.size === 0) return [];
  const others = [...view.services.values()].filter(({ id }) => id !== service.id);
  const candidates = others.map((other) => ({ other, volumes: listTyingVolumes(other) }));
  const peers = new Set<Service>();
  // The iteration also visits the names that it adds.
  for (const name of names) {
    for (const { other, volumes } of candidates.filter((candidate) => candidate.volumes.includes(name))) {
      peers.add(other);
      for (const volume of volumes) names.add(volume);
    }
  }
  return [...peers];
}

/** Returns undefined if the service shares no tmpfs volume. */
export function findTmpfsGroup(service: Service, view: StoreView): TmpfsGroup | undefined {
  const peers = listTmpfsPeers(service, view);
  return peers.length > 0 ? new TmpfsGroup([service, ...peers], view) : undefined;
}

/** Returns conditions for the task's node that take precedence over the scheduler's ranking, best first. */
export function listTmpfsPreferences(task: Task, view: StoreView): ((node: Node) => boolean)[] {
  const service = task.node_id === '' ? view.services.get(task.service_id) : undefined;
  const group = service && findTmpfsGroup(service, view);
  if (!group) return [];
  const hasPeer = ({ id }: Node): boolean =>
    group.members.some((member) => member.service.id !== task.service_id && member.nodeId === id);
  return [(node) => hasPeer(node) && group.fits(node), (node) => group.fits(node), hasPeer];
}

export class TmpfsGroup {
  /** Sorted by name. */
  readonly members: readonly TmpfsMember[];
  readonly #view: StoreView;

  constructor(services: readonly Service[], view: StoreView) {
    this.#view = view;
    this.members = services
      .toSorted((a, b) => (a.spec.name < b.spec.name ? -1 : 1))
      .map((service) => buildMember(service, view));
  }

  /** Whether all members could run on the node, beside the other tasks that are there. */
  fits(node: Node): boolean {
    if (isAwayForReboot(node)) return false;
    const ownTaskIds = this.members.flatMap(({ tasks }) => tasks.map(({ id }) => id));
    return fitTogether(this.members, buildNodeInfoWithout(this.#view, node, ownTaskIds));
  }

  /** Whether each member could run on some node, but no node could run them all, even without other tasks. */
  get isForcedApart(): boolean {
    const nodes = [...this.#view.nodes.values()];
    const fitOnSomeNode = (members: readonly TmpfsMember[]): boolean =>
      nodes.some((node) => fitTogether(members, new NodeInfo(node)));
    return !fitOnSomeNode(this.members) && this.members.every((member) => fitOnSomeNode([member]));
  }
}

/** Adds the members' tasks to `info`, so that their reservations and host ports count against each other. */
function fitTogether(members: readonly TmpfsMember[], info: NodeInfo): boolean {
  for (const { next, requirements, dataNodeIds } of members) {
    if (dataNodeIds?.includes(info.id) === false || !requirements.fits(info)) return false;
    info.add({ ...next, assigned_generic_resources: info.chooseGenericResources(next) });
  }
  return true;
}

function buildMember(stored: Service, view: StoreView): TmpfsMember {
  const tasks = [...view.tasks.byService(stored.id)].filter(({ desired_state }) => desired_state !== 'remove');
  const service = resolveSlotVersion(tasks, stored, view);
  const current = tasks.findLast(
    (task) => isDesiredToRun(task) && task.node_id !== '' && !hasTerminated(task) && !isOnLostNode(task, view),
  );
  const blank = makeTask({
    id: `next-${service.id}`,
    service_id: service.id,
    service_name: service.spec.name,
    service_labels: service.spec.labels,
    slot: tasks.at(-1)?.slot ?? 1,
    desired_state: 'ready',
    ports: getPublishedPorts(service.spec),
    follows: (current ?? tasks.at(-1))?.id ?? '',
    data_node_id: findSlotDataNode(tasks, service, view),
  });
  const next = { ...blank, spec: service.spec.task_template };
  return {
    service,
    tasks,
    current,
    nodeId: current?.relocation?.node_id ?? current?.node_id ?? '',
    next,
    requirements: TaskRequirements.forTask(next, view),
    dataNodeIds: listDataNodeIds(next, view),
  };
}

/** A task that may start elsewhere without its data still never gives that up for the sake of its group. */
function listDataNodeIds(task: Task, view: StoreView): string[] | undefined {
  const volumes = new VolumePlacement(view, task);
  if (volumes.isPinned) return volumes.listPreferredNodes();
  const nodeId = writesLocalVolume(task) ? findAvailableDataNode(task, view) : undefined;
  return nodeId === undefined ? undefined : [nodeId];
}

const writesLocalVolume = (task: Task): boolean =>
  listNodeIndependentVolumeNames(task).some((name) => writesToVolume(task, name));
