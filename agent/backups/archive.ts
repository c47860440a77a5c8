/**
 * Handles the managers' calls to this node about the WAL archive: the continuous backup of PostgreSQL's write-ahead log
 * in a restic repository. The calls are defined in model/volume/calls/archive.ts.
 */
import type { ArchiveCalls } from '../../model/volume/calls/archive.js';
import type { Pooled, Repository } from '../../model/volume/calls/backup.js';
import { repositoryFolder, type RepositoryName } from '../../model/volume/repository.js';
import type { CallHandlers } from '../server/calls.js';
import type { BackupDeps } from './deps.js';
import type { Restic } from './restic.js';
import { archiveParts, fingerprintSpool, ship } from './ship.js';
import { answerOf } from './task-commands.js';
import { pastLocks } from './unlock.js';

/** The maximum number of snapshots that one command removes. Their ids must fit into a command line. */
const REMOVALS_MAX = 1000;

/** Runs `use` with a restic client for the request's repository. */
export type InRepository = <Result>(
  request: Pooled & { repository: Repository },
  signal: AbortSignal,
  use: (restic: Restic) => Promise<Result>,
) => Promise<Result>;

export function archiveCalls(deps: BackupDeps, inRepository: InRepository): CallHandlers<keyof ArchiveCalls> {
  return {
    'archive-command': (request, { signal }) => answerOf(deps, request, signal),
    'archive-fingerprint': (request, { signal }) =>
      exclusively(request.archive, () => fingerprintSpool(deps, request, signal)),
    'archive-ship': (request, { signal }) => exclusively(request.repository, () => ship(deps, request, signal)),
    'archive-list': async (request, { signal }) => ({ parts: await inRepository(request, signal, archiveParts) }),
    'archive-forget': (request, { signal }) =>
      exclusively(request.repository, () =>
        inRepository(request, signal, (restic) => forget(restic, request.snapshots)),
      ),
  };
}

/**
 * The last queued write of each repository. Writes are serialized, since a restore may request the WAL while it is
 * being stored.
 */
const writing = new Map<string, Promise<unknown>>();

function exclusively<Result>(repository: RepositoryName, work: () => Promise<Result>): Promise<Result> {
  const key = repositoryFolder(repository);
  const done = (writing.get(key) ?? Promise.resolve()).then(work);
  const over: Promise<unknown> = Promise.allSettled([done]).then(
    () => writing.get(key) === over && writing.delete(key),
  );
  writing.set(key, over);
  return done;
}

async function forget(restic: Restic, snapshots: readonly string[]): Promise<object> {
  // No WAL is archived while this command runs, so limit how much data it repacks.
  const args = ['forget', '--prune', '--max-repack-size', '256M', '--', ...snapshots.slice(0, REMOVALS_MAX)];
  await pastLocks(restic, { exclusive: true }, () => restic.run(args));
  return {};
}
