/**
 * The share of a disk that the built-in target may take: its repositories, and the private copies from which backups
 * are made. Nobody has asked for them, so they must leave the disk to the tasks.
 */
import { statSync } from 'node:fs';
import { readDiskSpace, type DiskSpace } from '../../lib/disk.js';
import { limits } from '../../lib/limits.js';
import type { BackupBudget } from '../../model/volume/calls/holder.js';

export interface BudgetedFolder {
  folder: string;
  bytes: number;
}

export interface BudgetSources {
  /** The folder must exist. Any folder on the same disk will do. */
  readRepositories: () => BudgetedFolder;
  listPrivateCopies: () => BudgetedFolder[];
  readSpace?: ((folder: string) => DiskSpace) | undefined;
}

/**
 * - `backup`: new data, which must leave the headroom free.
 * - `repack`: data that restic rewrites in order to free space.
 * - `metadata`: indexes and snapshots, without which nothing can be freed.
 */
export type WritePurpose = 'backup' | 'repack' | 'metadata';

/** Repacking must not take the room of the index that completes it. */
const HEADROOM_SHARES = { backup: 0, repack: 0.75, metadata: 1 };

const computeHeadroom = (size: number): number =>
  Math.min(limits.held_headroom_share * limits.held_disk_share * size, limits.held_headroom_bytes_max);

export class DiskBudget {
  readonly #sources: BudgetSources;
  /** The bytes of the writes in progress. */
  #claimed = 0;
  /** How much of the headroom the repositories have used. What other data takes of it does not count. */
  #overdraft = 0;

  constructor(sources: BudgetSources) {
    this.#sources = sources;
  }

  /** Returns the budget of the disk with `folder`, by default that of the repositories. */
  measure(folder?: string): BackupBudget {
    return this.#measure(folder).budget;
  }

  /** Returns how much may be written to the repositories now. */
  computeRoom(purpose: WritePurpose): number {
    const { balance, headroom, free } = this.#measure();
    const room = Math.max(balance, -this.#overdraft) + HEADROOM_SHARES[purpose] * headroom;
    return Math.max(0, Math.floor(Math.min(room, free) - this.#claimed));
  }

  /** Counts `bytes` as taken while `write` runs, so that concurrent writes cannot share the same room. */
  async withClaim<Result>(bytes: number, write: () => Promise<Result>): Promise<Result> {
    this.#claimed += bytes;
    try {
      return await write();
    } finally {
      this.#claimed -= bytes;
    }
  }

  /** Call this when the repositories have grown or shrunk. */
  recordChange(bytes: number): void {
    this.#overdraft = Math.max(0, Math.min(this.#overdraft + bytes, -this.#measure().balance));
  }

  /** `balance` is the room for backups, and negative if there is none. */
  #measure(folder?: string): { budget: BackupBudget; balance: number; headroom: number; free: number } {
    const { readRepositories, listPrivateCopies, readSpace = readDiskSpace } = this.#sources;
    const repositories = readRepositories();
    const disk = findDevice(folder ?? repositories.folder);
    const sumOnDisk = (users: BudgetedFolder[]): number =>
      users.filter((user) => findDevice(user.folder) === disk).reduce((sum, { bytes }) => sum + bytes, 0);
    const [repositoryBytes, privateCopyBytes] = [sumOnDisk([repositories]), sumOnDisk(listPrivateCopies())];
    const used = repositoryBytes + privateCopyBytes;
    const { size, free } = readSpace(folder ?? repositories.folder);
    // The writes in progress have taken up to `claimed` of the free space, which must not look like a filling disk.
    const computeLimit = (freeBytes: number): number =>
      Math.max(
        0,
        Math.floor(Math.min(limits.held_disk_share * size, used + freeBytes - limits.held_free_share * size)),
      );
    const [limitBytes, headroom] = [computeLimit(free), computeHeadroom(size)];
    const balance = limitBytes - headroom - used;
    const roomBytes = Math.max(0, Math.floor(balance - this.#claimed));
    const excessBytes = Math.max(0, used - computeLimit(free + this.#claimed));
    return {
      budget: { limitBytes, repositoryBytes, privateCopyBytes, roomBytes, excessBytes },
      balance,
      headroom,
      free,
    };
  }
}

const findDevice = (folder: string): number | undefined => statSync(folder, { throwIfNoEntry: false })?.dev;
