/** Moves the state of default backups when they become secondary, or cease to be. Pure. */
import {
  isBeingBackedUp,
  isDefaultBackup,
  isInBuiltInSet,
  isPartOfBuiltInSet,
} from '../../../model/volume/activity.js';
import { isBuiltIn } from '../../../model/volume/built-in.js';
import { SECONDARY_BACKUPS_LEVEL } from '../../../model/features/levels.js';
import { makeVolume } from '../../../proto/objects.js';
import type { BackupPolicy, BackupStatus, StackBackup, Volume } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { getClusterLevel } from '../objects/levels.js';

/** How default backups cover a volume. */
export interface DefaultCoverage {
  policy: BackupPolicy;
  stacks: string[];
}

export const allowsSecondaryBackups = (view: StoreView): boolean => getClusterLevel(view) >= SECONDARY_BACKUPS_LEVEL;

const makeStatus = (): BackupStatus => makeVolume({}).backup_status;

const isOfDefaultBackups = ({ holder_ids, skip }: BackupStatus): boolean => holder_ids.length > 0 || skip !== null;

/** Returns `status` with the fields of `own` that are about the volume's data, and not about a target. */
function withDataFields(status: BackupStatus, own: BackupStatus): BackupStatus {
  const { restore_failure, is_too_old, lost_at, automatic_restore, is_backup_due, archive } = own;
  return { ...status, restore_failure, is_too_old, lost_at, automatic_restore, is_backup_due, archive };
}

/** `volume` has its new policy already. */
export function withSecondaryBackups(view: StoreView, volume: Volume, coverage: DefaultCoverage | undefined): Volume {
  const { secondary, policy, backup_status: own, history } = volume;
  const isWanted = coverage !== undefined && !isBuiltIn(policy.backup) && allowsSecondaryBackups(view);
  if (secondary && isWanted) return { ...volume, secondary: { ...secondary, ...coverage } };
  if (secondary) return isBeingBackedUp(volume) ? volume : withoutSecondaryBackups(volume, secondary);
  // The result of such a backup is about to be written to `backup_status`.
  if (!isWanted || (isBeingBackedUp(volume) && !isInBuiltInSet(volume))) return volume;
  if (!isOfDefaultBackups(own)) return { ...volume, secondary: { ...coverage, status: makeStatus(), history: [] } };
  const { restored, has_other_data, write_gap } = own;
  return {
    ...volume,
    backup_status: withDataFields({ ...makeStatus(), restored, has_other_data, write_gap }, own),
    history: history.filter(({ kind }) => kind !== 'backup'),
    secondary: { ...coverage, status: withDataFields(own, makeStatus()), history: history.filter(isPartOfBuiltInSet) },
  };
}

/** The status stays for as long as it names a backup, since that may be the newest. */
function withoutSecondaryBackups(volume: Volume, secondary: NonNullable<Volume['secondary']>): Volume {
  const { policy, backup_status: own } = volume;
  if (replacesStatus(secondary.status, own, policy.backup))
    return { ...volume, backup_status: withDataFields(secondary.status, own), secondary: null };
  const isKept = !isBuiltIn(policy.backup) && secondary.status.holder_ids.length > 0;
  return { ...volume, secondary: isKept ? { ...secondary, policy: null, stacks: [] } : null };
}

/** A default backup must not stand in for an `x-backup` that is overdue, but only for one that has never been made. */
const replacesStatus = (
  secondary: BackupStatus,
  own: BackupStatus,
  policy: { target: string } | null | undefined,
): boolean => secondary.last_good_at > own.last_good_at && (isBuiltIn(policy) || own.last_good_at === '');

/** Returns the record of a stack whose default sets have become secondary. */
export function withSecondarySets(record: StackBackup): StackBackup {
  const { status, history, partial_set, unsaved_since } = record;
  const isMoved = isOfDefaultBackups(status) || isBuiltIn(partial_set) || unsaved_since !== '';
  const blank = { status: makeStatus(), history: [], partial_set: null, unsaved_since: '' };
  if (!isMoved) return { ...record, secondary: blank };
  return {
    ...record,
    ...blank,
    history: history.filter((past) => !isDefaultBackup(past)),
    secondary: { status, history: history.filter(isDefaultBackup), partial_set, unsaved_since },
  };
}

/** Returns the record of a stack whose default sets have ended, or are its only ones by `policy`. */
export function withoutSecondarySets(record: StackBackup, policy: { target: string } | undefined): StackBackup {
  const { secondary } = record;
  if (!secondary || !replacesStatus(secondary.status, record.status, policy)) return { ...record, secondary: null };
  return { ...record, ...secondary, history: record.history, secondary: null };
}
