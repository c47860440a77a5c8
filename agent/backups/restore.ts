/** Fills a staging volume with a backup. It takes no lock, so it waits for none, and can read from a full target. */
import { existsSync } from 'node:fs';
import type { MountSettings } from 'dockerode';
import { flush } from '../../engine/archives/volume-folder.js';
import { swarmError } from '../../lib/errors.js';
import type { StoredBackup } from '../../model/volume/calls/backup.js';
import type { RequestOf, ResultOf } from '../../model/volume/calls/calls.js';
import { repositoryFolder } from '../../model/volume/repository.js';
import type { CallContext } from '../server/calls.js';
import { ResticContainer } from './container.js';
import type { BackupDeps } from './deps.js';
import type { Source } from '../exec/exec.js';
import { loadDump } from './loader.js';
import { Restic } from './restic.js';
import { backupsIn, PATHS } from './snapshots.js';

type Request = RequestOf<'backup-restore'>;

/** The staging volume is a folder below it. So restic also restores the owner and the mode of the volume's top. */
const RESTORED = '/restored';

export function restoreBackup(
  deps: BackupDeps,
  request: Request,
  context: CallContext,
): Promise<ResultOf<'backup-restore'>> {
  const { repository, volume, staging } = request;
  const mount = {
    Type: 'volume',
    Source: staging,
    Target: `${RESTORED}${PATHS.files}`,
    VolumeOptions: { NoCopy: true },
  };
  const mounts = request.backup.kind === 'files' ? [mount as MountSettings] : [];
  return deps.staging.fill({ volume, staging }, async ({ Mountpoint: folder }) => {
    const { bytes } = await ResticContainer.use(
      deps,
      { target: repository.target, signal: context.signal, mounts },
      async (container) => {
        const restic = new Restic(container, repositoryFolder(repository));
        const backup = await confirmed(restic, request.backup);
        await (backup.kind === 'files'
          ? restoreFiles(restic, backup, context)
          : restoreDump(restic, backup, request, context));
        return backup;
      },
    );
    await flush(deps.clock, existsSync(folder) ? folder : undefined);
    return { bytes };
  });
}

async function confirmed(restic: Restic, { snapshot, kind }: StoredBackup): Promise<StoredBackup> {
  const backups = backupsIn(await restic.snapshots(), { withSuspect: true });
  const backup = backups.find((each) => each.snapshot === snapshot && each.kind === kind);
  if (backup && kind !== 'upload') return backup;
  const detail = `it has no confirmed backup ${snapshot} of a volume`;
  throw swarmError('RESTIC_FAILED', { command: 'restore', address: restic.address, detail });
}

async function restoreFiles(restic: Restic, { snapshot }: StoredBackup, { progress }: CallContext): Promise<void> {
  // SELinux labels are those of the other host.
  const options = ['--json', '--no-lock', '--sparse', '--verify', '--exclude-xattr', 'security.selinux'];
  await restic.run(['restore', ...options, '--target', RESTORED, snapshot], { onProgress: progress });
}

async function restoreDump(
  restic: Restic,
  backup: StoredBackup,
  request: Request,
  context: CallContext,
): Promise<void> {
  const { loader, volume, staging } = request;
  if (!loader) throw swarmError('BACKUP_NOT_LOADED', { why: 'no service has a command that loads it' });
  const dump: Source = async function* (signal) {
    let bytes = 0;
    for await (const data of restic.source(['dump', '--no-lock', backup.snapshot, PATHS.dump])(signal)) {
      bytes += data.length;
      context.progress({ bytes, totalBytes: backup.bytes });
      yield data;
    }
    const why = `only ${bytes} of its ${backup.bytes} bytes have arrived`;
    if (bytes !== backup.bytes) throw swarmError('BACKUP_NOT_LOADED', { why });
  };
  await loadDump(restic.container.deps, { loader, volume, staging, dump }, context.signal);
}
