/** The rules for default sets whose stack or volumes also have an `x-backup`. Pure. */
import { replacesDefaultBackups } from '../../../model/stack/backup.js';
import { isPartialSet } from '../../../model/stack/partial-set.js';
import { getVolumeActivity } from '../../../model/volume/activity.js';
import { isBackupReachable } from '../../../model/volume/built-in.js';
import type { RestoreStackRequest } from '../../../proto/gen/swarm/v1/RestoreStackRequest.js';
import type { BackupSet, Volume } from '../../../proto/types.js';
import { findSetPolicy, isDefaultBackupView } from '../../rules/volumes/default-backup-view.js';
import type { StoreView } from '../../store/types.js';

/** Returns the stored record, if the volume's default backups are secondary. */
function findSecondary(view: StoreView, id: string): Volume | undefined {
  const stored = isDefaultBackupView(view) ? view.source.volumes.get(id) : undefined;
  return stored?.secondary ? stored : undefined;
}

/**
 * Whether a set is complete without the volume, since only the volume has an `x-backup`. That is the cure for a volume
 * that default backups skip, so it must not make their sets partial.
 */
export const isOptionalVolume = (view: StoreView, stack: string, { id }: { id: string }): boolean =>
  findSecondary(view, id)?.stacks.includes(stack) === false;

/** Such work may take hours, and must not cost the other volumes their sets. */
export const isBusyWithOwnBackup = (view: StoreView, volume: Volume): boolean =>
  findSecondary(view, volume.id) !== undefined &&
  ['backup', 'test', 'scheduled test'].includes(getVolumeActivity(volume, view) ?? '');

/** Whether a user has accepted the volume's data in a backup of its `x-backup`, after the last good default backup. */
export const wasAcceptedSince = (view: StoreView, { id, backup_status }: Volume): boolean =>
  findSecondary(view, id)?.history.some(
    ({ accept, state, ended_at }) => accept && state === 'succeeded' && ended_at > backup_status.last_good_at,
  ) ?? false;

/**
 * Returns the stored records of the volumes that the sets of the stack's `x-backup` have, but that get no default
 * backups.
 */
export function listVolumesWithoutDefault(view: StoreView, stack: string): Volume[] {
  if (!isDefaultBackupView(view) || !view.source.stackBackups.get(stack)?.secondary) return [];
  return [...view.source.volumes.values()].filter(
    ({ stacks, has_data, has_driver, policy: { backup } }) =>
      stacks.includes(stack) && has_data && !has_driver && backup && replacesDefaultBackups(backup),
  );
}

/**
 * Returns the target of the stack's `x-backup` if a restore must leave out the secondary sets: a test is not about
 * them, and their holder may be down. Otherwise returns "".
 */
export function findSoleTarget(view: StoreView, { stack, set, test }: RestoreStackRequest): string {
  const status = view.stackBackups.get(stack)?.secondary?.status;
  const isLeftOut = status && set === '' && (test || !isBackupReachable(status, view.nodes));
  return (isLeftOut && findSetPolicy(view, stack)?.target) || '';
}

/** Whether `sets` have a complete one that is later than all in the target of the `x-backup`, which may then be away. */
export function hasNewestSecondarySet(view: StoreView, stack: string, sets: readonly BackupSet[]): boolean {
  const { status, secondary } = view.stackBackups.get(stack) ?? {};
  // A target without a set of this cluster may have those of another.
  if (!status?.last_good_at || !secondary || secondary.status.last_good_at <= status.last_good_at) return false;
  return sets.some((set) => set.id === secondary.status.last_snapshot && !set.is_unreachable && !isPartialSet(set));
}
