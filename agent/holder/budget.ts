/**
 * The share of a disk that the built-in target may take: its repositories, and the private copies from which backups
 * are made. Nobody has asked for them, so they must leave the disk to the tasks. The same shares hold for bytes and for
 * inodes.
 */
import { statSync } from 'node:fs';
import {
  DISK_RESOURCES,
  mapDiskResources,
  type DiskCapacity,
  type DiskResource,
  type DiskUse,
} from '../../lib/disk.js';
import { formatBytes, formatCount } from '../../lib/format.js';
import { limits } from '../../lib/limits.js';
import type { BackupBudget } from '../../model/volume/calls/holder.js';

export interface BudgetedFolder extends DiskUse {
  folder: string;
}

export interface BudgetSources {
  /** The folder must exist. Any folder on the same disk will do. */
  readRepositories: () => BudgetedFolder;
  listPrivateCopies: () => BudgetedFolder[];
  readCapacity: (folder: string) => DiskCapacity;
}

/** What backups may take of one resource of a disk. */
export interface Allowance {
  /** On a disk without other data. */
  share: number;
  /** Beside the other data that the disk has now. */
  limit: number;
  /** What they may still add. */
  room: number;
  /** What they must give up. */
  excess: number;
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

export const formatDiskAmount = (amount: number, resource: DiskResource): string =>
  resource === 'bytes' ? formatBytes(amount) : formatCount(amount, 'inode');

interface Account extends Allowance {
  /** The room for backups, and negative if there is none. */
  balance: number;
  headroom: number;
  free: number;
}

export class DiskBudget {
  readonly #sources: BudgetSources;
  /** What the writes in progress will take. */
  readonly #claimed: DiskUse = { bytes: 0, inodes: 0 };
  /** How much of the headroom the repositories have used. What other data takes of it does not count. */
  readonly #overdraft: DiskUse = { bytes: 0, inodes: 0 };

  constructor(sources: BudgetSources) {
    this.#sources = sources;
  }

  /** Returns the allowances on the disk with `folder`, by default that of the repositories. */
  measure(folder?: string): Record<DiskResource, Allowance> {
    return this.#measure(folder);
  }

  /** Returns the budget of the repositories' disk, as the managers need it. */
  describe(): BackupBudget {
    const { bytes, inodes } = this.#measure();
    return { roomBytes: inodes.room > 0 ? bytes.room : 0, excessBytes: bytes.excess, excessInodes: inodes.excess };
  }

  /** Returns how much may be written to the repositories now. */
  computeRoom(purpose: WritePurpose): DiskUse {
    const accounts = this.#measure();
    return mapDiskResources((resource) => {
      const { balance, headroom, free } = accounts[resource];
      const room = Math.max(balance, -this.#overdraft[resource]) + HEADROOM_SHARES[purpose] * headroom;
      return Math.max(0, Math.floor(Math.min(room, free) - this.#claimed[resource]));
    });
  }

  /** Counts `use` as taken while `write` runs, so that concurrent writes cannot share the same room. */
  async withClaim<Result>(use: DiskUse, write: () => Promise<Result>): Promise<Result> {
    for (const resource of DISK_RESOURCES) this.#claimed[resource] += use[resource];
    try {
      return await write();
    } finally {
      for (const resource of DISK_RESOURCES) this.#claimed[resource] -= use[resource];
    }
  }

  /** Call this when the repositories have grown or shrunk. */
  recordChange(growth: DiskUse): void {
    const accounts = this.#measure();
    for (const resource of DISK_RESOURCES) {
      const overdraft = this.#overdraft[resource] + growth[resource];
      this.#overdraft[resource] = Math.max(0, Math.min(overdraft, -accounts[resource].balance));
    }
  }

  #measure(folder?: string): Record<DiskResource, Account> {
    const { readRepositories, listPrivateCopies, readCapacity } = this.#sources;
    const repositories = readRepositories();
    const disk = findDevice(folder ?? repositories.folder);
    const users = [repositories, ...listPrivateCopies()].filter((user) => findDevice(user.folder) === disk);
    const capacity = readCapacity(folder ?? repositories.folder);
    return mapDiskResources((resource) => {
      const [{ size, free }, claimed] = [capacity[resource], this.#claimed[resource]];
      const used = users.reduce((sum, user) => sum + user[resource], 0);
      const [share, headroom] = [limits.held_disk_share * size, computeHeadroom(size)];
      const computeLimit = (available: number): number =>
        Math.max(0, Math.floor(Math.min(share, used + available - limits.held_free_share * size)));
      const balance = computeLimit(free) - headroom - used;
      return {
        ...{ balance, headroom, free },
        share: Math.floor(share - headroom),
        limit: Math.max(0, Math.floor(used + balance)),
        room: Math.max(0, Math.floor(balance - claimed)),
        // The writes in progress have taken up to `claimed` of the free space, which must not look like a filling disk.
        excess: Math.max(0, used - computeLimit(free + claimed)),
      };
    });
  }
}

const findDevice = (folder: string): number | undefined => statSync(folder, { throwIfNoEntry: false })?.dev;
