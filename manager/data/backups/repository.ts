/** Helpers for restic repositories and backup statuses, shared by the backups of volumes and of the managers' state. */
import { must } from '../../../lib/assert.js';
import { parseTime, formatRfc3339, type Clock, type Millis } from '../../../lib/clock.js';
import { getErrorMessage, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { formatMillis } from '../../../lib/units.js';
import { runWithTimeout, type TimeLimit } from '../../../lib/timeout.js';
import { BUILT_IN_TARGET, isBuiltIn } from '../../../model/volume/built-in.js';
import type { ResticRepository, StoredBackup } from '../../../model/volume/calls/backup.js';
import { formatRepositoryAddress, formatRepositoryFolder } from '../../../model/volume/repository.js';
import { buildDefaultRetention } from '../../../model/volume/retention.js';
import type { BackupRetention, BackupStatus, BackupTarget, Volume, VolumeOperation } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import type { StoreView } from '../../store/types.js';
import { listCurrentRepositories } from './built-in/records.js';
import { isBuiltInRepository, toHeldRepository } from './built-in/target.js';

const DEFAULT_RETENTION = { last: 3, daily: 7, weekly: 4, monthly: 6 };

/** Returns how many backups to keep. If `keep` is unset or all its counts are 0, the default applies. */
export const getRetention = (keep: BackupRetention | null, schedule: string): BackupRetention =>
  keep && Object.values(keep).some((count) => count > 0) ? keep : buildDefaultRetention(DEFAULT_RETENTION, schedule);

export const getClusterId = (view: StoreView): string => must(view.cluster(), 'the cluster').id;

/** Returns the repository in which this cluster stores the backups of a volume. */
export function getOwnRepository(view: StoreView, { spec }: BackupTarget, volumeId: string): ResticRepository {
  const [record] = spec.name === BUILT_IN_TARGET ? listCurrentRepositories(view, volumeId) : [];
  return record ? toHeldRepository(view, record) : { target: spec, clusterId: getClusterId(view), volumeId };
}

/** The address in the built-in target stays the same when the holder changes. */
export const getRepositoryAddress = (repository: ResticRepository): string =>
  isBuiltInRepository(repository)
    ? `${BUILT_IN_TARGET}/${formatRepositoryFolder(repository)}`
    : formatRepositoryAddress(repository.target.address, repository);

/**
 * Whether no backup has used this repository yet. Only the first backup may create a repository. A repository that is
 * missing later is an error, since the cause may be an unmounted folder.
 */
export const isNewRepository = (status: BackupStatus, repository: ResticRepository): boolean =>
  status.repository !== getRepositoryAddress(repository);

/** Returns the status after a backup has stored something in the repository. */
export const withRepository = (status: BackupStatus, repository: ResticRepository): BackupStatus =>
  isNewRepository(status, repository)
    ? {
        ...status,
        repository: getRepositoryAddress(repository),
        last_snapshot: '',
        checked_at: '',
        damage: '',
        upload_since: '',
      }
    : status;

type BackupSummary = Pick<StoredBackup, 'snapshot' | 'bytes'>;

/**
 * Records a successful backup. This clears `restored` (the backup that the data was last restored from), and `suspect`
 * (the last backup, if it was empty or much smaller than before). `contentId` lets a later round see that nothing has
 * changed.
 */
export const withGoodBackup = (
  status: BackupStatus,
  backup: BackupSummary,
  began: Millis,
  contentId = '',
): BackupStatus => ({
  ...status,
  last_good_at: formatRfc3339(began),
  last_snapshot: backup.snapshot,
  last_bytes: backup.bytes,
  content_id: contentId,
  failure: '',
  given_up: '',
  restored: null,
  has_other_data: false,
  is_backup_due: false,
  suspect: null,
  skip: null,
});

/** Records that the data was still as in the last good backup at the time `checked`. */
export const withUnchangedData = (status: BackupStatus, checked: Millis): BackupStatus =>
  withGoodBackup(status, { snapshot: status.last_snapshot, bytes: status.last_bytes }, checked, status.content_id);

/**
 * A round that was given up raises an alert only through the age of the last good backup. Without such a backup, it
 * counts as a failure.
 */
export const withFailedBackup = (
  status: BackupStatus,
  message: string,
  round: VolumeOperation['round'],
): BackupStatus =>
  round === 'given_up' && status.last_good_at !== ''
    ? { ...status, given_up: message }
    : { ...status, failure: message };

/**
 * Records a suspect backup (one that is empty or much smaller than the last good one). The fields about the last good
 * backup are kept.
 */
export const withSuspectBackup = (
  status: BackupStatus,
  { snapshot, bytes }: BackupSummary,
  began: Millis,
): BackupStatus => ({
  ...status,
  suspect: { snapshot, bytes, began_at: formatRfc3339(began) },
  skip: null,
  failure: '',
  given_up: '',
});

/** What is needed to access a repository: the node that runs restic, and the means to call that node. */
export interface RepositoryCaller {
  callNode: CallNode;
  clock: Clock;
  nodeId: string;
  signal: AbortSignal;
  /** Whether nobody waits for a check or a prune. */
  isDeferrable?: boolean;
}

export const createBackupTimeLimit = (work: string, ms: Millis, signal: AbortSignal): TimeLimit => ({
  ms,
  signal,
  createTimeoutError: () => swarmError('BACKUP_OVERTIME', { work, limit: formatMillis(ms) }),
});

/** Whether the repository's integrity check is due. An empty `checked_at` means that it was never checked. */
export function isCheckDue({ checked_at: last, unpruned_bytes, last_bytes }: BackupStatus, now: Millis): boolean {
  if (last === '' || Math.abs(now - parseTime(last)) >= limits.backup_check_ms) return true;
  return unpruned_bytes >= Math.max(limits.backup_prune_bytes_min, limits.backup_prune_factor * last_bytes);
}

/**
 * Whether the first check of a repository is left to the next scheduled backup, so that no user waits for it. Only the
 * built-in target gets one within minutes. `earlier` are the repository's backups, which show if that has not come.
 */
export const mayPostponeCheck = (
  { target, automatic, earlier }: { target: string; automatic: boolean; earlier: readonly { time: string }[] },
  { checked_at }: BackupStatus,
  now: Millis,
): boolean =>
  isBuiltIn({ target }) &&
  !automatic &&
  checked_at === '' &&
  earlier.every(({ time }) => now - parseTime(time) < limits.default_backup_grace_ms);

/** Prunes and checks the repository. If that fails, the next backup tries again, and the current backup stays good. */
export async function checkRepository(
  caller: RepositoryCaller,
  repository: ResticRepository,
  before: BackupStatus,
): Promise<{ found: Partial<BackupStatus>; warnings: string[] }> {
  const { callNode, clock, nodeId, isDeferrable } = caller;
  // A check normally reads only a sample of the data. After damage was found it reads all data, since a sample might
  // miss the damaged part.
  const whole = before.damage !== '';
  try {
    const limit = createBackupTimeLimit('check', limits.backup_timeout_default_ms, caller.signal);
    const { damage } = await runWithTimeout(clock, limit, (signal) =>
      callNode(nodeId, 'backup-check', { repository, whole, ...(isDeferrable && { isDeferrable }) }, { signal }),
    );
    const warnings = damage === '' ? [] : [`the repository is damaged: ${damage}`];
    return { found: { checked_at: formatRfc3339(clock.now()), damage, unpruned_bytes: 0 }, warnings };
  } catch (error) {
    caller.signal.throwIfAborted();
    return { found: {}, warnings: [`the repository was not checked: ${getErrorMessage(error)}`] };
  }
}

/** A held repository shares a disk with tasks, so it must not keep expired data until its next check. */
export const isPruneDue = ({ held }: ResticRepository, { unpruned_bytes, last_bytes }: BackupStatus): boolean =>
  held !== undefined && unpruned_bytes >= Math.max(limits.held_prune_bytes_min, last_bytes / 2);

/** Like `checkRepository`, but reads no data. */
export async function pruneRepository(
  { callNode, nodeId, signal, isDeferrable }: RepositoryCaller,
  repository: ResticRepository,
): ReturnType<typeof checkRepository> {
  try {
    await callNode(
      nodeId,
      'backup-prune',
      { repository, forget: [], ...(isDeferrable && { isDeferrable }) },
      { signal },
    );
    return { found: { unpruned_bytes: 0 }, warnings: [] };
  } catch (error) {
    signal.throwIfAborted();
    return { found: {}, warnings: [`the repository was not pruned: ${getErrorMessage(error)}`] };
  }
}

export const withBackupStatus = (volume: Volume, status: Partial<BackupStatus>): Volume => ({
  ...volume,
  backup_status: { ...volume.backup_status, ...status },
});
