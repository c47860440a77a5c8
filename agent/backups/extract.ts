/** Reads one file or folder of a volume's backup, as a tar archive. It takes no lock, and needs no disk space. */
import { posix } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { BLOCK_BYTES } from '../../engine/archives/tar-header.js';
import { writeEntries, type EntryHeader } from '../../engine/archives/write-tar.js';
import { readLines } from '../../engine/streams/lines.js';
import { parseTime } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { formatShortList } from '../../lib/short-list.js';
import type { NodeCallRequest } from '../../model/volume/calls/calls.js';
import { shortenSnapshotId } from '../../model/volume/suspect.js';
import type { Restic } from './restic.js';
import { SNAPSHOT_PATHS } from './snapshots.js';

/** A line of `restic ls --json`. */
interface SnapshotEntry {
  path: string;
  type: string;
  size?: number;
  /** A FileMode of Go, whose lowest bits are the permissions. */
  mode: number;
  uid: number;
  gid: number;
  mtime: string;
}

type ExtractRequest = Pick<NodeCallRequest<'backup-extract'>, 'snapshot' | 'path'>;
type SnapshotReader = Pick<Restic, 'stream'>;

const PERMISSION_BITS = 0o777;
const END_OF_ARCHIVE_BYTES = 2 * BLOCK_BYTES;
/** How many names the error about a missing path may suggest. */
const SUGGESTIONS_MAX = 1000;

/**
 * The archive has one entry at its top, with the last name of the path. `onSize` first gets the size of its files.
 * Throws BACKUP_PATH_MISSING.
 */
export async function* extractFromSnapshot(
  restic: SnapshotReader,
  request: ExtractRequest,
  { signal, onSize }: { signal: AbortSignal; onSize: (bytes: number) => void },
): AsyncGenerator<Buffer> {
  const { snapshot } = request;
  const path = posix.resolve(SNAPSHOT_PATHS.files, `.${posix.resolve('/', request.path)}`);
  let entry: SnapshotEntry | undefined;
  let bytes = 0;
  for await (const listed of listEntries(restic, ['--recursive', '--', snapshot, path], signal)) {
    if (listed.path === path) entry = listed;
    bytes += listed.size ?? 0;
  }
  if (!entry) throw await createMissingError(restic, request, signal);
  if (entry.type !== 'file' && entry.type !== 'dir') {
    const expected = 'a file or a folder. To get a link or a special file, name the folder that has it';
    throw swarmError('INVALID_FIELD', { field: 'path', value: request.path, expected });
  }
  onSize(bytes);
  const header = toTarHeader(entry);
  // With the parent folder as the snapshot's root, the names in restic's archive begin with the folder's own.
  const source = [`${snapshot}:${posix.dirname(path)}`, `/${header.name}`];
  const content = restic.stream(['dump', '--no-lock', '--archive', 'tar', '--', ...source])(signal);
  if (entry.type === 'file') {
    yield* writeEntries((add) => add({ ...header, size: entry.size ?? 0 }, content));
    return;
  }
  // restic's archive has what is in the folder, but not the folder itself with its owner and mode.
  const folder = await buffer(writeEntries((add) => add({ ...header, type: 'directory' })));
  yield folder.subarray(0, -END_OF_ARCHIVE_BYTES);
  yield* content;
}

const toTarHeader = ({ path, mode, uid, gid, mtime }: SnapshotEntry): EntryHeader => ({
  name: posix.basename(path),
  mode: mode & PERMISSION_BITS,
  uid,
  gid,
  mtime: new Date(parseTime(mtime)),
});

/** Yields the entry at the path in `args`, and for a folder also the entries in it. */
async function* listEntries(
  restic: SnapshotReader,
  args: string[],
  signal: AbortSignal,
): AsyncGenerator<SnapshotEntry> {
  for await (const line of readLines(restic.stream(['ls', '--json', '--no-lock', ...args])(signal))) {
    const parsed = JSON.parse(line) as SnapshotEntry | { id: string };
    if ('path' in parsed) yield parsed;
  }
}

/** Names what the volume has at its top, since users often give the path that a container sees. */
async function createMissingError(
  restic: SnapshotReader,
  { snapshot, path }: ExtractRequest,
  signal: AbortSignal,
): Promise<Error> {
  const names: string[] = [];
  for await (const entry of listEntries(restic, ['--', snapshot, SNAPSHOT_PATHS.files], signal))
    if (entry.path !== SNAPSHOT_PATHS.files && names.length < SUGGESTIONS_MAX) names.push(posix.basename(entry.path));
  const contents = names.length === 0 ? 'is empty' : `has ${formatShortList(names)}`;
  return swarmError('BACKUP_PATH_MISSING', { snapshot: shortenSnapshotId(snapshot), path, contents });
}
