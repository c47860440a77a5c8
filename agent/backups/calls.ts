/** The handlers of model/volume/calls/backup.ts and archive.ts. */
import { rfc3339 } from '../../lib/clock.js';
import type { ArchiveCalls } from '../../model/volume/calls/archive.js';
import type { BackupCalls, Repository } from '../../model/volume/calls/backup.js';
import { repositoryFolder } from '../../model/volume/repository.js';
import type { CallHandlers } from '../server/calls.js';
import { archiveCalls } from './archive.js';
import { ResticContainer } from './container.js';
import type { BackupDeps } from './deps.js';
import { Restic } from './restic.js';
import { restoreBackup } from './restore.js';
import { backupsIn, PATHS } from './snapshots.js';
import { storeBackup } from './store.js';
import { checkTarget, listRepositories } from './target.js';
import { checkRepository, confirmBackup } from './upkeep.js';

export function backupCalls(deps: BackupDeps): CallHandlers<keyof BackupCalls | keyof ArchiveCalls> {
  const inRepository = <Result>(
    repository: Repository,
    signal: AbortSignal,
    use: (restic: Restic) => Promise<Result>,
  ) =>
    ResticContainer.use(deps, { target: repository.target, signal }, (container) =>
      use(new Restic(container, repositoryFolder(repository))),
    );
  return {
    ...archiveCalls(deps, inRepository),
    'target-check': (request, { signal }) =>
      ResticContainer.use(deps, { target: request.target, signal }, (container) => checkTarget(container, request)),
    'target-list': async ({ target }, { signal }) => ({
      repositories: await ResticContainer.use(deps, { target, signal }, listRepositories),
    }),
    'backup-store': (request, context) => storeBackup(deps, request, context),
    'backup-confirm': (request, { signal }) =>
      inRepository(request.repository, signal, (restic) => confirmBackup(restic, request)),
    'backup-list': async ({ repository, withSuspect = false }, { signal }) => ({
      backups: backupsIn(await inRepository(repository, signal, (restic) => restic.snapshots()), { withSuspect }),
    }),
    'backup-read': ({ repository, snapshot }, { signal, download }) =>
      inRepository(repository, signal, async (restic) => {
        for await (const piece of restic.source(['dump', '--no-lock', '--', snapshot, PATHS.set])(signal))
          await download(piece);
        return {};
      }),
    'backup-clock': () => Promise.resolve({ time: rfc3339(deps.clock.now()) }),
    'backup-check': ({ repository, whole = false }, { signal }) =>
      inRepository(repository, signal, (restic) => checkRepository(restic, whole)),
    'backup-restore': (request, context) => restoreBackup(deps, request, context),
  };
}
