/**
 * Turns a PostgreSQL base backup and its WAL into a database that is promoted and shut down, in a staging volume. A
 * sandbox container unpacks the files, since it runs as root. Then the server from the service's image replays the WAL
 * as the owner of the files, in a loader (an isolated copy of the service's container).
 */
import { posix } from 'node:path';
import { must } from '../../../lib/assert.js';
import { parseTime } from '../../../lib/clock.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { libcWarning, PRINT_LIBC } from '../../../model/image/libc.js';
import { archiveOf, PART_PATH } from '../../../model/volume/archive.js';
import type { Base, Replayed } from '../../../model/volume/calls/backup.js';
import { repositoryFolder } from '../../../model/volume/repository.js';
import { isPosition, offsetOf } from '../../../model/volume/wal.js';
import { stagedPath } from '../loader-config.js';
import { checkNotShadowed } from '../loader-volumes.js';
import { withLoader, type RunningLoader } from '../loader.js';
import { Restic } from '../restic.js';
import { contentOf, notLoaded, STAGED, withStaged, type Restorer, type Restoring } from '../restorer.js';
import type { Sandbox } from '../sandbox.js';
import { checkDatabase, MODEST } from './check.js';
import { lastCommitIn, logTime, majorVersionIn, missingSegment, positionIn, stopIn } from './recover-output.js';
import { FIND_STOP, JOIN_WAL, LAST_RECORD, RECOVER, UNPACK, UNPACK_PART } from './recover-scripts.js';
import { runScript, type Place } from './run-script.js';

/**
 * The leader, not this node, decides whether the replay got far enough. Throws BACKUP_NOT_LOADED, and restic's errors.
 */
export const recoverDatabase: Restorer = (restoring) =>
  withLoader(restoring, { isIdle: true }, async (loader) => {
    const base = must(restoring.backup.base, 'its base backup');
    const { folder, path } = await findFolder(restoring, loader, base);
    const { user, hole } = await withStaged(restoring, (sandbox) => unpack(restoring, sandbox, path));
    const database = { containerId: loader.containerId, folder, user };
    const warning = libcWarning(base.libc, (await runScript(restoring, database, { script: PRINT_LIBC })).trim());
    const replayed = { ...(await replay(restoring, database, hole)), ...(warning && { warning }) };
    const { test } = restoring.request;
    return test ? { replayed, checked: await checkDatabase(restoring, database, test.query) } : { replayed };
  });

/**
 * Returns the service's data folder, and the path of that folder in the volume. Also checks that the service's image
 * has the same major version as the backup.
 */
async function findFolder(
  restoring: Restoring,
  { containerId, config, task, volumes }: RunningLoader,
  base: Base,
): Promise<{ folder: string; path: string }> {
  const { request } = restoring;
  const script = 'postgres --version; echo "${PGDATA:-}"';
  const [server = '', wanted] = (await runScript(restoring, { containerId, folder: '/' }, { script })).split('\n');
  const version = majorVersionIn(server);
  if (version !== base.version)
    throw notLoaded(
      `it is from PostgreSQL ${base.version}, and ${task.service_name} has PostgreSQL ${version}. ` +
        `Restore it into a volume whose service has an image of PostgreSQL ${base.version}, with --from`,
    );
  const folder = wanted || base.folder;
  checkNotShadowed({ volumes }, folder);
  const path = stagedPath(config, request.staging, folder);
  if (path === undefined) throw notLoaded(`${task.service_name} has its data in ${folder}, which is not in the volume`);
  return { folder, path };
}

/**
 * Unpacks the base backup and the WAL. Returns the owner of the files, and as `hole` the first segment that is missing
 * between other segments, or "".
 */
async function unpack(restoring: Restoring, sandbox: Sandbox, path: string): Promise<{ user: string; hole: string }> {
  const { restic, request } = restoring;
  const staged = { containerId: sandbox.id, folder: posix.join(STAGED, path) };
  await sandbox.shell(`mkdir -p ${shellQuote(staged.folder)}`);
  const user = (await runScript(restoring, staged, { script: UNPACK, input: contentOf(restoring) })).trim();
  const archive = new Restic(restic.container, repositoryFolder(archiveOf(request.repository)));
  for (const part of request.replay?.parts ?? []) {
    const input = archive.source(['dump', '--no-lock', '--archive', 'tar', `${part}:${PART_PATH}`, '/']);
    await runScript(restoring, staged, { script: UNPACK_PART, input });
  }
  const [size, ...files] = (await runScript(restoring, staged, { script: JOIN_WAL })).split('\n');
  return { user, hole: missingSegment(files, Number(size)) };
}

async function replay(restoring: Restoring, database: Place, hole: string): Promise<Replayed> {
  const { at = '' } = restoring.request.replay ?? {};
  const stop = stopIn(at && (await runScript(restoring, database, { script: FIND_STOP, args: [logTime(at)] })));
  const isPastMoment = stop.settings.length > 0;
  const missing = isPastMoment ? '' : hole;
  const lastRecord = isPastMoment
    ? stop.position
    : positionIn(await runScript(restoring, database, { script: LAST_RECORD }));
  let logged = '';
  const onError = (line: string): void => void (logged = lastCommitIn(line) ?? logged);
  const args = [...stop.settings, ...(restoring.request.test ? MODEST : [])];
  const reached = (await runScript(restoring, database, { script: RECOVER, args, onError })).trim();
  if (!isPosition(reached)) throw notLoaded('PostgreSQL has not recorded where its recovery has ended');
  // The server does not log the commit at which it stops as completed.
  const lastCommit = (offsetOf(reached) > offsetOf(stop.position) && stop.lastCommit) || logged;
  if (at && parseTime(lastCommit) > parseTime(at)) throw notLoaded(`pg_waldump has not found ${at} in its WAL`);
  return { lastCommit, missing, end: { reached, lastRecord, isPastMoment } };
}
