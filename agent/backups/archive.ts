/**
 * Handles the managers' calls to this node about the WAL archive: the continuous backup of PostgreSQL's WAL in a restic
 * repository. A helper service, the WAL receiver, streams the log into a volume (the "spool"). From there, this node
 * uploads ("ships") the log as restic snapshots ("parts"). A "fingerprint" is a checksum of the WAL in the spool. The
 * calls are defined in model/volume/calls/archive.ts.
 */
import type { ArchiveCalls } from '../../model/volume/calls/archive.js';
import type { PooledRequest, ResticRepository } from '../../model/volume/calls/backup.js';
import { formatRepositoryFolder, type RepositoryName } from '../../model/volume/repository.js';
import type { NodeCallHandlers } from '../server/calls.js';
import type { BackupDeps } from './deps.js';
import type { Restic } from './restic.js';
import { listArchiveParts, fingerprintSpool, shipWal } from './ship.js';
import { runArchiveCommand } from './task-commands.js';
import { withLockRecovery } from './unlock.js';

/** The maximum number of snapshots that one command removes. Their ids must fit into a command line. */
const FORGET_BATCH_MAX = 1000;

/**
 * Runs `use` with a restic client for the request's repository. Requests that name the same `pool` (`PooledRequest`)
 * may reuse each other's containers.
 */
export type WithRepository = <Result>(
  request: PooledRequest & { repository: ResticRepository },
  signal: AbortSignal,
  use: (restic: Restic) => Promise<Result>,
) => Promise<Result>;

export function createArchiveHandlers(
  deps: BackupDeps,
  withRepository: WithRepository,
): NodeCallHandlers<keyof ArchiveCalls> {
  return {
    'archive-command': (request, { signal }) => runArchiveCommand(deps, request, signal),
    'archive-fingerprint': (request, { signal }) =>
      serializeWrites(request.archive, () => fingerprintSpool(deps, request, signal)),
    'archive-ship': (request, { signal }) => serializeWrites(request.repository, () => shipWal(deps, request, signal)),
    'archive-list': async (request, { signal }) => ({ parts: await withRepository(request, signal, listArchiveParts) }),
    'archive-forget': (request, { signal }) =>
      serializeWrites(request.repository, () =>
        withRepository(request, signal, (restic) => forgetSnapshots(restic, request.snapshots)),
      ),
  };
}

/**
 * The last queued write of each repository. Writes are serialized, since a restore may ask this node to upload the
 * latest WAL while a regular upload is still running.
 */
const lastWriteByRepository = new Map<string, Promise<unknown>>();

function serializeWrites<Result>(repository: RepositoryName, work: () => Promise<Result>): Promise<Result> {
  const key = formatRepositoryFolder(repository);
  const done = (lastWriteByRepository.get(key) ?? Promise.resolve()).then(work);
  const settled: Promise<unknown> = Promise.allSettled([done]).then(
    () => lastWriteByRepository.get(key) === settled && lastWriteByRepository.delete(key),
  );
  lastWriteByRepository.set(key, settled);
  return done;
}

async function forgetSnapshots(restic: Restic, snapshots: readonly string[]): Promise<object> {
  // No WAL is archived while this command runs, so limit how much data it repacks.
  const args = ['forget', '--prune', '--max-repack-size', '256M', '--', ...snapshots.slice(0, FORGET_BATCH_MAX)];
  await withLockRecovery(restic, { exclusive: true }, () => restic.run(args));
  return {};
}
