/** Deletes the backups in a repository. restic cannot remove the repository itself, so that stays without data. */
import { Readable } from 'node:stream';
import { must } from '../../lib/assert.js';
import { archiveOf } from '../../model/volume/archive.js';
import type { RequestOf, ResultOf } from '../../model/volume/calls/calls.js';
import { repositoryFolder } from '../../model/volume/repository.js';
import { Restic, unlessMissing } from './restic.js';
import { ARCHIVE, CONFIRMED, SUSPECT, tagOf, tagOptions, UNCONFIRMED, type Snapshot } from './snapshots.js';
import { pastLocks } from './unlock.js';

/** The host name of a marker. It names the stack until the data is pruned, so that the next attempt finds its work. */
const DELETING = 'deleting';
/** Users may keep snapshots of their own in a repository. */
const OWN_HOSTS = [CONFIRMED, UNCONFIRMED, SUSPECT, ARCHIVE];
/** Their ids must fit into a command line. */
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
  // Only what exists now is deleted, however long that takes.
  const parts = await unlessMissing(archive.snapshots());
  const snapshots = await unlessMissing(restic.snapshots());
  const markers = snapshots?.filter(isMarker).map(({ id }) => id) ?? [];
  if (snapshots && markers.length === 0) markers.push(await storeMarker(restic, stack));
  // Base backups go first: without its WAL, one would restore older data than the user expects.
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
