/**
 * Handles the calls that the managers send to this node for backups, and for the archive of PostgreSQL's WAL
 * (`archive-…`). model/volume/calls/backup.ts and archive.ts define them. The calls run restic in a container, against
 * a backup target: S3, SFTP or a folder.
 *
 * A request may name a `pool`. Requests that name the same pool reuse each other's restic containers, until the caller
 * sends `backup-close-pool`. `backup-read` streams the backup of a whole stack (a "backup set") to the caller: the tar
 * file at `SNAPSHOT_PATHS.set` in a restic snapshot. `backup-check` verifies a part of a repository's data, or with
 * `whole` all of it.
 */
import { formatRfc3339 } from '../../lib/clock.js';
import type { ArchiveCalls } from '../../model/volume/calls/archive.js';
import type {
  BackupCalls,
  DeferrableRequest,
  PooledRequest,
  ResticRepository,
} from '../../model/volume/calls/backup.js';
import { formatRepositoryFolder } from '../../model/volume/repository.js';
import type { NodeCallContext, NodeCallHandlers } from '../server/calls.js';
import { createArchiveHandlers, type WithRepository } from './archive.js';
import { ResticContainer } from './restic-container.js';
import { deleteBackups, summarizeRepository } from './delete.js';
import type { BackupDeps } from './deps.js';
import { extractFromSnapshot } from './extract.js';
import { IntactRepositories } from './held/intact-repositories.js';
import { HolderClient } from './held/link.js';
import { measureLogs } from './log-size.js';
import { ContainerPools } from './pool.js';
import { readSetArchive } from './read-set.js';
import { saveRedis } from './redis-save.js';
import { Restic } from './restic.js';
import { restoreBackup } from './restore.js';
import { toStoredBackups } from './snapshots.js';
import { storeBackup } from './store.js';
import { checkTarget, findTargetDisk, listRepositories } from './target.js';
import { checkRepository, checkRepositoryBriefly, confirmBackup, pruneRepository } from './maintenance.js';

type Handler<Request, Result> = (request: Request, context: NodeCallContext) => Promise<Result>;

export function createBackupHandlers(deps: BackupDeps): NodeCallHandlers<keyof BackupCalls | keyof ArchiveCalls> {
  const pools = new ContainerPools(deps.clock, (options) => ResticContainer.open(deps, options));
  /** Adds `pooled: true` to a result if the request's pool has a container. That tells the caller to close the pool. */
  const withPooledFlag =
    <Request extends PooledRequest, Result extends object>(
      handle: Handler<Request, Result>,
    ): Handler<Request, Result> =>
    async (request, context) => ({
      ...(await handle(request, context)),
      ...(pools.has(request.pool) && { pooled: true }),
    });
  const withRepository: WithRepository = ({ repository, pool }, signal, use) =>
    pools.use({ ...repository, pool, signal }, (container) =>
      use(new Restic(container, formatRepositoryFolder(repository))),
    );
  const intact = new IntactRepositories();
  /** Runs a command that may change the files of a repository, and remembers them unless it has found damage. */
  const maintain = <Result extends object>(
    request: PooledRequest & DeferrableRequest & { repository: ResticRepository },
    signal: AbortSignal,
    work: (restic: Restic) => Promise<Result>,
  ): Promise<Result> =>
    withRepository(request, signal, async ({ container, folder }) => {
      const restic = new Restic(container, folder, request.isDeferrable ? Infinity : undefined);
      const result = await work(restic);
      if (!('damage' in result && result.damage)) await intact.record(restic);
      return result;
    });
  const archiveHandlers = createArchiveHandlers(deps, withRepository);
  return {
    ...archiveHandlers,
    'archive-list': withPooledFlag(archiveHandlers['archive-list']),
    'archive-forget': withPooledFlag(archiveHandlers['archive-forget']),
    'target-check': (request, { signal }) =>
      ResticContainer.use(deps, { target: request.target, signal }, (container) => checkTarget(container, request)),
    'target-list': withPooledFlag(async ({ target, pool }, { signal }) => ({
      repositories: await pools.use({ pool, target, signal }, listRepositories),
    })),
    'backup-store': withPooledFlag((request, context) => storeBackup({ ...deps, pools }, request, context)),
    'backup-confirm': withPooledFlag((request, { signal }) =>
      maintain(request, signal, async (restic) => {
        const [confirmed, disk] = await Promise.all([confirmBackup(restic, request), findTargetDisk(restic.container)]);
        return { ...confirmed, disk };
      }),
    ),
    'backup-list': withPooledFlag(async (request, { signal }) => {
      const { held, grant } = request.repository;
      const known =
        held && grant && (await deps.knownSnapshots.list(held.id, new HolderClient(deps.linkToHolder, grant, signal)));
      const snapshots = known ?? (await withRepository(request, signal, (restic) => restic.listSnapshots()));
      return { backups: toStoredBackups(snapshots, request) };
    }),
    'backup-measure-logs': withPooledFlag(async (request, { signal }) => ({
      bytes: await withRepository(request, signal, (restic) => measureLogs(restic, request.snapshot, signal)),
    })),
    'backup-summary': withPooledFlag((request, { signal }) => withRepository(request, signal, summarizeRepository)),
    'backup-delete': withPooledFlag((request, { signal }) =>
      withRepository(request, signal, (restic) => deleteBackups(restic, request)),
    ),
    'backup-read': withPooledFlag((request, { signal, download }) =>
      withRepository(request, signal, async (restic) => {
        for await (const chunk of readSetArchive(restic, request.snapshot, signal)) await download(chunk);
        return {};
      }),
    ),
    'backup-extract': withPooledFlag((request, { signal, download, progress }) =>
      withRepository(request, signal, async (restic) => {
        const onSize = (totalBytes: number): void => progress({ bytes: 0, totalBytes });
        for await (const chunk of extractFromSnapshot(restic, request, { signal, onSize })) await download(chunk);
        return {};
      }),
    ),
    'backup-check': withPooledFlag(async (request, { signal }) => {
      const {
        repository: { held, grant },
        isBrief,
        whole = false,
      } = request;
      if (!isBrief) return maintain(request, signal, (restic) => checkRepository(restic, whole));
      if (held && grant && (await intact.has(held.id, new HolderClient(deps.linkToHolder, grant, signal))))
        return { damage: '' };
      return maintain(request, signal, checkRepositoryBriefly);
    }),
    'backup-prune': withPooledFlag((request, { signal }) =>
      maintain(request, signal, (restic) => pruneRepository(restic, request.forget)),
    ),
    'backup-restore': withPooledFlag((request, context) => restoreBackup({ ...deps, pools }, request, context)),
    'backup-save-memory': (request, { signal }) => saveRedis(deps, request, signal),
    'backup-close-pool': ({ pool, keepsOne = false }) => pools.close(pool, { keepsOne }).then(() => ({})),
    'backup-clock': () => Promise.resolve({ time: formatRfc3339(deps.clock.now()) }),
  };
}
