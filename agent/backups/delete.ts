/**
 * Deletes the backups in a restic repository. restic cannot remove the repository itself, so an empty repository
 * remains. The host name of a snapshot is used to store its status.
 */
import { Readable } from 'node:stream';
import { must } from '../../lib/assert.js';
import { archiveOf } from '../../model/volume/archive.js';
import type { RequestOf, ResultOf } from '../../model/volume/calls/calls.js';
import { repositoryFolder } from '../../model/volume/repository.js';
import { Restic, unlessMissing } from './restic.js';
import { ARCHIVE, CONFIRMED, SUSPECT, tagOf, tagOptions, UNCONFIRMED, type Snapshot } from './snapshots.js';
import { pastLocks } from './unlock.js';

/**
 * The host name of a deletion marker: a snapshot that names the stack until the data is pruned, so that a retry can
 * find an unfinished deletion.
 */
const DELETING = 'deleting';
/**
 * The host names of the snapshots that the cluster creates. Users may keep their own snapshots in the same repository.
 */
const OWN_HOSTS = [CONFIRMED, UNCONFIRMED, SUSPECT, ARCHIVE];
/** The maximum number of snapshots that one command removes. Their ids must fit into a command line. */
const REMOVALS_MAX = 1000;

const isBackup = ({ hostname = '' }: Snapshot): boolean => OWN_HOSTS.includes(hostname);
const isMarker = ({ hostname }: Snapshot): boolean => hostname === DELETING;

export async function summarizeRepository(restic: Restic): Promise<ResultOf<'backup-summary'>> {
  const all = (await unlessMissing(restic.snapshots())) ?? [];
  const stacks = all.filter((one) => isBackup(one) || isMarker(one)).map((one) => tagOf(one, 'set.stack'));
  return { snapshots: all.filter(isBackup).length, stacks: [...new Set(stacks)].filter(Boolean) };
}

export async function deleteBackups(
  restic: Restic,
  { repository, stack }: RequestOf<'backup-delete'>,
): Promise<object> {
  const archive = new Restic(restic.container, repositoryFolder(archiveOf(repository)));
  // Only the snapshots that exist now are deleted, however long the deletion takes.
  const parts = await unlessMissing(archive.snapshots());
  const snapshots = await unlessMissing(restic.snapshots());
  const markers = snapshots?.filter(isMarker).map(({ id }) => id) ?? [];
  if (snapshots && markers.length === 0) markers.push(await storeMarker(restic, stack));
  // Delete base backups before the WAL: without its WAL, a base backup would restore older data than the user expects.
  if (snapshots) await forgetAndPrune(restic, snapshots);
  if (parts) await forgetAndPrune(archive, parts);
  if (snapshots) await runExclusively(restic, ['forget', '--prune', '--', ...markers]);
  return {};
}

async function storeMarker(restic: Restic, stack: string): Promise<string> {
  const tags = tagOptions({ 'set.stack': stack });
  const args = ['backup', '--json', '--host', DELETING, '--stdin', '--stdin-filename', 'stack', ...tags];
  const input = (): Readable => Readable.from([Buffer.from(`${stack}\n`)]);
  const { summary } = await pastLocks(restic, { exclusive: false }, () => restic.run(args, { input }));
  return must(summary.snapshot_id, 'the id of a new snapshot');
}

async function forgetAndPrune(restic: Restic, snapshots: readonly Snapshot[]): Promise<void> {
  const ids = snapshots.filter(isBackup).map(({ id }) => id);
  for (let at = 0; at < ids.length; at += REMOVALS_MAX)
    await runExclusively(restic, ['forget', '--json', '--', ...ids.slice(at, at + REMOVALS_MAX)]);
  await runExclusively(restic, ['prune', '--max-unused', '0']);
}

const runExclusively = (restic: Restic, args: readonly string[]): Promise<unknown> =>
  pastLocks(restic, { exclusive: true }, () => restic.run(args));
