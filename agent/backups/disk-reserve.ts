/**
 * Keeps a restore test from filling the disk on which the service runs. A restore test restores a backup into a
 * temporary volume, only to prove that the backup is usable.
 */
import type { Clock } from '../../lib/clock.js';
import type { DiskSpace } from '../../lib/disk.js';
import { swarmError, type SwarmError } from '../../lib/errors.js';
import { formatBytes } from '../../lib/format.js';
import { limits } from '../../lib/limits.js';

export interface DiskReserveOptions {
  clock: Clock;
  /** Returns the size and the free space of the disk that the backup is restored to. */
  space: () => DiskSpace;
  /** The size of the backup. The restore may need more, e.g. for the indexes that a dump leaves out. */
  bytes: number;
  signal: AbortSignal;
}

/** Runs `work`, and aborts it when the disk becomes nearly full. Throws RESTORE_TEST_NO_SPACE. */
export async function withDiskReserve<Result>(
  { clock, space, bytes, signal }: DiskReserveOptions,
  work: (signal: AbortSignal) => Promise<Result>,
): Promise<Result> {
  const { size, free } = space();
  /** The bytes that must stay free: a share of the disk, up to a fixed maximum. */
  const reserve = Math.min(limits.restore_test_free_share * size, limits.disk_free_advised_bytes);
  const createNoSpaceError = (needed: string): SwarmError =>
    swarmError('RESTORE_TEST_NO_SPACE', { needed, free: formatBytes(free), reserve: formatBytes(reserve) });
  if (free - bytes < reserve) throw createNoSpaceError(formatBytes(bytes));
  const diskFull = new AbortController();
  const checkSpace = (): void => {
    if (space().free < reserve) diskFull.abort(createNoSpaceError(`more than ${formatBytes(free - reserve)}`));
    else cancel = clock.after(limits.restore_test_disk_ms, checkSpace);
  };
  let cancel = clock.after(limits.restore_test_disk_ms, checkSpace);
  try {
    return await work(AbortSignal.any([signal, diskFull.signal]));
  } catch (error) {
    diskFull.signal.throwIfAborted();
    throw error;
  } finally {
    cancel();
  }
}
