/**
 * Default backups are "secondary" where they go on beside a rarer `x-backup`. The record of the volume or stack then has
 * their status and history in `secondary`, and all its other fields are about the `x-backup`. The `select` functions
 * return the record with one of the two in the usual fields, and without `secondary`, so that the rules about backups
 * need to know only one. Such a record must not be stored. Pure.
 */
import { parseTime } from '../../lib/clock.js';
import type { BackupStatus, Node, StackBackup, Volume, VolumeOperation } from '../../proto/types.js';
import { isDefaultBackup, isPartOfBuiltInSet } from './activity.js';
import { BUILT_IN_TARGET, isBackupReachable, isBuiltIn } from './built-in.js';
import { appendToHistory, type PastOperation } from './routine-backups.js';

export interface NodeLookup {
  get(id: string): Node | undefined;
}

/** A move or a restore concerns the backups in both targets. */
const mergeHistories = <Operation extends { kind: string; ended_at: string }>(
  own: readonly Operation[],
  secondary: readonly Operation[],
): Operation[] =>
  [...own.filter(({ kind }) => kind !== 'backup'), ...secondary].sort(
    (a, b) => parseTime(a.ended_at) - parseTime(b.ended_at),
  );

/** Returns the volume as default backups see it. One that has only an `x-backup` is in none of their sets. */
export function selectDefaultBackups(volume: Volume): Volume {
  const { secondary, policy, stacks, history } = volume;
  if (!secondary) return isBuiltIn(policy.backup) || stacks.length === 0 ? volume : { ...volume, stacks: [] };
  return {
    ...volume,
    policy: { ...policy, backup: secondary.policy },
    stacks: secondary.stacks,
    backup_status: secondary.status,
    history: mergeHistories(history, secondary.history),
    secondary: null,
  };
}

/** The same for the record of a stack. */
export function selectDefaultSets(record: StackBackup): StackBackup {
  const { secondary, history } = record;
  if (!secondary) return record;
  return { ...record, ...secondary, history: mergeHistories(history, secondary.history), secondary: null };
}

/** Returns the volume with the status and history of the backups in this target. */
export const selectBackupsInTarget = (volume: Volume, reference: { target: string } | null | undefined): Volume =>
  volume.secondary && isBuiltIn(reference)
    ? { ...selectDefaultBackups(volume), policy: volume.policy, stacks: volume.stacks }
    : volume;

/**
 * Returns the volume with the status and history of the backups that a recovery would use. Without `nodes`, all holders
 * count as up.
 */
export function selectNewestBackups(volume: Volume, nodes?: NodeLookup): Volume {
  if (!volume.secondary) return volume;
  const [own, { status }] = [volume.backup_status, volume.secondary];
  const isUsable = !hasBackup(own) || !nodes || isBackupReachable(status, nodes);
  return isUsable && isNewer(status, own)
    ? selectBackupsInTarget(volume, { target: BUILT_IN_TARGET })
    : { ...volume, secondary: null };
}

/** Whether a restore could read a backup of the volume now, as far as that depends on nodes. */
export const canReadBackup = (volume: Volume, nodes: NodeLookup): boolean =>
  isBackupReachable(selectNewestBackups(volume, nodes).backup_status, nodes);

const hasBackup = ({ last_good_at, restored }: BackupStatus): boolean => last_good_at !== '' || restored !== null;

/** A backup of the present data beats the one that it was restored from, and that beats one of other data. */
function isNewer(secondary: BackupStatus, own: BackupStatus): boolean {
  const rank = (status: BackupStatus): number =>
    !hasBackup(status) ? 0 : status.has_other_data ? 1 : status.restored ? 2 : 3;
  if (rank(secondary) !== rank(own)) return rank(secondary) > rank(own);
  return own.restored ? isBuiltIn(own.restored) : secondary.last_good_at > own.last_good_at;
}

/** Whether the volume has a good backup in any target. */
export const hasAnyGoodBackup = ({ backup_status, secondary }: Volume): boolean =>
  backup_status.last_good_at !== '' || Boolean(secondary?.status.last_good_at);

/** For a change of the data, which concerns the backups in both targets. */
export const withBothStatuses = (volume: Volume, change: Partial<BackupStatus>): Volume => ({
  ...volume,
  backup_status: { ...volume.backup_status, ...change },
  secondary: volume.secondary && { ...volume.secondary, status: { ...volume.secondary.status, ...change } },
});

/** Returns the operations that have ended, from both histories. */
export const listPastOperations = <Operation>(
  record: { history: Operation[]; secondary: { history: Operation[] } | null } | undefined,
): Operation[] => [...(record?.history ?? []), ...(record?.secondary?.history ?? [])];

/** Appends an operation that has ended to the history in which it belongs. */
export function withPastOperation<
  Operation extends PastOperation,
  Owner extends { history: Operation[]; secondary: { history: Operation[] } | null },
>(record: Owner, ended: Operation, isDefault: boolean): Owner {
  const { history, secondary } = record;
  return secondary && isDefault
    ? { ...record, secondary: { ...secondary, history: appendToHistory(secondary.history, ended) } }
    : { ...record, history: appendToHistory(history, ended) };
}

/** Reverses `selectDefaultBackups`: returns the record to store, given the changed selection. */
export function mergeDefaultBackups(stored: Volume, changed: Volume): Volume {
  const { secondary, policy, stacks, backup_status: own } = stored;
  if (!secondary) return { ...changed, stacks };
  // Only the default backups know for how long the one that was restored stays.
  const isRestoredGone = isBuiltIn(own.restored) && !changed.backup_status.restored;
  return {
    ...changed,
    ...{ policy, stacks },
    backup_status: isRestoredGone ? { ...own, restored: null } : own,
    history: appendOthers<VolumeOperation>(stored.history, changed.history, isPartOfBuiltInSet),
    secondary: { ...secondary, status: changed.backup_status, history: changed.history.filter(isPartOfBuiltInSet) },
  };
}

/** Reverses `selectDefaultSets`. */
export function mergeDefaultSets(stored: StackBackup, changed: StackBackup): StackBackup {
  if (!stored.secondary) return changed;
  const { status, history, partial_set, unsaved_since } = changed;
  return {
    ...changed,
    ...{ status: stored.status, partial_set: stored.partial_set, unsaved_since: stored.unsaved_since },
    history: appendOthers(stored.history, history, isDefaultBackup),
    secondary: { status, history: history.filter(isDefaultBackup), partial_set, unsaved_since },
  };
}

/** Appends what has ended in the selection, and is no default backup. */
const appendOthers = <Operation extends PastOperation>(
  stored: Operation[],
  changed: readonly Operation[],
  isDefault: (operation: Operation) => boolean,
): Operation[] =>
  changed
    .filter((past) => !isDefault(past) && !stored.some(({ id }) => id === past.id))
    .reduce((history, past) => appendToHistory(history, past), stored);

/** Whether the backup set has the volume. The status of a stack names a set for as long as its data is unchanged. */
export const isInSecondarySet = ({ secondary }: Volume, set: string): boolean =>
  secondary?.history.some(
    ({ id, previous_set, round, state }) =>
      state === 'succeeded' && set === (round === 'unchanged' ? previous_set : id),
  ) ?? false;
