/**
 * Types and helpers that the restores of all kinds of backups share. A restore writes to a staging volume, which can
 * later replace the real volume.
 */
import type { MountSettings } from 'dockerode';
import { swarmError, type SwarmError } from '../../lib/errors.js';
import type { StoredBackup } from '../../model/volume/calls/backup.js';
import type { NodeCallRequest, NodeCallResult } from '../../model/volume/calls/calls.js';
import type { ByteSource } from '../exec/exec.js';
import type { NodeCallContext } from '../server/calls.js';
import type { BackupDeps } from './deps.js';
import type { Restic } from './restic.js';
import { Sandbox } from './sandbox.js';
import { SNAPSHOT_PATHS } from './snapshots.js';

export interface RestoreJob {
  deps: BackupDeps;
  /**
   * Runs the backup tool restic in a container. That container mounts the staging volume only if the backup consists of
   * the volume's files.
   */
  restic: Restic;
  /** The backup as listed in the repository. */
  backup: StoredBackup;
  /** The manager's request. Its `staging` is the name of the staging volume. */
  request: NodeCallRequest<'backup-restore'>;
  context: NodeCallContext;
  /** Writes the staging volume to the disk. That also follows the restorer, which calls it only to begin earlier. */
  flush: () => Promise<void>;
}

/** Turns one kind of backup into the files of the staging volume. */
export type BackupRestorer = (job: RestoreJob) => Promise<Omit<NodeCallResult<'backup-restore'>, 'bytes'>>;

export const RESTORE_ROOT = '/restored';
/**
 * Where containers mount the staging volume. The path is below RESTORE_ROOT, so that restic also restores the owner and
 * the mode of the volume's root folder.
 */
export const STAGING_PATH = `${RESTORE_ROOT}${SNAPSHOT_PATHS.files}`;

export const createStagingMount = (staging: string): MountSettings =>
  ({ Type: 'volume', Source: staging, Target: STAGING_PATH, VolumeOptions: { NoCopy: true } }) as MountSettings;

/** Runs `use` with a temporary helper container (a sandbox) that mounts the staging volume at STAGING_PATH. */
export function withStagingSandbox<Result>(
  { deps, request, context: { signal } }: RestoreJob,
  use: (sandbox: Sandbox) => Promise<Result>,
): Promise<Result> {
  const { image } = request.repository.target;
  return Sandbox.use(deps, { image, signal, mounts: [createStagingMount(request.staging)] }, use);
}

export const createNotLoadedError = (why: string): SwarmError => swarmError('BACKUP_NOT_LOADED', { why });

/**
 * Streams the content of a backup that consists of one file. If data is missing, the stream throws instead of ending.
 */
export const streamBackupContent = ({ restic, backup, context }: RestoreJob): ByteSource =>
  async function* (signal) {
    let bytes = 0;
    for await (const data of restic.stream(['dump', '--no-lock', backup.snapshot, SNAPSHOT_PATHS[backup.kind]])(
      signal,
    )) {
      bytes += data.length;
      context.progress({ bytes, totalBytes: backup.bytes });
      yield data;
    }
    if (bytes !== backup.bytes) throw createNotLoadedError(`only ${bytes} of its ${backup.bytes} bytes have arrived`);
  };
