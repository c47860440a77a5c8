/** The steps in a repository that backups of volumes and of the managers share. */
import { must } from '../../../lib/assert.js';
import { parseTime, rfc3339, type Clock, type Millis } from '../../../lib/clock.js';
import { messageOf, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { formatMillis } from '../../../lib/units.js';
import { inTime, type TimeLimit } from '../../../lib/within.js';
import type { Repository, StoredBackup } from '../../../model/volume/calls/backup.js';
import { repositoryAddress } from '../../../model/volume/repository.js';
import { makeBackupRetention } from '../../../proto/blank.js';
import type { BackupRetention, BackupStatus, BackupTarget, Volume } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import type { StoreView } from '../../store/types.js';

const DEFAULT_KEEP = makeBackupRetention({ last: 3, daily: 7, weekly: 4, monthly: 6 });

export const keepOf = (keep: BackupRetention | null): BackupRetention =>
  keep && Object.values(keep).some((count) => count > 0) ? keep : DEFAULT_KEEP;

export const clusterIdOf = (view: StoreView): string => must(view.cluster(), 'the cluster').id;

/** Returns the repository in which this cluster stores the backups of a volume. */
export const ownRepository = (view: StoreView, { spec }: BackupTarget, volumeId: string): Repository => ({
  target: spec,
  clusterId: clusterIdOf(view),
  volumeId,
});

export const addressOf = (repository: Repository): string => repositoryAddress(repository.target.address, repository);

/** Only the first run may create a repository. One that is missing later may be a folder that is not mounted. */
export const isNew = (status: BackupStatus, repository: Repository): boolean =>
  status.repository !== addressOf(repository);

/** Returns the status after a run has stored something in the repository. */
export const withRepository = (status: BackupStatus, repository: Repository): BackupStatus =>
  isNew(status, repository)
    ? { ...status, repository: addressOf(repository), last_snapshot: '', checked_at: '', damage: '' }
    : status;

type Stored = Pick<StoredBackup, 'snapshot' | 'bytes'>;

export const withGoodBackup = (status: BackupStatus, backup: Stored, began: Millis): BackupStatus => ({
  ...status,
  last_good_at: rfc3339(began),
  last_snapshot: backup.snapshot,
  last_bytes: backup.bytes,
  failure: '',
  restored: null,
  suspect: null,
});

/** All that is known about the last good backup stays. */
export const withSuspectBackup = (status: BackupStatus, { snapshot, bytes }: Stored, began: Millis): BackupStatus => ({
  ...status,
  suspect: { snapshot, bytes, began_at: rfc3339(began) },
  failure: '',
});

export interface Caller {
  callNode: CallNode;
  clock: Clock;
  nodeId: string;
  signal: AbortSignal;
}

export const timeLimit = (work: string, ms: Millis, signal: AbortSignal): TimeLimit => ({
  ms,
  signal,
  late: () => swarmError('BACKUP_OVERTIME', { work, limit: formatMillis(ms) }),
});

export const isCheckDue = ({ checked_at: last }: BackupStatus, now: Millis): boolean =>
  last === '' || Math.abs(now - parseTime(last)) >= limits.backup_check_ms;

/** Prunes and checks the repository. If that cannot be done, the next backup tries again, and this one stays good. */
export async function checkRepository(
  caller: Caller,
  repository: Repository,
  before: BackupStatus,
): Promise<{ found: Partial<BackupStatus>; warnings: string[] }> {
  const { callNode, clock, nodeId } = caller;
  // Another part of the data would say nothing about damage that is known.
  const whole = before.damage !== '';
  try {
    const limit = timeLimit('check', limits.backup_timeout_default_ms, caller.signal);
    const { damage } = await inTime(clock, limit, (signal) =>
      callNode(nodeId, 'backup-check', { repository, whole }, { signal }),
    );
    const warnings = damage === '' ? [] : [`the repository is damaged: ${damage}`];
    return { found: { checked_at: rfc3339(clock.now()), damage }, warnings };
  } catch (error) {
    caller.signal.throwIfAborted();
    return { found: {}, warnings: [`the repository was not checked: ${messageOf(error)}`] };
  }
}

export const withStatus = (volume: Volume, status: Partial<BackupStatus>): Volume => ({
  ...volume,
  backup_status: { ...volume.backup_status, ...status },
});
