/**
 * Turns a base backup of PostgreSQL and its log into a database that was promoted and shut down. restic's container
 * puts the files in place, since it is root. The server of the service's image replays them, as their owner.
 */
import { posix } from 'node:path';
import { must } from '../../../lib/assert.js';
import { parseTime } from '../../../lib/clock.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { archiveOf, PART_PATH } from '../../../model/volume/archive.js';
import type { Base } from '../../../model/volume/calls/backup.js';
import { repositoryFolder } from '../../../model/volume/repository.js';
import { stagedPath } from '../loader-config.js';
import { withLoader, type RunningLoader } from '../loader.js';
import { Restic } from '../restic.js';
import { contentOf, notLoaded, RESTORE, STAGED, type Restorer, type Restoring } from '../restorer.js';
import { checkDatabase, MODEST } from './check.js';
import { lastCommitIn, logTime, majorVersionIn, missingSegment, stopIn, type Stop } from './recover-output.js';
import { CLOSE_LOG, FIND_STOP, RECOVER, UNPACK } from './recover-scripts.js';
import { runScript, type Place } from './run-script.js';

/** Throws BACKUP_NOT_LOADED, the errors of restic, and those with which a task is refused. */
export const recoverDatabase: Restorer = (restoring) =>
  withLoader(restoring, { isIdle: true }, async (loader) => {
    const { at = '', parts = [] } = restoring.request.replay ?? {};
    const { folder, staged } = await findFolder(restoring, loader, must(restoring.backup.base, 'its base backup'));
    const user = (await runScript(restoring, staged, { script: UNPACK, input: contentOf(restoring) })).trim();
    const hole = await fetchLog(restoring, staged, parts);
    const database = { containerId: loader.containerId, folder, user };
    const stop = stopIn(at && (await runScript(restoring, database, { script: FIND_STOP, args: [logTime(at)] })));
    const missing = stop.settings.length > 0 ? '' : hole;
    if (at && missing) throw notLoaded(`its log lacks the segment ${missing}, which may be from before ${at}`);
    const lastCommit = await replay(restoring, database, stop);
    if (at && parseTime(lastCommit) > parseTime(at)) throw notLoaded(`pg_waldump has not found ${at} in its log`);
    const replayed = { lastCommit, missing };
    const { test } = restoring.request;
    return test ? { replayed, checked: await checkDatabase(restoring, database, test.query) } : { replayed };
  });

/** Returns where the service looks for its data, and creates that folder. Checks first that its image can read them. */
async function findFolder(
  restoring: Restoring,
  { containerId, config, task }: RunningLoader,
  base: Base,
): Promise<{ folder: string; staged: Place }> {
  const { restic, request } = restoring;
  const script = 'postgres --version; echo "${PGDATA:-}"';
  const [server = '', wanted] = (await runScript(restoring, { containerId, folder: '/' }, { script })).split('\n');
  const version = majorVersionIn(server);
  if (version !== base.version)
    throw notLoaded(
      `it is from PostgreSQL ${base.version}, and ${task.service_name} has PostgreSQL ${version}. ` +
        `Restore it into a volume whose service has an image of PostgreSQL ${base.version}, with --from`,
    );
  const folder = wanted || base.folder;
  const path = stagedPath(config, request.staging, folder);
  if (path === undefined) throw notLoaded(`${task.service_name} has its data in ${folder}, which is not in the volume`);
  const staged = { containerId: restic.container.id, folder: posix.join(STAGED, path) };
  await restic.container.shell(`mkdir -p ${shellQuote(staged.folder)}`);
  return { folder, staged };
}

/** Adds the parts to the log that the base backup has itself. Returns the first missing segment, or "". */
async function fetchLog(restoring: Restoring, staged: Place, parts: readonly string[]): Promise<string> {
  const archive = new Restic(restoring.restic.container, repositoryFolder(archiveOf(restoring.request.repository)));
  const options = ['--exclude-xattr', '*', '--target', posix.join(staged.folder, 'pg_wal')];
  for (const part of parts) await archive.run([...RESTORE, ...options, `${part}:${PART_PATH}`]);
  const [size, ...files] = (await runScript(restoring, staged, { script: CLOSE_LOG })).split('\n');
  return missingSegment(files, Number(size));
}

/** Returns the time of the last commit, or "". */
async function replay(restoring: Restoring, database: Place, stop: Stop): Promise<string> {
  let lastCommit = '';
  const onError = (line: string): void => void (lastCommit = lastCommitIn(line) ?? lastCommit);
  const args = [...stop.settings, ...(restoring.request.test ? MODEST : [])];
  await runScript(restoring, database, { script: RECOVER, args, onError });
  // The server does not count the commit at which it stops.
  return stop.lastCommit || lastCommit;
}
