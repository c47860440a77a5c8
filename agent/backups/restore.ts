/**
 * Restores a backup with restic into a staging volume, which can later replace the real volume. restic runs in a helper
 * container from a pool, which the calls of one restore share. A restore takes no repository lock, so it never waits
 * for a lock, and can read from backup storage that is full.
 *
 * A restore also brings back the volume's "seed" record. That record lists the files that a deploy copied into the
 * volume, so that later deploys can tell them from what tasks have written.
 */
import { existsSync } from 'node:fs';
import { syncToDisk } from '../../engine/archives/volume-folder.js';
import { computeSpareBytes, describeShortage, type DiskShortage } from '../../lib/disk-reserve.js';
import { readDiskSpace } from '../../lib/disk.js';
import { swarmError } from '../../lib/errors.js';
import type { StoredBackup } from '../../model/volume/calls/backup.js';
import type { NodeCallRequest, NodeCallResult } from '../../model/volume/calls/calls.js';
import { formatRepositoryFolder } from '../../model/volume/repository.js';
import type { NodeCallContext } from '../server/calls.js';
import { loadDump } from './load-dump.js';
import type { PoolDeps } from './pool.js';
import { recoverDatabase, unpackDatabase } from './postgres/recover.js';
import { hasEmptiedUnloggedTables } from './postgres/unlogged.js';
import { Restic } from './restic.js';
import { RESTORE_ROOT, createStagingMount, type BackupRestorer } from './restorer.js';
import { restoreSeed } from './seed-file.js';
import { toStoredBackups, type ResticSnapshot } from './snapshots.js';

const restoreFiles: BackupRestorer = async (job) => {
  const { restic, backup, context, flush } = job;
  // Skip SELinux labels, since they belong to the host on which the backup was made.
  const options = ['--verify', '--sparse', '--exclude-xattr', 'security.selinux', '--target', RESTORE_ROOT];
  const args = ['restore', '--json', '--no-lock', ...options, backup.snapshot];
  // The disk stores the files while restic verifies them.
  const { promise: written, resolve: onSummary } = Promise.withResolvers<void>();
  await Promise.all([
    restic.run(args, { onProgress: context.progress, onSummary }).then(() => onSummary()),
    written.then(flush),
  ]);
  await restoreSeed(job);
  return {};
};

/** The restorer for each kind of volume backup: plain files, a database dump, or a PostgreSQL base backup. */
const RESTORERS: Partial<Record<StoredBackup['kind'], BackupRestorer>> = {
  files: restoreFiles,
  dump: loadDump,
  base: (job) => (job.backup.base ? recoverDatabase(job) : unpackDatabase(job)),
};

export function restoreBackup(
  deps: PoolDeps,
  request: NodeCallRequest<'backup-restore'>,
  context: NodeCallContext,
): Promise<NodeCallResult<'backup-restore'>> {
  const { repository, pool, volume, staging } = request;
  // Only restores of files mount the staging volume in restic's container. The other kinds are loaded by a container of
  // the user's own image, which mounts the staging volume itself.
  const mounts = request.backup.kind === 'files' ? [createStagingMount(staging)] : [];
  const withRestic = <Result>(signal: AbortSignal, use: (restic: Restic) => Promise<Result>): Promise<Result> =>
    deps.pools.use({ ...repository, pool, signal, mounts }, (container) =>
      use(new Restic(container, formatRepositoryFolder(repository))),
    );
  // A restore test only proves that the backup is usable. Its data is discarded, so it need not be flushed to disk.
  const flush = async (folder: string): Promise<void> => {
    if (!request.test) await syncToDisk(deps.clock, existsSync(folder) ? folder : undefined);
  };
  const restoreIntoStaging = (folder: string, signal: AbortSignal): Promise<NodeCallResult<'backup-restore'>> =>
    withRestic(signal, async (restic) => {
      const { backup, restore } = await findBackupAndRestorer(restic, request.backup);
      const restored = await restore({
        deps,
        restic,
        backup,
        request,
        context: { ...context, signal },
        flush: () => flush(folder),
      });
      return { ...restored, bytes: backup.bytes };
    });
  const restoreWithinReserve = async (folder: string): Promise<NodeCallResult<'backup-restore'>> => {
    const [{ signal }, { kind, snapshot, bytes: apparentBytes }] = [context, request.backup];
    const mayFitAfterAll = kind === 'files' && apparentBytes > computeSpareBytes(readDiskSpace(folder));
    const bytes = mayFitAfterAll
      ? await withRestic(signal, (restic) => measureDistinctData(restic, snapshot))
      : apparentBytes;
    const createTestError = (shortage: DiskShortage): Error =>
      swarmError('RESTORE_TEST_NO_SPACE', describeShortage(bytes, shortage));
    const createError = request.test && createTestError;
    return deps.staging.withDiskReserve({ name: volume, folder, bytes, signal, createError }, (signal) =>
      restoreIntoStaging(folder, signal),
    );
  };
  return deps.staging.fill({ volume, staging }, async ({ Mountpoint: folder }) => {
    const result = await (existsSync(folder)
      ? restoreWithinReserve(folder)
      : restoreIntoStaging(folder, context.signal));
    await flush(folder);
    return { ...result, hasEmptiedTables: await hasEmptiedUnloggedTables(folder, request.backup) };
  });
}

/**
 * Returns the least that the files of a snapshot take. Their sizes count the holes of sparse files, and a refusal by
 * these would keep a volume from the very disk that it came from.
 */
async function measureDistinctData(restic: Restic, snapshot: string): Promise<number> {
  const args = ['stats', '--no-lock', '--mode', 'raw-data', snapshot];
  const stats = await restic.runJson<{ total_size: number; total_uncompressed_size?: number }>(args);
  return stats?.total_uncompressed_size ?? stats?.total_size ?? 0;
}

/**
 * Finds the backup in the repository, and the function that restores its kind. `withSuspect` includes the backups that
 * were flagged as suspect because the volume was empty or had shrunk: they can be restored too.
 */
async function findBackupAndRestorer(
  restic: Restic,
  { snapshot, kind }: StoredBackup,
): Promise<{ backup: StoredBackup; restore: BackupRestorer }> {
  const findBackup = (snapshots: ResticSnapshot[] = []): StoredBackup | undefined =>
    toStoredBackups(snapshots, { withSuspect: true }).find(
      (candidate) => candidate.snapshot === snapshot && candidate.kind === kind,
    );
  const backup = findBackup(restic.cachedSnapshots) ?? findBackup(await restic.listSnapshots());
  const restore = backup && RESTORERS[kind];
  if (restore) return { backup, restore };
  const detail = `it has no confirmed backup ${snapshot} of a volume`;
  throw swarmError('RESTIC_FAILED', { command: 'restore', address: restic.address, detail });
}
