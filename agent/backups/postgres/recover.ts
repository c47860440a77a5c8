/**
 * Turns a PostgreSQL base backup and its WAL into a database that is promoted and shut down, in a staging volume.
 * Unpacking the files needs root, so it happens in a sandbox container without network or credentials. Then the server
 * from the service's image replays the WAL as the owner of the files, in a loader (an isolated copy of the service's
 * container).
 */
import { posix } from 'node:path';
import { must } from '../../../lib/assert.js';
import { parseTime } from '../../../lib/clock.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { formatLibcWarning, PRINT_LIBC_COMMAND } from '../../../model/image/libc.js';
import { toArchiveRepository, PART_PATH } from '../../../model/volume/archive.js';
import type { BaseBackup, WalReplayResult } from '../../../model/volume/calls/backup.js';
import { formatRepositoryFolder } from '../../../model/volume/repository.js';
import { isWalPosition, parseWalOffset } from '../../../model/volume/wal.js';
import { findStagedPath } from '../loader-config.js';
import { checkNotShadowed } from '../loader-volumes.js';
import { withLoader, type RunningLoader } from '../loader.js';
import { Restic } from '../restic.js';
import {
  streamBackupContent,
  createNotLoadedError,
  STAGING_PATH,
  withStagingSandbox,
  type BackupRestorer,
  type RestoreJob,
} from '../restorer.js';
import type { Sandbox } from '../sandbox.js';
import { checkDatabase, LOW_MEMORY_SETTINGS } from './check.js';
import {
  parseLastCommitTime,
  formatWaldumpTime,
  parseMajorVersion,
  findMissingSegment,
  parseRecordPosition,
  parseRecoveryTarget,
} from './recover-output.js';
import {
  FIND_RECOVERY_TARGET,
  MERGE_ARCHIVED_WAL,
  PRINT_LAST_RECORD,
  RECOVER,
  UNPACK,
  UNPACK_STANDALONE,
  UNPACK_PART,
} from './recover-scripts.js';
import { runScript, type ScriptLocation } from './run-script.js';

/**
 * Unpacks the backup and replays its WAL. Returns how far the replay got; the leader, not this node, decides whether
 * that is far enough. If the restore is only a `test` of the backup, the database is also started and queried. `isIdle`
 * keeps the loader from running the service's own program. Throws BACKUP_NOT_LOADED, and the errors of the backup tool
 * restic.
 */
export const recoverDatabase: BackupRestorer = (job) =>
  withLoader(job, { isIdle: true }, async (loader) => {
    const base = must(job.backup.base, 'its base backup');
    const { folder, path } = await locateDataFolder(job, loader, base);
    return withStagingSandbox(job, async (sandbox) => {
      const { user, hole: missingSegment } = await unpack(job, sandbox, path);
      // The removal of a container flushes the engine's disk, which takes seconds here. The replay need not wait for it.
      void sandbox.remove();
      const database = { containerId: loader.containerId, folder, user };
      const warning = formatLibcWarning(
        base.libc,
        (await runScript(job, database, { script: PRINT_LIBC_COMMAND })).trim(),
      );
      const replayed = { ...(await replayWal(job, database, missingSegment)), ...(warning && { warning }) };
      const { test } = job.request;
      return test ? { replayed, checked: await checkDatabase(job, database, test.query) } : { replayed };
    });
  });

/**
 * Restores a base backup that has no archive. Like a frozen copy, it goes where the data was, and the service recovers it
 * when it starts. So it needs no loader, and suits anonymous volumes and host folders too.
 */
export const unpackDatabase: BackupRestorer = (job) =>
  withStagingSandbox(job, async ({ id: containerId }) => {
    const args = [must(job.backup.dataPath, 'the path of its data folder')];
    const input = streamBackupContent(job);
    await runScript(job, { containerId, folder: STAGING_PATH }, { script: UNPACK_STANDALONE, args, input });
    return {};
  });

/**
 * Returns the service's data folder (PGDATA), and the path of that folder in the staging volume. Also checks that the
 * service's image has the same major version as the backup, and that no anonymous volume hides (shadows) the folder.
 */
async function locateDataFolder(
  job: RestoreJob,
  { containerId, config, task, volumes }: RunningLoader,
  base: BaseBackup,
): Promise<{ folder: string; path: string }> {
  const { request } = job;
  const script = 'postgres --version; echo "${PGDATA:-}"';
  const [server = '', pgdata] = (await runScript(job, { containerId, folder: '/' }, { script })).split('\n');
  const version = parseMajorVersion(server);
  if (version !== base.version)
    throw createNotLoadedError(
      `it is from PostgreSQL ${base.version}, and ${task.service_name} has PostgreSQL ${version}. ` +
        `Restore it into a volume whose service has an image of PostgreSQL ${base.version}, with --from`,
    );
  const folder = pgdata || base.folder;
  checkNotShadowed({ volumes }, folder);
  const path = findStagedPath(config, request.staging, folder);
  if (path === undefined)
    throw createNotLoadedError(`${task.service_name} has its data in ${folder}, which is not in the volume`);
  return { folder, path };
}

/**
 * Unpacks the base backup, and the restic snapshots ("parts") that hold its WAL. Returns `user`, the owner of the
 * files, and `hole`, the first WAL segment that is missing between other segments ("" if none is).
 */
async function unpack(job: RestoreJob, sandbox: Sandbox, path: string): Promise<{ user: string; hole: string }> {
  const { restic, request } = job;
  const staged = { containerId: sandbox.id, folder: posix.join(STAGING_PATH, path) };
  await sandbox.runShell(`mkdir -p ${shellQuote(staged.folder)}`);
  const user = (await runScript(job, staged, { script: UNPACK, input: streamBackupContent(job) })).trim();
  const archive = new Restic(restic.container, formatRepositoryFolder(toArchiveRepository(request.repository)));
  for (const part of request.replay?.parts ?? []) {
    const input = archive.stream(['dump', '--no-lock', '--archive', 'tar', `${part}:${PART_PATH}`, '/']);
    await runScript(job, staged, { script: UNPACK_PART, input });
  }
  const [size, ...files] = (await runScript(job, staged, { script: MERGE_ARCHIVED_WAL })).split('\n');
  return { user, hole: findMissingSegment(files, Number(size)) };
}

/**
 * Replays the WAL up to the requested time `at`, or to its end if `at` is "". `missingSegment` is the first gap in the
 * WAL, or "".
 *
 * `isPastMoment` means that the available WAL has a commit after `at`. The replay then stops before that commit, so the
 * gap does not matter. In the result, `reached` is the WAL position at which the replay ended, and `lastRecord` is the
 * position of the last WAL record that it had to replay.
 */
async function replayWal(job: RestoreJob, database: ScriptLocation, missingSegment: string): Promise<WalReplayResult> {
  const { at = '' } = job.request.replay ?? {};
  const recoveryTarget = parseRecoveryTarget(
    at && (await runScript(job, database, { script: FIND_RECOVERY_TARGET, args: [formatWaldumpTime(at)] })),
  );
  const isPastMoment = recoveryTarget.settings.length > 0;
  const missing = isPastMoment ? '' : missingSegment;
  const lastRecord = isPastMoment
    ? recoveryTarget.position
    : parseRecordPosition(await runScript(job, database, { script: PRINT_LAST_RECORD }));
  let loggedCommit = '';
  const onError = (line: string): void => void (loggedCommit = parseLastCommitTime(line) ?? loggedCommit);
  const args = [...recoveryTarget.settings, ...(job.request.test ? LOW_MEMORY_SETTINGS : [])];
  const reached = (await runScript(job, database, { script: RECOVER, args, onError })).trim();
  if (!isWalPosition(reached)) throw createNotLoadedError('PostgreSQL has not recorded where its recovery has ended');
  // If replay got beyond the target's position, use the commit that pg_waldump found. The server's log omits the commit
  // at which replay stops.
  const lastCommit =
    (parseWalOffset(reached) > parseWalOffset(recoveryTarget.position) && recoveryTarget.lastCommit) || loggedCommit;
  if (at && parseTime(lastCommit) > parseTime(at))
    throw createNotLoadedError(`pg_waldump has not found ${at} in its WAL`);
  return { lastCommit, missing, end: { reached, lastRecord, isPastMoment } };
}
