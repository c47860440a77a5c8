/**
 * Finds volume records (the `Volume` objects in the store), and the tasks that use them. A record names the node with
 * the true copy. One volume name can have several records if services keep separate data under it.
 */
import { swarmError } from '../../../lib/errors.js';
import { formatShortList } from '../../../lib/short-list.js';
import { suggestName } from '../../../lib/suggestion.js';
import { cleanPath } from '../../../model/host-paths/entries.js';
import { hasStarted, isAtLeast, isTerminal } from '../../../model/task/state.js';
import { formatFolderRecordName } from '../../../model/volume/host-folder.js';
import { selectIntendedVolumes, createNodeNameLookup, formatVolumeRef } from '../../../model/volume/refs.js';
import type { Service, Task, Volume } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { getNodeName, resolveNode } from '../objects/resolve.js';
import { mountsVolume } from './stored-mounts.js';

/**
 * Finds a volume by its name or host path, its id, NODE:NAME, or :ID (see `formatExactVolumeRef`). If several records have the name,
 * `selectIntendedVolumes` keeps those that a user most likely means. Throws NOT_FOUND and VOLUME_AMBIGUOUS.
 */
export function resolveVolume(view: StoreView, ref: string): Volume {
  // If a name has several records, one of them has that name as its id. Only the form :ID is sure to find that record.
  const exact = ref.startsWith(':') ? view.volumes.get(ref.slice(1)) : undefined;
  if (exact) return exact;
  const colonIndex = ref.startsWith('/') ? -1 : ref.indexOf(':');
  const given = ref.slice(colonIndex + 1);
  const name = given.startsWith('/') ? formatFolderRecordName(cleanPath(given)) : given;
  const nodeId = colonIndex > 0 ? resolveNode(view, ref.slice(0, colonIndex)).id : undefined;
  const named = [...view.volumes.byName(name)].filter(({ node_id }) => nodeId === undefined || node_id === nodeId);
  const found = selectIntendedVolumes(named);
  if (found.length > 1) {
    const refs = formatShortList(found.map((volume) => formatStoredVolumeRef(view, volume)));
    throw swarmError('VOLUME_AMBIGUOUS', { name, count: found.length, refs });
  }
  const volume = found[0] ?? view.volumes.get(ref);
  if (volume) return volume;
  const suggestion = suggestName(
    name,
    [...view.volumes.values()].map((each) => each.name),
  );
  throw swarmError('NOT_FOUND', { kind: 'volume', ref }, { suggestion });
}

/** Returns how a user names the volume in a command. */
export const formatStoredVolumeRef = (view: StoreView, volume: Volume): string =>
  formatVolumeRef(volume, [...view.volumes.byName(volume.name)], createNodeNameLookup(view));

/**
 * Returns the record under which this data was last backed up (`restored` names that backup), if that is another record
 * with the same volume name. That happens, for example, after a user has made the data of another record the true copy
 * of this one.
 */
export function findFormerRecord(
  view: StoreView,
  { id, name, backup_status: { restored } }: Volume,
): Volume | undefined {
  const origin = restored ? view.volumes.get(restored.volume_id) : undefined;
  return origin?.name === name && origin.id !== id ? origin : undefined;
}

/** Returns an unused id for a new record: `preferred`, with a number appended if necessary. */
export function findFreeId(preferred: string, isTaken: (id: string) => boolean): string {
  let id = preferred;
  for (let number = 2; isTaken(id); number++) id = `${preferred}-${number}`;
  return id;
}

/** Returns the node's name, or its id if it was removed. */
export function formatNodeName(view: StoreView, nodeId: string): string {
  const node = view.nodes.get(nodeId);
  return (node && getNodeName(node)) || nodeId;
}

/** Returns the tasks that may have a container using the true copy, even if its node is down. */
export function listTasksOnTrueCopy(view: StoreView, { name, node_id }: Pick<Volume, 'name' | 'node_id'>): Task[] {
  return [...view.tasks.byVolume(name)].filter(
    (task) => task.node_id === node_id && isAtLeast(task.status.state, 'assigned') && !isTerminal(task.status.state),
  );
}

/**
 * Whether the task may have written to the true copy, rather than to an earlier copy on the same node. The mark tells
 * them apart. A volume without a mark ("") cannot tell, so any task that started on its node counts.
 */
export function hasUsedTrueCopy(task: Task, { name, node_id, mark }: Volume): boolean {
  if (task.node_id === '' || task.node_id !== node_id || !hasStarted(task)) return false;
  return mark === '' || task.volume_marks[name] === mark || !isTerminal(task.status.state);
}

/**
 * Returns the stored services that are bound to the record: their tasks are placed on the node with the true copy. A
 * service that has dropped the volume stays in the record, but counts only as long as no other one uses the volume.
 */
export function listBoundServices(view: StoreView, { name, services }: Volume): Service[] {
  const stored = services.flatMap((service) => view.services.byName(service) ?? []);
  if (stored.length <= 1) return stored;
  const users = stored.filter((service) => usesVolume(view, service, name));
  return users.length > 0 ? users : stored;
}

const usesVolume = (view: StoreView, { id, spec }: Service, name: string): boolean =>
  mountsVolume({ id, spec }, name) ||
  [...view.tasks.byVolume(name)].some((task) => task.service_id === id && !isTerminal(task.status.state));
