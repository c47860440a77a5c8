/**
 * The receiving side of moving a volume from one node to another (model/volume/calls/transfer.ts). The files arrive in
 * passes, each with the changes since the previous pass. They are written to a temporary "staging" volume, which later
 * replaces the real one.
 *
 * The sending node may be hostile, and tar follows symbolic links that existed before it started. So a staging volume
 * has no symbolic links until the last pass. Without them, no path without ".." leads out of the volume.
 */
import { rm } from 'node:fs/promises';
import { Readable } from 'node:stream';
import { syncToDisk, findVolumeFolder, HOST_ROOT, unpackInto } from '../../engine/archives/volume-folder.js';
import type { Clock } from '../../lib/clock.js';
import { computeSpareBytes } from '../../lib/disk-reserve.js';
import { readDiskSpace } from '../../lib/disk.js';
import { swarmError } from '../../lib/errors.js';
import { trackSpentBuffer } from '../../lib/spent-buffers.js';
import type { NodeCallHandlers } from '../server/calls.js';
import { ensureReplaceable } from './adoption.js';
import type { VolumeEngine } from './engine.js';
import type { StagingVolumeManager } from './staging.js';
import {
  walkTree,
  rethrowFileError,
  throttlePass,
  toAbsolutePath,
  TreeDigest,
  ignoreVanished,
  type TreePath,
} from './tree.js';

/** The longest path that Linux opens (limits.h). */
const PATH_MAX = 4096;

export function createReceiverHandlers(
  staging: StagingVolumeManager,
  engine: VolumeEngine,
  clock: Clock,
): NodeCallHandlers<'transfer-open' | 'transfer-receive'> {
  return {
    'transfer-open': (names) =>
      staging.fill(names, async (volume) => {
        await ensureReplaceable(engine, names.volume);
        const folder = await findVolumeFolder(engine.client, volume, undefined);
        if (!folder) throw swarmError('MOVE_UNREACHABLE', { name: names.volume });
        return { root: folder.root ?? HOST_ROOT, freeBytes: computeSpareBytes(readDiskSpace(folder.path)) };
      }),
    'transfer-receive': ({ last: isLastPass, ...names }, { upload, signal }) =>
      staging
        .resume(names, async ({ Mountpoint: folder }) => ({
          digest: await staging.withDiskReserve({ name: names.volume, folder, bytes: 0, signal }, (guarded) =>
            applyPass(folder, upload, { last: isLastPass, signal: guarded, clock }),
          ),
        }))
        .catch(rethrowFileError),
  };
}

/** Writes one pass into the folder, and returns the digest of the result. */
export async function applyPass(
  rootFolder: string,
  upload: Readable,
  { last: isLastPass, signal, clock }: { last: boolean; signal: AbortSignal; clock: Clock },
): Promise<string> {
  // The connection must stay open after a failure, since it carries the error response.
  const chunks = upload.iterator({ destroyOnReturn: false }) as AsyncIterableIterator<Buffer>;
  const archive = Readable.from(throttlePass(await applyRemovals(rootFolder, chunks), isLastPass), {
    objectMode: false,
    signal,
  });
  await unpackInto(rootFolder, archive, clock);
  const [digest] = await Promise.all([digestTree(rootFolder, isLastPass, signal), syncToDisk(clock, rootFolder)]);
  return digest;
}

/**
 * Removes the paths that are listed at the beginning of an upload, and returns the rest of the upload, which is a tar
 * archive. Each path ends with a NUL byte, and an empty path ends the list.
 */
async function applyRemovals(
  rootFolder: string,
  chunks: AsyncIterableIterator<Buffer>,
): Promise<AsyncIterable<Buffer>> {
  let buffered = Buffer.alloc(0);
  for (;;) {
    const end = buffered.indexOf(0);
    if (end === 0) return prependChunk(buffered.subarray(1), chunks);
    if (end > 0) {
      await removePath(rootFolder, buffered.toString('latin1', 0, end));
      buffered = buffered.subarray(end + 1);
      continue;
    }
    const next = await chunks.next();
    if (next.done || buffered.length > PATH_MAX) throw createUnreadableError('its list of removed files has no end');
    buffered = Buffer.concat([buffered, next.value]);
  }
}

async function* prependChunk(first: Buffer, rest: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  yield first;
  for await (const chunk of rest) {
    trackSpentBuffer(chunk);
    yield chunk;
  }
}

async function removePath(rootFolder: string, path: TreePath): Promise<void> {
  const [dot, ...names] = path.split('/');
  if (dot !== '.' || names.length === 0 || names.some((name) => ['', '.', '..'].includes(name)))
    throw createUnreadableError('it names a file outside of the volume');
  await rm(toAbsolutePath(rootFolder, path), { recursive: true }).catch(ignoreVanished);
}

/** Returns the digest of the tree. Unless this is the last pass, also removes the tree's symbolic links. */
async function digestTree(rootFolder: string, isLastPass: boolean, signal: AbortSignal): Promise<string> {
  const digest = new TreeDigest();
  for await (const entry of throttlePass(walkTree(rootFolder, signal), isLastPass)) {
    if (!isLastPass && entry.stats.isSymbolicLink()) await rm(toAbsolutePath(rootFolder, entry.path));
    else digest.add(entry);
  }
  return digest.end();
}

const createUnreadableError = (why: string): Error => swarmError('ARCHIVE_UNREADABLE', { why });
