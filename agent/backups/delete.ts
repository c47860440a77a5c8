/**
 * Deletes the backups in a restic repository. restic cannot remove the repository itself, so an empty repository
 * remains. A PostgreSQL volume has a second repository with its WAL archive, which is deleted too.
 *
 * The `hostname` of our snapshots is not a real host name: the cluster uses that field for a snapshot's status or kind.
 * The tag `set.stack` has the name of the stack that was backed up.
 */
import { Readable } from 'node:stream';
import { must } from '../../lib/assert.js';
import { toArchiveRepository } from '../../model/volume/archive.js';
import type { NodeCallRequest, NodeCallResult } from '../../model/volume/calls/calls.js';
import { formatRepositoryFolder } from '../../model/volume/repository.js';
import { Restic, ignoreMissingRepository } from './restic.js';
import {
  ARCHIVE_HOST,
  CONFIRMED_HOST,
  SUSPECT_HOST,
  getSnapshotTag,
  toTagOptions,
  UNCONFIRMED_HOST,
  type ResticSnapshot,
} from './snapshots.js';
import { withLockRecovery } from './unlock.js';

/**
 * The `hostname` of a deletion marker. The marker is a tiny snapshot with the stack's name, written before a deletion
 * and removed after it. If the deletion is interrupted, a retry can still see which stack the repository belongs to.
 */
const MARKER_HOSTNAME = 'deleting';
/**
 * The `hostname` values of the snapshots that the cluster creates: backups that the leader has confirmed or not yet
 * confirmed, "suspect" backups (too small to be trusted), and batches of WAL files. Other snapshots in the repository
 * belong to users, and are left alone.
 */
const BACKUP_HOSTNAMES = [CONFIRMED_HOST, UNCONFIRMED_HOST, SUSPECT_HOST, ARCHIVE_HOST];
/** The maximum number of snapshots that one command removes. Their ids must fit into a command line. */
const FORGET_BATCH_MAX = 1000;

const isBackup = ({ hostname = '' }: ResticSnapshot): boolean => BACKUP_HOSTNAMES.includes(hostname);
const isMarker = ({ hostname }: ResticSnapshot): boolean => hostname === MARKER_HOSTNAME;

export async function summarizeRepository(restic: Restic): Promise<NodeCallResult<'backup-summary'>> {
  const snapshots = (await ignoreMissingRepository(restic.listSnapshots())) ?? [];
  const stacks = snapshots
    .filter((snapshot) => isBackup(snapshot) || isMarker(snapshot))
    .map((snapshot) => getSnapshotTag(snapshot, 'set.stack'));
  return { snapshots: snapshots.filter(isBackup).length, stacks: [...new Set(stacks)].filter(Boolean) };
}

export async function deleteBackups(
  restic: Restic,
  { repository, stack }: NodeCallRequest<'backup-delete'>,
): Promise<object> {
  const archive = new Restic(restic.container, formatRepositoryFolder(toArchiveRepository(repository)));
  // Only the snapshots that exist now are deleted, however long the deletion takes.
  const walSnapshots = await ignoreMissingRepository(archive.listSnapshots());
  const snapshots = await ignoreMissingRepository(restic.listSnapshots());
  const markers = snapshots?.filter(isMarker).map(({ id }) => id) ?? [];
  if (snapshots && markers.length === 0) markers.push(await storeMarker(restic, stack));
  // Delete base backups before the WAL: without its WAL, a base backup would restore older data than the user expects.
  if (snapshots) await forgetAndPrune(restic, snapshots);
  if (walSnapshots) await forgetAndPrune(archive, walSnapshots);
  if (snapshots) await runExclusively(restic, ['forget', '--prune', '--', ...markers]);
  return {};
}

async function storeMarker(restic: Restic, stack: string): Promise<string> {
  const tags = toTagOptions({ 'set.stack': stack });
  const args = ['backup', '--json', '--host', MARKER_HOSTNAME, '--stdin', '--stdin-filename', 'stack', ...tags];
  const input = (): Readable => Readable.from([Buffer.from(`${stack}\n`)]);
  const { summary } = await withLockRecovery(restic, { exclusive: false }, () => restic.run(args, { input }));
  return must(summary.snapshot_id, 'the id of a new snapshot');
}

async function forgetAndPrune(restic: Restic, snapshots: readonly ResticSnapshot[]): Promise<void> {
  const ids = snapshots.filter(isBackup).map(({ id }) => id);
  for (let start = 0; start < ids.length; start += FORGET_BATCH_MAX)
    await runExclusively(restic, ['forget', '--json', '--', ...ids.slice(start, start + FORGET_BATCH_MAX)]);
  await runExclusively(restic, ['prune', '--max-unused', '0']);
}

const runExclusively = (restic: Restic, args: readonly string[]): Promise<unknown> =>
  withLockRecovery(restic, { exclusive: true }, () => restic.run(args));
