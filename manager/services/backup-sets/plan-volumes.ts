/**
 * Plans where the volumes of a stack backup (a "backup set") are restored: for each saved volume (`SetVolume`), it
 * chooses a node and a volume record in this cluster. A saved volume lists the `services` whose tasks must run on its
 * node. If it lists none, it is the private copy that one replica had on its own node. Pure.
 */
import { swarmError } from '../../../lib/errors.js';
import { formatShortList } from '../../../lib/short-list.js';
import { looksClustered } from '../../../model/disruption/members.js';
import { isSchedulable } from '../../../model/node/schedulable.js';
import { fitsPlacement } from '../../../model/service/placement.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import { isServiceBoundTo } from '../../../model/volume/copies.js';
import { formatRecordName, listRecordNames } from '../../../model/volume/host-folder.js';
import { getDataStoreName } from '../../../model/volume/membership.js';
import { type MountingTask } from '../../../model/volume/names.js';
import { buildSlotTasks } from '../../../model/volume/policy.js';
import { makeVolume } from '../../../proto/objects.js';
import type { Node, Service, SetVolume, Task, Volume } from '../../../proto/types.js';
import { pickBestNode } from '../../data/backups/nodes.js';
import { findFreeId, formatNodeName } from '../../rules/volumes/find.js';
import type { StoreView } from '../../store/types.js';
import { buildLastingTask, RestoreCapacityPlan } from './plan-capacity.js';

export interface RestoredVolumePlacement {
  source: SetVolume;
  /** The existing volume record, or a new one. */
  record: Volume;
  nodeId: string;
}

/**
 * A pod is a service with the sidecars that join its network namespace (their `network_owner`). It has the name of that
 * service.
 */
const getPodName = ({ spec }: Service): string => spec.task_template.network_owner || spec.name;

/**
 * Volumes that must be on the same node, and the slots that mount them together. Each slot is written as its number, a
 * space, and the name of its pod. For a replica's private copy, the name of its old node replaces the number. For
 * example: "1 db" or "host-2 db".
 */
interface VolumeGroup {
  volumes: SetVolume[];
  slots: string[];
}

/**
 * `unplaced` are per-replica copies of a volume for which a smaller cluster has no node left. `shortages` describe
 * the volumes that are placed although no node has room for their tasks. Throws STACK_RESTORE_IMPOSSIBLE if any other
 * volume fits no node.
 */
export function placeRestoredVolumes(
  view: StoreView,
  stack: string,
  { volumes, services }: { volumes: readonly SetVolume[]; services: readonly Service[] },
): { placed: RestoredVolumePlacement[]; unplaced: SetVolume[]; shortages: string[] } {
  const placed: RestoredVolumePlacement[] = [];
  const unplaced: SetVolume[] = [];
  const shortages: string[] = [];
  const capacity = new RestoreCapacityPlan(view, stack);
  const nodes = [...view.nodes.values()].filter((node) => isSchedulable(node));
  const wasOn = ({ volumes }: VolumeGroup, { id }: Node): boolean =>
    volumes.some(({ node }) => node === formatNodeName(view, id));
  const isOn = ({ volumes }: VolumeGroup, { id }: Node): boolean =>
    volumes.some((source) => findStoredRecord(view, source, [])?.node_id === id);
  // Groups that can stay on their present node choose first, and then those whose original node still exists, so that
  // no other group takes their room.
  const rankByMissingNode = (group: VolumeGroup): number =>
    nodes.some((node) => isOn(group, node)) ? 0 : nodes.some((node) => wasOn(group, node)) ? 1 : 2;
  for (const group of groupColocatedVolumes(volumes, services).sort(
    (a, b) => rankByMissingNode(a) - rankByMissingNode(b),
  )) {
    const members = group.volumes.map((source) => ({ source, stored: findStoredRecord(view, source, placed) }));
    const mountingServices = services.filter((service) =>
      group.slots.some((slot) => slot.endsWith(` ${getPodName(service)}`)),
    );
    const hasNamesake = ({ source: { name }, stored }: (typeof members)[number], { id }: Node): boolean =>
      placed.some(({ source, nodeId }) => source.name === name && nodeId === id) ||
      [...view.volumes.byName(name)].some(
        (other) => other !== stored && other.node_id === id && (other.in_use || !other.host_folder),
      );
    // A node's own settings serve as well as those of another.
    const refusesData = (node: Node): boolean =>
      members.some((member) => member.source.host_folder?.is_written !== false && hasNamesake(member, node));
    /**
     * The replicated data stores, such as etcd, to which these services belong. Their members (`peers`) should get
     * different nodes.
     */
    const dataStoreNames = mountingServices
      .filter(({ spec }) => looksClustered(spec))
      .map(({ spec }) => getDataStoreName(spec));
    const peers = services
      .filter(({ spec }) => dataStoreNames.includes(getDataStoreName(spec)))
      .map(({ spec }) => spec.name);
    const countPeers = ({ id }: Node): number =>
      placed.filter(({ source, nodeId }) => nodeId === id && source.services.some((name) => peers.includes(name)))
        .length;
    const tasks = listBoundTasks(group, mountingServices);
    const node = pickBestNode(
      nodes.filter((node) => mountingServices.every((service) => fitsPlacement(node, service)) && !refusesData(node)),
      (node) => [
        Number(capacity.explainShortage(node, tasks) !== undefined),
        -members.filter(({ stored }) => stored?.node_id === node.id).length,
        countPeers(node),
        Number(!wasOn(group, node)),
        placed.filter(({ nodeId }) => nodeId === node.id).length,
        [...view.tasks.byNode(node.id)].filter(isDesiredToRun).length,
      ],
    );
    if (node) {
      const shortage = capacity.explainShortage(node, tasks);
      const names = formatShortList(group.volumes.map(formatRecordName));
      if (shortage !== undefined)
        shortages.push(
          `no ready and active node has room for the tasks that need ${names}: ${formatNodeName(view, node.id)} cannot take ${shortage}`,
        );
      capacity.reserve(node, tasks);
    }
    for (const { source, stored } of members) {
      if (node && hasNamesake({ source, stored }, node)) continue;
      if (node) placed.push({ source, nodeId: node.id, record: stored ?? createRecord(view, source, placed) });
      else if (source.services.length === 0 && placed.some((other) => other.source.name === source.name))
        unplaced.push(source);
      else {
        const why = `no node can take the volume ${formatRecordName(source)}. It must be ready, active and up to date, suit all services that mount it, and have no separate data under this name`;
        throw swarmError('STACK_RESTORE_IMPOSSIBLE', { stack, why });
      }
    }
  }
  return { placed, unplaced, shortages };
}

/** Returns the tasks that must run on the group's node. A replica's private copy binds none. */
function listBoundTasks({ volumes, slots }: VolumeGroup, services: readonly Service[]): Task[] {
  if (volumes.every((volume) => volume.services.length === 0)) return [];
  return services.flatMap((service) =>
    [...new Set(slots)]
      .filter((slot) => slot.endsWith(` ${getPodName(service)}`))
      .flatMap((slot) => buildLastingTask(service, slot) ?? []),
  );
}

function groupColocatedVolumes(volumes: readonly SetVolume[], services: readonly Service[]): VolumeGroup[] {
  let groups: VolumeGroup[] = [];
  for (const volume of volumes) {
    const isReplicaCopy = volume.services.length === 0;
    const isOwner = ({ service_name, slot }: MountingTask): boolean =>
      volume.anonymous?.service === service_name && [0, slot].includes(volume.anonymous.slot);
    const slots = services
      .filter(({ spec }) => isReplicaCopy || volume.services.includes(spec.name))
      .flatMap((service) =>
        buildSlotTasks(service.spec)
          .filter((task) => isOwner(task) || listRecordNames(task).includes(volume.name))
          .map(({ slot }) => `${isReplicaCopy ? volume.node : slot} ${getPodName(service)}`),
      );
    const overlapping = [
      ...groups.filter((group) => group.slots.some((slot) => slots.includes(slot))),
      { volumes: [volume], slots },
    ];
    const merged = {
      volumes: overlapping.flatMap((group) => group.volumes),
      slots: overlapping.flatMap((group) => group.slots),
    };
    groups = [...groups.filter((group) => !overlapping.includes(group)), merged];
  }
  return groups;
}

function findStoredRecord(
  view: StoreView,
  source: SetVolume,
  placed: readonly RestoredVolumePlacement[],
): Volume | undefined {
  const sameName = [...view.volumes.byName(source.name)].filter(
    (candidate) => !placed.some(({ record }) => record === candidate),
  );
  return (
    sameName.find((candidate) => source.services.some((service) => isServiceBoundTo(candidate, service))) ??
    sameName.find(({ node_id }) => formatNodeName(view, node_id) === source.node) ??
    sameName.find(({ id, services }) => id === source.id || services.length === 0)
  );
}

function createRecord(view: StoreView, { id, name }: SetVolume, placed: readonly RestoredVolumePlacement[]): Volume {
  const isTaken = (id: string): boolean =>
    view.volumes.get(id) !== undefined || placed.some(({ record }) => record.id === id);
  return makeVolume({ id: isTaken(id) ? findFreeId(`${name}@restored`, isTaken) : id, name });
}
