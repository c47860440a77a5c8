/** Decides how long a held repository stays, and which one gives way when a holder lacks room. Pure. */
import { parseTime, type Millis } from '../../../../lib/clock.js';
import { limits } from '../../../../lib/limits.js';
import { parseBackupSetRepositoryId } from '../../../../model/stack/backup.js';
import { getPinExpiry, listPins } from '../../../../model/stack/pinned-sets.js';
import { isBeingBackedUp, isBeingRestored } from '../../../../model/volume/activity.js';
import { resolveOnLossPolicy } from '../../../../model/volume/binding.js';
import { isBuiltIn } from '../../../../model/volume/built-in.js';
import { isTrueCopyLost } from '../../../../model/volume/fallbacks.js';
import type { EvictableRepository } from '../../../../model/volume/calls/holder.js';
import { isUnknownRepository } from '../../../../model/volume/held.js';
import type { HeldRepository } from '../../../../proto/types.js';
import { findSetPolicy } from '../../../rules/volumes/default-backup-view.js';
import type { StoreChange, StoreView } from '../../../store/types.js';
import {
  buildSubjectWrites,
  getLastGoodTime,
  hasLastGoodBackup,
  NO_HOLDER,
  NO_SUBJECT,
  toAbsent,
  toDiscarded,
  toRetired,
} from './records.js';

/** Returns the policy by which the subject is backed up now. */
function findPolicy(view: StoreView, subject: string): { target: string } | undefined {
  const stack = parseBackupSetRepositoryId(subject);
  if (stack !== undefined) return view.stackBackups.get(stack) && findSetPolicy(view, stack);
  const volume = view.volumes.get(subject);
  return (volume?.has_data && (volume.in_use || isBeingBackedUp(volume)) && volume.policy.backup) || undefined;
}

/** Whether the repository may have all that is left of a volume: its node is lost, and nobody has given it up, or it is unknown. */
export function mayBeOnlyCopy(view: StoreView, record: HeldRepository): boolean {
  if (isUnknownRepository(record)) return true;
  // A restore of unknown volumes begins with their sets.
  if (record.retired_at !== '' && parseBackupSetRepositoryId(record.volume_id) !== undefined)
    return Iterator.from(view.heldRepositories.values()).some(
      (each) => isUnknownRepository(each) && each.stack === record.stack,
    );
  const volume = view.volumes.get(record.volume_id);
  if (!volume || !record.last_good) return false;
  if (isBeingRestored(volume)) return true;
  const isAwaited = volume.has_data && resolveOnLossPolicy(volume, view.cluster()) !== 'empty';
  // While its holder is away, the status names an earlier backup, or none.
  const { last_good_at } = volume.backup_status;
  const isLater = last_good_at === '' || getLastGoodTime(record) > parseTime(last_good_at);
  return isAwaited && isTrueCopyLost(volume, view) && (hasLastGoodBackup(view, record) || isLater);
}

/** A former repository has the last good backup until the new one, or the stack's own target, has a later one. */
const isNeeded = (view: StoreView, record: HeldRepository): boolean =>
  mayBeOnlyCopy(view, record) || (hasLastGoodBackup(view, record) && findPolicy(view, record.volume_id) !== undefined);

/** A retired repository stays for as long as its last backups would have. */
function computeExpiry(view: StoreView, record: HeldRepository, now: Millis): Millis {
  if (record.retired_at === '' || isNeeded(view, record)) return Infinity;
  if (!record.is_created) return now;
  const retiredAt = parseTime(record.retired_at);
  const pins = listPins(view.stackBackups.get(record.stack), now).filter(({ since }) => parseTime(since) <= retiredAt);
  return Math.max(retiredAt + limits.retired_repository_ms, ...pins.map(getPinExpiry));
}

/** Returns the writes that are due for the repositories of one subject. */
export function planUpkeep(view: StoreView, subject: string, now: Millis): StoreChange[] {
  const hasEnded = subject !== NO_SUBJECT && !isBuiltIn(findPolicy(view, subject));
  const records = view.heldRepositories
    .byVolume(subject)
    .map((record) => (view.nodes.get(record.node_id) ? record : toAbsent(record, now)))
    .map((record) => (hasEnded ? toRetired(record, now) : record))
    .map((record) => (computeExpiry(view, record, now) <= now ? toDiscarded(record) : record))
    .filter(({ volume_id, node_id }) => volume_id !== NO_SUBJECT || node_id !== NO_HOLDER);
  return buildSubjectWrites(view, subject, records);
}

export const isDiscarded = ({ volume_id, retired_at }: HeldRepository): boolean =>
  volume_id === NO_SUBJECT && retired_at === '';

/** The repositories of a holder in the order in which they give way. Within a group, the largest comes first. */
export interface GivingWayOrder {
  /** A later backup is elsewhere, or the data is no longer backed up. */
  dispensable: HeldRepository[];
  /** These first lose their older backups, and only then their last good one. */
  needed: HeldRepository[];
}

/** What may be the only copy of a volume never gives way. */
export function orderForGivingWay(view: StoreView, nodeId: string): GivingWayOrder {
  const records = view.heldRepositories
    .byNode(nodeId)
    .filter((record) => !isDiscarded(record) && !mayBeOnlyCopy(view, record))
    .sort((a, b) => b.bytes - a.bytes);
  const isDispensable = (record: HeldRepository): boolean =>
    record.retired_at !== '' && !isNeeded(view, record) && !isOnlyOffHostCopy(view, record);
  return {
    dispensable: records.filter(isDispensable),
    needed: records.filter((record) => !isDispensable(record) && record.is_created),
  };
}

/** A later backup on the data's own node does not replace one that survives that node. */
function isOnlyOffHostCopy(view: StoreView, { volume_id, node_id, last_good }: HeldRepository): boolean {
  const volume = view.volumes.get(volume_id);
  if (!volume || !last_good || node_id === volume.node_id || !findPolicy(view, volume_id)) return false;
  return volume.backup_status.holder_ids.join() === volume.node_id;
}

/** Returns what a holder may remove by itself, sorted by id. */
export function listEvictable(view: StoreView, nodeId: string): EvictableRepository[] {
  const { dispensable, needed } = orderForGivingWay(view, nodeId);
  return [...dispensable, ...needed]
    .map((record) => ({
      id: record.id,
      isNeeded: needed.includes(record),
      isDataLocal: view.volumes.get(record.volume_id)?.node_id === nodeId,
    }))
    .sort((a, b) => a.id.localeCompare(b.id));
}
