/** Decides how long the cluster keeps the record of a volume. Pure. */
import { limits } from '../../../lib/limits.js';
import { volumeAllows } from '../../../model/volume/arbiter.js';
import { resolveOnLossPolicy } from '../../../model/volume/binding.js';
import { hasBoundServices, isServiceBoundTo } from '../../../model/volume/copies.js';
import type { Volume } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { listSpecsMounting } from './stored-mounts.js';

/**
 * A record is deleted when nothing uses it and no data is known, or when a bound service has taken over its copy. Data
 * on a removed node counts while it is awaited, or a stored specification mounts it.
 */
export function isWorthKeeping(view: StoreView, volume: Volume, all: readonly Volume[]): boolean {
  const { node_id, in_use, has_data, copies, backup_status } = volume;
  if (!volumeAllows(view, volume, 'change of records')) return true;
  // A `generation` of 0 means that the record never had data. It is kept so that a command that has tried to restore an
  // unknown volume can read the result in its `history`. The next survey deletes the record.
  if (volume.generation === 0 && volume.history.length > 0) return true;
  const isTakenOver = node_id !== '' && all.some((other) => other.node_id === node_id && hasBoundServices(other));
  if (!hasBoundServices(volume) && isTakenOver) return false;
  const hasNode = view.nodes.get(node_id) !== undefined;
  return (
    in_use ||
    (has_data && (hasNode || isAwaited(view, volume) || mayBeUsedAgain(view, volume, all))) ||
    copies.length > 0 ||
    backup_status.last_good_at !== '' ||
    hasHeldBackup(view, volume)
  );
}

/** The status names no backup while its holder is removed. That host may join again, with all that is left of the data. */
export const hasHeldBackup = (view: StoreView, { id, has_data }: Volume): boolean =>
  has_data && view.heldRepositories.byVolume(id).some(({ last_good }) => last_good);

/** Whether any later service must wait for this data on a removed node, as it would if the node were only down. */
function isAwaited(view: StoreView, volume: Volume): boolean {
  const isLost = (each: Volume): boolean =>
    !each.in_use &&
    each.has_data &&
    !each.has_driver &&
    each.services.length + each.spread_services.length > 0 &&
    !view.nodes.get(each.node_id) &&
    resolveOnLossPolicy(each, view.cluster()) !== 'empty';
  // A record that is just falling out of use is about to be written, and so is the newest.
  const index = view.volumes.get(volume.id)?.in_use ? Infinity : volume.version.index;
  const newer = [...view.volumes.values()].filter((other) => other.version.index > index && isLost(other));
  return isLost(volume) && newer.length < limits.lost_volumes_max;
}

/**
 * Whether a service may come back to the volume, as after a rename or by a rollback. It must then wait for the data. A
 * service in another record of this name has data of its own.
 */
function mayBeUsedAgain(view: StoreView, volume: Volume, all: readonly Volume[]): boolean {
  const hasOtherRecord = (service: string): boolean =>
    all.some((other) => other.id !== volume.id && isServiceBoundTo(other, service));
  return volume.services.length > 0 && listSpecsMounting(view, volume.name).some(({ name }) => !hasOtherRecord(name));
}
