/**
 * Reads the tar file of a backup set. A restore reads it for its plan, and again when it begins. A snapshot never
 * changes, so the second read of a small set needs no restic, if it gets the same container of their pool.
 */
import type { Restic } from './restic.js';
import { SNAPSHOT_PATHS } from './snapshots.js';

/** Enough for a set without images. */
const KEPT_BYTES_MAX = 2 ** 20;

/** By container, so that an entry ends with the operation. */
const lastSets = new WeakMap<object, { snapshot: string; data: Buffer }>();

export async function* readSetArchive(
  restic: Pick<Restic, 'stream'> & { container: object },
  snapshot: string,
  signal: AbortSignal,
): AsyncGenerator<Buffer> {
  const last = lastSets.get(restic.container);
  if (last?.snapshot === snapshot) {
    yield last.data;
    return;
  }
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of restic.stream(['dump', '--no-lock', '--', snapshot, SNAPSHOT_PATHS.set])(signal)) {
    bytes += chunk.length;
    if (bytes <= KEPT_BYTES_MAX) chunks.push(chunk);
    yield chunk;
  }
  if (bytes <= KEPT_BYTES_MAX) lastSets.set(restic.container, { snapshot, data: Buffer.concat(chunks) });
}
