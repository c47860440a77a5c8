/** What the schedule of default backups has beyond any other. Pure. */
import { MINUTE, parseTime, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { hasChanged, listUses, type DataUse } from '../../../model/dataset/use.js';
import { isHostFolder, resolveDevice } from '../../../model/directories/directory.js';
import { isWithin } from '../../../model/host-paths/binds.js';
import { isBuiltIn } from '../../../model/volume/built-in.js';
import { hasTaskData } from '../../../model/volume/host-folder.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { BackupStatus, StackBackup, Volume } from '../../../proto/types.js';
import { isMisplaced, listHolderRequests } from '../../data/backups/built-in/holders.js';
import { findActiveSkip } from '../../data/backups/built-in/skips.js';
import { withBackupStatus } from '../../data/backups/repository.js';
import { buildVolumeUpdate } from '../../rules/volumes/operation.js';
import type { StoreChange, StoreMoment, StoreView } from '../../store/types.js';
import { listBackupSetVolumes } from './contents.js';

/** Lets a database finish its first start, and a move or a restore settle. */
const EXTRA_SET_DELAY: Millis = MINUTE;

/**
 * Returns when the stack's schedule begins, which is at once if it is known to have data. Until then, the stack costs
 * nothing. Returns Infinity if its sets would have no volume with data.
 */
export function computeScheduleStart(view: StoreView, stack: string): Millis {
  const changed = listUses(view.datasets.byStack(stack)).filter(hasChanged);
  // An anonymous volume has no dataset, and gets its record with its first data.
  const isWritten = ({ backup_status: status, ...record }: Volume): boolean =>
    record.anonymous !== null ||
    status.last_good_at !== '' ||
    status.restored !== null ||
    changed.some((use) => isUseOfRecord(use, record));
  return Math.min(
    ...listBackupSetVolumes(view, stack)
      .filter(hasTaskData)
      .map((volume) => (isWritten(volume) ? -Infinity : parseTime(volume.created_at) + limits.unwritten_volume_ms)),
  );
}

function isUseOfRecord(use: DataUse, { name, host_folder }: Pick<Volume, 'name' | 'host_folder'>): boolean {
  const directory = resolveDevice(use);
  return host_folder ? isHostFolder(directory) && isWithin(directory.path, host_folder.path) : use.volume === name;
}

/**
 * Returns when a set is due before its next turn, since some data has no repository in a good place, or has been
 * replaced. There is one such set between two turns, since no node may have room for a better place.
 */
export function computeExtraSetTime(view: StoreView, { id, status, history }: StackBackup): Millis {
  const attempts = history.filter(({ kind, requested_at }) => kind === 'backup' && requested_at >= status.last_turn);
  if (attempts.length >= 2) return Infinity;
  const volumes = listBackupSetVolumes(view, id).filter((volume) => !findActiveSkip(volume));
  const isDue =
    volumes.some(({ backup_status }) => backup_status.has_other_data) ||
    (volumes.length > 0 && listHolderRequests(view, id, volumes, true).some((request) => isMisplaced(view, request)));
  const last = Math.max(parseTime(status.last_turn), ...history.slice(-1).map(({ ended_at }) => parseTime(ended_at)));
  return isDue ? last + EXTRA_SET_DELAY : Infinity;
}

/** Whether a scheduled set would leave out all volumes. */
export const isEverythingSkipped = ({ view, now }: StoreMoment, stack: string): boolean =>
  listBackupSetVolumes(view, stack).every((volume) => findActiveSkip(withSkipReviewed(volume, now)));

/** Returns the writes that bring the volumes' skips up to date. Those that are due by `retriesUntil` are tried again. */
export const planSkipReview = (view: StoreView, stack: string, retriesUntil: Millis): StoreChange[] =>
  listBackupSetVolumes(view, stack).flatMap((volume) => {
    const next = withSkipReviewed(volume, retriesUntil);
    return next === volume ? [] : buildVolumeUpdate(next);
  });

function withSkipReviewed(volume: Volume, retriesUntil: Millis): Volume {
  const { skip } = volume.backup_status;
  if (!isBuiltIn(volume.policy.backup)) return volume;
  const isDue = skip !== null && parseTime(skip.retry_at) <= retriesUntil;
  return isDue ? withBackupStatus(volume, { skip: { ...skip, retry_at: '' } }) : volume;
}

/** A stack is skipped if all its volumes are. That explains why its last set has failed. */
export function withStackSkip(view: StoreView, stack: string, status: BackupStatus): BackupStatus {
  const skips = listBackupSetVolumes(view, stack).map((volume) => findActiveSkip(volume) ?? null);
  const skip = skips.includes(null) ? null : (skips[0] ?? null);
  const next = skip ? { ...status, skip, failure: '', given_up: '' } : { ...status, skip };
  return isSameMessage(next, status) ? status : next;
}
