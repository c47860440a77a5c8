/**
 * The disk space that every copy of data leaves free, for the tasks and the manager that write to the same disk. It
 * holds for restores and their tests, private copies, moves, conversions, standbys and extracted files.
 */
import type { Clock } from './clock.js';
import type { DiskSpace } from './disk.js';
import { swarmError } from './errors.js';
import { formatBytes } from './format.js';
import { limits } from './limits.js';

export const computeReserve = (size: number): number =>
  Math.min(limits.disk_reserve_share * size, limits.disk_free_advised_bytes);

/** Returns how many bytes a copy may take. */
export const computeSpareBytes = ({ size, free }: DiskSpace): number =>
  Math.max(0, Math.floor(free - computeReserve(size)));

export interface DiskShortage {
  /** The free bytes before the work began, without those that other copies will take. */
  free: number;
  reserve: number;
  /** Whether the work had begun, and has used more than was expected. */
  hasBegun: boolean;
}

/** Returns the fields of an error about a copy of `bytes`. */
export const describeShortage = (bytes: number, { free, reserve, hasBegun }: DiskShortage) => ({
  needed: hasBegun || bytes === 0 ? `more than ${formatBytes(Math.max(0, free - reserve))}` : formatBytes(bytes),
  free: formatBytes(free),
  reserve: formatBytes(reserve),
});

export const createNoSpaceError = (name: string, bytes: number, shortage: DiskShortage): Error =>
  swarmError('COPY_NO_SPACE', { name, ...describeShortage(bytes, shortage) });

export interface DiskReserveOptions {
  clock: Clock;
  /** Returns the size and the free space of the disk that is written to. */
  space: () => DiskSpace;
  /** The expected growth, or 0 if it is unknown. The work may need more, e.g. for the indexes that a dump leaves out. */
  bytes: number;
  /** What other copies have yet to write to that disk. */
  claimed?: number;
  signal: AbortSignal;
  createError: (shortage: DiskShortage) => Error;
}

type Copy<Result> = (signal: AbortSignal) => Promise<Result>;

/** Runs `work` if it leaves the reserve free, and aborts it when it reaches the reserve after all. */
export async function withDiskReserve<Result>(
  { clock, space, bytes, claimed = 0, signal, createError }: DiskReserveOptions,
  work: Copy<Result>,
): Promise<Result> {
  const before = space();
  const [free, reserve] = [Math.max(0, before.free - claimed), computeReserve(before.size)];
  if (free - bytes < reserve) throw createError({ free, reserve, hasBegun: false });
  const diskFull = new AbortController();
  const checkSpace = (): void => {
    if (space().free < reserve) diskFull.abort(createError({ free, reserve, hasBegun: true }));
    else cancel = clock.after(limits.disk_reserve_check_ms, checkSpace);
  };
  let cancel = clock.after(limits.disk_reserve_check_ms, checkSpace);
  try {
    return await work(AbortSignal.any([signal, diskFull.signal]));
  } catch (error) {
    diskFull.signal.throwIfAborted();
    // A write may have met the full disk before the next check.
    if (space().free < reserve) throw createError({ free, reserve, hasBegun: true });
    throw error;
  } finally {
    cancel();
  }
}

/** Counts the copies that run on one disk at the same time. Each might fit alone, as the volumes of a backup set. */
export class DiskClaims {
  /** The expected bytes of the running copies. */
  #claimed = 0;
  /** The free bytes once they have ended. */
  #expectedFree = 0;

  /** Like `withDiskReserve`. */
  run<Result>(options: Omit<DiskReserveOptions, 'claimed'>, work: Copy<Result>): Promise<Result> {
    const { free } = options.space();
    const claimed = Math.min(this.#claimed, Math.max(0, free - this.#expectedFree));
    return withDiskReserve({ ...options, claimed }, (signal) => {
      this.#claimed += options.bytes;
      this.#expectedFree = free - claimed - options.bytes;
      return work(signal).finally(() => (this.#claimed -= options.bytes));
    });
  }
}
