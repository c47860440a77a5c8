/**
 * Restores a backup into a staging volume, which can later replace the real volume. A restore takes no repository lock,
 * so it never waits for a lock, and can read from a full target.
 */
import { existsSync } from 'node:fs';
import { flush } from '../../engine/archives/volume-folder.js';
import { diskSpace } from '../../lib/disk.js';
import { swarmError } from '../../lib/errors.js';
import type { StoredBackup } from '../../model/volume/calls/backup.js';
import type { RequestOf, ResultOf } from '../../model/volume/calls/calls.js';
import { repositoryFolder } from '../../model/volume/repository.js';
import type { CallContext } from '../server/calls.js';
import { loadDump } from './load-dump.js';
import type { PoolDeps } from './pool.js';
import { recoverDatabase } from './postgres/recover.js';
import { Restic } from './restic.js';
import { RESTORED, stagingMount, type Restorer } from './restorer.js';
import { restoreSeed } from './seed-file.js';
import { backupsIn, type Snapshot } from './snapshots.js';
import { withDiskReserve } from './disk-reserve.js';

const restoreFiles: Restorer = async (restoring) => {
  const { restic, backup, context } = restoring;
  // Skip SELinux labels, since they belong to the host on which the backup was made.
  const options = ['--verify', '--sparse', '--exclude-xattr', 'security.selinux', '--target', RESTORED];
  await restic.run(['restore', '--json', '--no-lock', ...options, backup.snapshot], { onProgress: context.progress });
  await restoreSeed(restoring);
  return {};
};

/** The restorer for each kind of volume backup. */
const RESTORERS: Partial<Record<StoredBackup['kind'], Restorer>> = {
  files: restoreFiles,
  dump: loadDump,
  base: recoverDatabase,
};

export function restoreBackup(
  deps: PoolDeps,
  request: RequestOf<'backup-restore'>,
  context: CallContext,
): Promise<ResultOf<'backup-restore'>> {
  const { repository, pool, volume, staging } = request;
  // Only restores of files mount the staging volume in restic's container. The other kinds are the output of a user's
  // image, and that image runs on the staging volume.
  const mounts = request.backup.kind === 'files' ? [stagingMount(staging)] : [];
  const fill = (signal: AbortSignal): Promise<ResultOf<'backup-restore'>> =>
    deps.pools.use({ pool, target: repository.target, signal, mounts }, async (container) => {
      const restic = new Restic(container, repositoryFolder(repository));
      const { backup, restore } = await confirmed(restic, request.backup);
      const restored = await restore({ deps, restic, backup, request, context: { ...context, signal } });
      return { ...restored, bytes: backup.bytes };
    });
  return deps.staging.fill({ volume, staging }, async ({ Mountpoint: folder }) => {
    const [{ clock }, { signal }, isHere] = [deps, context, existsSync(folder)];
    // The data of a restore test is discarded, so it need not be flushed to disk.
    if (request.test && isHere)
      return withDiskReserve({ clock, signal, bytes: request.backup.bytes, space: () => diskSpace(folder) }, fill);
    const result = await fill(signal);
    await flush(clock, isHere ? folder : undefined);
    return result;
  });
}

async function confirmed(
  restic: Restic,
  { snapshot, kind }: StoredBackup,
): Promise<{ backup: StoredBackup; restore: Restorer }> {
  const findIn = (snapshots: Snapshot[] = []): StoredBackup | undefined =>
    backupsIn(snapshots, { withSuspect: true }).find((each) => each.snapshot === snapshot && each.kind === kind);
  const backup = findIn(restic.knownSnapshots) ?? findIn(await restic.snapshots());
  const restore = backup && RESTORERS[kind];
  if (restore) return { backup, restore };
  const detail = `it has no confirmed backup ${snapshot} of a volume`;
  throw swarmError('RESTIC_FAILED', { command: 'restore', address: restic.address, detail });
}
