/** Chooses a volume record and a node in this cluster for each volume of a backup set that is being restored. Pure. */
import { swarmError } from '../../../lib/errors.js';
import { looksClustered } from '../../../model/disruption/members.js';
import { BACKUP_SETS_LEVEL } from '../../../model/features/table.js';
import { fitsPlacement } from '../../../model/service/placement.js';
import { isWanted } from '../../../model/task/state.js';
import { isUsedBy } from '../../../model/volume/copies.js';
import { getStoreName } from '../../../model/volume/membership.js';
import { volumeNamesOf } from '../../../model/volume/names.js';
import { slotsOf } from '../../../model/volume/policy.js';
import { makeVolume } from '../../../proto/objects.js';
import type { Node, Service, SetVolume, Volume } from '../../../proto/types.js';
import { first } from '../../data/backups/nodes.js';
import { nodeLevel } from '../../rules/objects/levels.js';
import { freeId, shownNode } from '../../rules/volumes/find.js';
import type { StoreView } from '../../store/types.js';

export interface VolumePlacement {
  source: SetVolume;
  /** The existing volume record, or a new one. */
  record: Volume;
  nodeId: string;
}

export const takesTasks = (node: Node): boolean => node.status.state === 'ready' && node.spec.availability === 'active';

const podOf = ({ spec }: Service): string => spec.task_template.network_owner || spec.name;

/** Volumes that must be on the same node, and the slots that mount them together, each as "SLOT POD". */
interface Group {
  volumes: SetVolume[];
  slots: string[];
}

/**
 * `unplaced` are per-replica copies of a volume for which a smaller cluster has no node left. Throws
 * STACK_RESTORE_IMPOSSIBLE if any other volume fits no node.
 */
export function placeVolumes(
  view: StoreView,
  stack: string,
  { volumes, services }: { volumes: readonly SetVolume[]; services: readonly Service[] },
): { placed: VolumePlacement[]; unplaced: SetVolume[] } {
  const placed: VolumePlacement[] = [];
  const unplaced: SetVolume[] = [];
  const nodes = [...view.nodes.values()].filter((node) => takesTasks(node) && nodeLevel(node) >= BACKUP_SETS_LEVEL);
  const wasOn = ({ volumes }: Group, { id }: Node): boolean => volumes.some(({ node }) => node === shownNode(view, id));
  // Groups whose original node still exists choose first.
  const isHomeless = (group: Group): number => Number(!nodes.some((node) => wasOn(group, node)));
  for (const group of groupsOf(volumes, services).sort((a, b) => isHomeless(a) - isHomeless(b))) {
    const members = group.volumes.map((source) => ({ source, stored: storedRecord(view, source, placed) }));
    const users = services.filter((service) => group.slots.some((slot) => slot.endsWith(` ${podOf(service)}`)));
    const hasNamesake = ({ id }: Node): boolean =>
      members.some(
        ({ source: { name }, stored }) =>
          placed.some(({ source, nodeId }) => source.name === name && nodeId === id) ||
          [...view.volumes.byName(name)].some((other) => other !== stored && other.node_id === id),
      );
    const stores = users.filter(({ spec }) => looksClustered(spec)).map(({ spec }) => getStoreName(spec));
    const peers = services.filter(({ spec }) => stores.includes(getStoreName(spec))).map(({ spec }) => spec.name);
    const countPeers = ({ id }: Node): number =>
      placed.filter(({ source, nodeId }) => nodeId === id && source.services.some((name) => peers.includes(name)))
        .length;
    const node = first(
      nodes.filter((node) => users.every((service) => fitsPlacement(node, service)) && !hasNamesake(node)),
      (node) => [
        -members.filter(({ stored }) => stored?.node_id === node.id).length,
        countPeers(node),
        Number(!wasOn(group, node)),
        placed.filter(({ nodeId }) => nodeId === node.id).length,
        [...view.tasks.byNode(node.id)].filter(isWanted).length,
      ],
    );
    for (const { source, stored } of members) {
      if (node) placed.push({ source, nodeId: node.id, record: stored ?? newRecord(view, source, placed) });
      else if (source.services.length === 0 && placed.some((other) => other.source.name === source.name))
        unplaced.push(source);
      else {
        const why = `no node can take the volume ${source.name}. It must be ready, active and up to date, suit all services that mount it, and have no separate data under this name`;
        throw swarmError('STACK_RESTORE_IMPOSSIBLE', { stack, why });
      }
    }
  }
  return { placed, unplaced };
}

function groupsOf(volumes: readonly SetVolume[], services: readonly Service[]): Group[] {
  let groups: Group[] = [];
  for (const volume of volumes) {
    const isOfReplica = volume.services.length === 0;
    const slots = services
      .filter(({ spec }) => isOfReplica || volume.services.includes(spec.name))
      .flatMap((service) =>
        slotsOf(service.spec)
          .filter((task) => volumeNamesOf(task).includes(volume.name))
          .map(({ slot }) => `${isOfReplica ? volume.node : slot} ${podOf(service)}`),
      );
    const joined = [
      ...groups.filter((group) => group.slots.some((slot) => slots.includes(slot))),
      { volumes: [volume], slots },
    ];
    const merged = { volumes: joined.flatMap((group) => group.volumes), slots: joined.flatMap((group) => group.slots) };
    groups = [...groups.filter((group) => !joined.includes(group)), merged];
  }
  return groups;
}

function storedRecord(view: StoreView, source: SetVolume, placed: readonly VolumePlacement[]): Volume | undefined {
  const named = [...view.volumes.byName(source.name)].filter((one) => !placed.some(({ record }) => record === one));
  return (
    named.find((one) => source.services.some((service) => isUsedBy(one, service))) ??
    named.find(({ node_id }) => shownNode(view, node_id) === source.node) ??
    named.find(({ id, services }) => id === source.id || services.length === 0)
  );
}

function newRecord(view: StoreView, { id, name }: SetVolume, placed: readonly VolumePlacement[]): Volume {
  const isTaken = (id: string): boolean =>
    view.volumes.get(id) !== undefined || placed.some(({ record }) => record.id === id);
  return makeVolume({ id: isTaken(id) ? freeId(`${name}@restored`, isTaken) : id, name });
}
