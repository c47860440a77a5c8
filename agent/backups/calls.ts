/**
 * Handles the managers' backup and WAL archive calls to this node, which model/volume/calls/backup.ts and archive.ts
 * define. Calls that name the same `pool` share their restic containers.
 */
import { rfc3339 } from '../../lib/clock.js';
import type { ArchiveCalls } from '../../model/volume/calls/archive.js';
import type { BackupCalls, Pooled } from '../../model/volume/calls/backup.js';
import { repositoryFolder } from '../../model/volume/repository.js';
import type { CallContext, CallHandlers } from '../server/calls.js';
import { archiveCalls, type InRepository } from './archive.js';
import { ResticContainer } from './container.js';
import { deleteBackups, summarizeRepository } from './delete.js';
import type { BackupDeps } from './deps.js';
import { ContainerPools } from './pool.js';
import { Restic } from './restic.js';
import { restoreBackup } from './restore.js';
import { backupsIn, PATHS } from './snapshots.js';
import { storeBackup } from './store.js';
import { checkTarget, listRepositories } from './target.js';
import { checkRepository, confirmBackup } from './upkeep.js';

type Handler<Request, Result> = (request: Request, context: CallContext) => Promise<Result>;

/**
 * Wraps a handler so that its result has `pooled: true` if the request names a pool. That tells the caller to close the
 * pool on this node.
 */
const pooled =
  <Request extends Pooled, Result extends object>(handle: Handler<Request, Result>): Handler<Request, Result> =>
  async (request, context) => ({ ...(await handle(request, context)), ...(request.pool && { pooled: true }) });

export function backupCalls(deps: BackupDeps): CallHandlers<keyof BackupCalls | keyof ArchiveCalls> {
  const pools = new ContainerPools(deps.clock, (options) => ResticContainer.open(deps, options));
  const inRepository: InRepository = ({ repository, pool }, signal, use) =>
    pools.use({ pool, target: repository.target, signal }, (container) =>
      use(new Restic(container, repositoryFolder(repository))),
    );
  const archive = archiveCalls(deps, inRepository);
  return {
    ...archive,
    'archive-list': pooled(archive['archive-list']),
    'archive-forget': pooled(archive['archive-forget']),
    'target-check': (request, { signal }) =>
      ResticContainer.use(deps, { target: request.target, signal }, (container) => checkTarget(container, request)),
    'target-list': pooled(async ({ target, pool }, { signal }) => ({
      repositories: await pools.use({ pool, target, signal }, listRepositories),
    })),
    'backup-store': pooled((request, context) => storeBackup({ ...deps, pools }, request, context)),
    'backup-confirm': pooled((request, { signal }) =>
      inRepository(request, signal, (restic) => confirmBackup(restic, request)),
    ),
    'backup-list': pooled(async (request, { signal }) => ({
      backups: backupsIn(await inRepository(request, signal, (restic) => restic.snapshots()), request),
    })),
    'backup-summary': pooled((request, { signal }) => inRepository(request, signal, summarizeRepository)),
    'backup-delete': pooled((request, { signal }) =>
      inRepository(request, signal, (restic) => deleteBackups(restic, request)),
    ),
    'backup-read': pooled((request, { signal, download }) =>
      inRepository(request, signal, async (restic) => {
        for await (const piece of restic.source(['dump', '--no-lock', '--', request.snapshot, PATHS.set])(signal))
          await download(piece);
        return {};
      }),
    ),
    'backup-check': pooled((request, { signal }) =>
      inRepository(request, signal, (restic) => checkRepository(restic, request.whole ?? false)),
    ),
    'backup-restore': pooled((request, context) => restoreBackup({ ...deps, pools }, request, context)),
    'backup-close-pool': ({ pool }) => pools.close(pool).then(() => ({})),
    'backup-clock': () => Promise.resolve({ time: rfc3339(deps.clock.now()) }),
  };
}
