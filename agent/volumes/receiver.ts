/**
 * The receiving node's side of a volume move (model/volume/calls/transfer.ts). The files arrive in passes, and are
 * written to a staging volume.
 *
 * The sending node may be hostile, and tar follows symbolic links that existed before it started. So a staging volume
 * has no symbolic links until the last pass. Without them, no path without ".." leads out of the volume.
 */
import { rm, statfs } from 'node:fs/promises';
import { Readable } from 'node:stream';
import { flush, folderOf, HOST_ROOT, unpackInto } from '../../engine/archives/volume-folder.js';
import type { Clock } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { noteSpent } from '../../lib/spent-buffers.js';
import type { CallHandlers } from '../server/calls.js';
import { replaceable } from './adoption.js';
import type { VolumeEngine } from './engine.js';
import type { Staging } from './staging.js';
import { entriesOf, explained, placeOf, TreeDigest, unlessGone, type Path } from './tree.js';

/** The longest path that Linux opens (limits.h). */
const PATH_MAX = 4096;

export function receiverCalls(
  staging: Staging,
  engine: VolumeEngine,
  clock: Clock,
): CallHandlers<'transfer-open' | 'transfer-receive'> {
  return {
    'transfer-open': (names) =>
      staging.fill(names, async (volume) => {
        await replaceable(engine, names.volume);
        const folder = await folderOf(engine.client, volume, undefined);
        if (!folder) throw swarmError('MOVE_UNREACHABLE', { name: names.volume });
        const { bavail, bsize } = await statfs(folder.path);
        return { root: folder.root ?? HOST_ROOT, freeBytes: bavail * bsize };
      }),
    'transfer-receive': ({ last, ...names }, { upload, signal }) =>
      staging
        .resume(names, async ({ Mountpoint: top }) => ({
          digest: await applyPass(top, upload, { last, signal, clock }),
        }))
        .catch(explained),
  };
}

/** Writes one pass into the folder, and returns the digest of the result. */
export async function applyPass(
  top: string,
  upload: Readable,
  { last, signal, clock }: { last: boolean; signal: AbortSignal; clock: Clock },
): Promise<string> {
  // The connection must stay open after a failure, since it carries the error response.
  const pieces = upload.iterator({ destroyOnReturn: false }) as AsyncIterableIterator<Buffer>;
  const archive = Readable.from(await afterRemovals(top, pieces), { objectMode: false });
  await unpackInto(top, archive, clock);
  const [digest] = await Promise.all([inspect(top, last, signal), flush(clock, top)]);
  return digest;
}

/** Removes the paths that are listed at the beginning of an upload, and returns the rest of the upload. */
async function afterRemovals(top: string, pieces: AsyncIterableIterator<Buffer>): Promise<AsyncIterable<Buffer>> {
  let rest = Buffer.alloc(0);
  for (;;) {
    const end = rest.indexOf(0);
    if (end === 0) return joined(rest.subarray(1), pieces);
    if (end > 0) {
      await remove(top, rest.toString('latin1', 0, end));
      rest = rest.subarray(end + 1);
      continue;
    }
    const next = await pieces.next();
    if (next.done || rest.length > PATH_MAX) throw unreadable('its list of removed files has no end');
    rest = Buffer.concat([rest, next.value]);
  }
}

async function* joined(first: Buffer, rest: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  yield first;
  for await (const piece of rest) {
    noteSpent(piece);
    yield piece;
  }
}

async function remove(top: string, path: Path): Promise<void> {
  const [dot, ...names] = path.split('/');
  if (dot !== '.' || names.length === 0 || names.some((name) => ['', '.', '..'].includes(name)))
    throw unreadable('it names a file outside of the volume');
  await rm(placeOf(top, path), { recursive: true }).catch(unlessGone);
}

/** Returns the digest of the tree. Unless this is the last pass, also removes the tree's symbolic links. */
async function inspect(top: string, last: boolean, signal: AbortSignal): Promise<string> {
  const digest = new TreeDigest();
  for await (const entry of entriesOf(top, signal)) {
    if (!last && entry.stats.isSymbolicLink()) await rm(placeOf(top, entry.path));
    else digest.add(entry);
  }
  return digest.end();
}

const unreadable = (why: string): Error => swarmError('ARCHIVE_UNREADABLE', { why });
