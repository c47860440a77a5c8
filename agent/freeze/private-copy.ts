/**
 * The private copy of one volume. It is in a folder beside the volume's data, so no task can mount it, it can share
 * blocks with the volume, and the engine removes it with the volume.
 *
 * What it contains is recorded only in memory. After a restart, which may have been a power loss, it is made anew.
 */
import { constants, existsSync } from 'node:fs';
import { chmod, copyFile, mkdir, stat, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import type { EngineVolume } from '../../engine/archives/volume-folder.js';
import { must } from '../../lib/assert.js';
import type { Clock, Millis } from '../../lib/clock.js';
import { computeReserve, withDiskReserve, type DiskShortage } from '../../lib/disk-reserve.js';
import { DISK_RESOURCES, mapDiskResources, readDiskCapacity, readDiskSpace, type DiskUse } from '../../lib/disk.js';
import { swarmError } from '../../lib/errors.js';
import { formatBytes } from '../../lib/format.js';
import { generateId } from '../../lib/id.js';
import type { Random } from '../../lib/random.js';
import type { PrivateCopySize } from '../../model/volume/calls/freeze.js';
import { formatDiskAmount, type DiskBudget } from '../holder/budget.js';
import type { TreePath } from '../volumes/tree.js';
import { removePaths, writePaths, type PassFolders } from './copy-files.js';
import { COPIES_FOLDER, getCopiesFolder, removeCopiesFolder } from './copy-folder.js';
import {
  findDifference,
  formatPath,
  getChangeTime,
  isSameVersion,
  listTree,
  sumBytes,
  type TreeListing,
} from './listing.js';
import {
  isSettled,
  listSparseCandidates,
  listWritten,
  planPass,
  type CopyRecord,
  type OpenFiles,
  type PassPlan,
} from './plan.js';
import { withSafeMount } from './safe-mount.js';
import { findSparseFiles } from './sparse.js';
import type { PassOptions } from './tools.js';
import { hasStaleXattrs } from './xattrs.js';
import { openWithoutLinks } from '../shared-folders/links.js';

/** A copy that has the volume's files of one moment. */
export interface FrozenState {
  id: string;
  /** The volume's list of project files at that moment (backups/seed-file.ts). */
  seed: string;
}

/** The files of the host for which a volume stands in. */
export interface HostSource {
  /** Without symbolic links. */
  folder: string;
  /** The only entry of `folder` that is copied, or "" for all. */
  file: string;
}

export class PrivateCopy {
  readonly volume: EngineVolume;
  readonly source: HostSource | undefined;
  /** Each copy has a folder of its own, so that no container of restic still has an earlier one mounted there. */
  readonly folderName: string;
  readonly record: CopyRecord = new Map();
  /** The paths that were updated in place since `checkXattrs`. */
  readonly updatedPaths = new Set<TreePath>();
  readonly canClone: boolean;
  /** Unset as soon as a pass may write. */
  frozen: FrozenState | undefined;
  /** Set while the copy is for the built-in target. */
  budget: DiskBudget | undefined;
  /** What it takes after the last pass. */
  use: DiskUse = { bytes: 0, inodes: 0 };
  /** From the last live pass. */
  estimate: FreezeEstimate = { duration: 0, cause: '' };

  private constructor(volume: EngineVolume, source: HostSource | undefined, folderName: string, canClone: boolean) {
    this.volume = volume;
    this.source = source;
    this.folderName = folderName;
    this.canClone = canClone;
  }

  /** Replaces the volume's copy, if any, with an empty one. */
  static async create(volume: EngineVolume, source: HostSource | undefined, random: Random): Promise<PrivateCopy> {
    const [parent, folderName] = [getCopiesFolder(volume), generateId(random)];
    await removeCopiesFolder(volume);
    await mkdir(join(parent, folderName), { recursive: true, mode: 0o700 });
    // An engine that remaps users must reach the copy, which gets the mode of the volume.
    await chmod(parent, 0o711);
    const probe = join(parent, 'probe');
    await writeFile(probe, 'probe');
    const [cloning] = await Promise.allSettled([copyFile(probe, `${probe}-clone`, constants.COPYFILE_FICLONE_FORCE)]);
    const isSameDisk = !source || (await stat(source.folder)).dev === (await stat(parent)).dev;
    return new PrivateCopy(volume, source, folderName, cloning.status === 'fulfilled' && isSameDisk);
  }

  get path(): string {
    return join(getCopiesFolder(this.volume), this.folderName);
  }
  /** False if the volume was removed, even if another one has its name now. */
  get exists(): boolean {
    return existsSync(this.path);
  }

  open<Result>(clock: Clock, use: (updater: CopyUpdater) => Promise<Result>): Promise<Result> {
    const { Name: name, Mountpoint: data } = this.volume;
    return withSafeMount({ name, folder: dirname(data) }, (root) => {
      const target = join(root, COPIES_FOLDER, this.folderName);
      const host = this.source?.folder;
      if (host === undefined) return use(new CopyUpdater(this, { source: join(root, basename(data)), target }, clock));
      return withSafeMount({ name, folder: host }, async (source) => {
        // The mount follows a link that has taken the place of the folder, or of one above it, since it was resolved.
        const [opening] = await Promise.allSettled([openWithoutLinks(host)]);
        await using folder = opening.status === 'fulfilled' ? opening.value : undefined;
        const [mounted, named] = [await stat(source), await folder?.stat()];
        if (mounted.dev !== named?.dev || mounted.ino !== named.ino)
          throw swarmError('FREEZE_DISTURBED', { name, why: `${host} was replaced. Try again` });
        return use(new CopyUpdater(this, { source, target }, clock));
      });
    });
  }
}

export interface FreezeEstimate {
  duration: Millis;
  /** What takes most of that time, as in "245000 files". */
  cause: string;
}

/** One comparison of the volume with its copy. */
export interface CopyPass {
  listing: TreeListing;
  plan: PassPlan;
  openFiles: OpenFiles;
}

export const measureCopy = ({ listing }: CopyPass): PrivateCopySize => ({
  bytes: sumBytes(listing.values()),
  files: listing.size,
});

/** Works on a private copy while it is open. */
export class CopyUpdater {
  readonly copy: PrivateCopy;
  readonly #folders: PassFolders;
  readonly #clock: Clock;

  constructor(copy: PrivateCopy, folders: PassFolders, clock: Clock) {
    this.copy = copy;
    this.#folders = folders;
    this.#clock = clock;
  }

  async plan(openFiles: OpenFiles, options: PassOptions): Promise<CopyPass> {
    const listing = await this.#list('source', options);
    const { record, canClone } = this.copy;
    const sparse = await findSparseFiles(this.#folders.source, listSparseCandidates(record, listing), options.signal);
    return { listing, plan: planPass(record, listing, { canClone, sparse, isLive: options.isLive }), openFiles };
  }

  /** Returns the size of the files that have changed since that time. */
  async measureChanges(since: Millis, options: PassOptions): Promise<number> {
    const listing = await this.#list('source', options);
    return sumBytes(listing.values().filter((entry) => getChangeTime(entry) >= since));
  }

  /** If it is aborted, the next pass continues the work. Throws FREEZE_COPY_FAILED, or that it does not fit. */
  async apply({ listing, plan, openFiles }: CopyPass, options: PassOptions): Promise<void> {
    const { copy } = this;
    const { record, frozen } = copy;
    const written = listWritten(plan);
    copy.frozen = undefined;
    for (const path of plan.removed) record.set(path, { ...must(record.get(path), path), state: 'incomplete' });
    await removePaths(plan.removed, this.#folders, options);
    for (const path of plan.removed) record.delete(path);

    const growth =
      sumBytes(written.flatMap((path) => listing.get(path) ?? [])) -
      sumBytes(written.flatMap((path) => record.get(path)?.entry ?? []));
    const entries = [...written, ...plan.compared].map((path) => ({ path, entry: must(listing.get(path), path) }));
    for (const path of written) if (record.has(path)) copy.updatedPaths.add(path);
    for (const { path, entry } of entries) record.set(path, { entry, state: 'incomplete' });
    const differingCount = await this.#withinBudget({ bytes: sumBytes(listing.values()), inodes: listing.size }, () =>
      this.#withDiskReserve({ listing, growth }, options.signal, (signal) =>
        writePaths(plan, this.#folders, { ...options, signal }),
      ),
    );
    for (const { path, entry } of entries)
      record.set(path, { entry, state: isSettled(entry, openFiles) ? 'settled' : 'unsettled' });
    if (written.length + differingCount === 0) copy.frozen = frozen;
  }

  /** Throws FREEZE_DISTURBED if the volume has changed since the pass, as by a writer that is not frozen. */
  async checkVolumeUnchanged({ listing }: CopyPass, options: PassOptions): Promise<void> {
    const path = findDifference(listing, await this.#list('source', options), isSameVersion);
    if (path === undefined) return;
    const why = `a process that was not frozen has changed ${formatPath(path)}. If that is a health check, make it write outside the volume, for example with HOME=/tmp`;
    throw swarmError('FREEZE_DISTURBED', { name: this.copy.volume.Name, why });
  }

  /** Throws FREEZE_COPY_FAILED unless the copy has the names, sizes, modes, owners and times of the pass. */
  async checkCopy({ listing }: CopyPass, options: PassOptions): Promise<void> {
    const copied = await this.#list('target', options);
    const path = findDifference(listing, copied, (a, b) => a.attributes === b.attributes);
    if (path !== undefined)
      throw swarmError('FREEZE_COPY_FAILED', { detail: `the copy of ${formatPath(path)} differs` });
  }

  /** Throws FREEZE_COPY_FAILED if the copy has kept an extended attribute that the volume has lost. */
  async checkXattrs(options: PassOptions): Promise<void> {
    const { record, updatedPaths } = this.copy;
    const select = (kind: string): TreePath[] =>
      [...updatedPaths].filter((path) => record.get(path)?.entry.kind === kind);
    if (await hasStaleXattrs({ folders: select('folder'), files: select('file') }, this.#folders, options))
      throw swarmError('FREEZE_COPY_FAILED', { detail: 'an extended attribute was removed' });
    updatedPaths.clear();
  }

  #list(side: 'source' | 'target', options: PassOptions): Promise<TreeListing> {
    return listTree({ ...options, cwd: this.#folders[side] }, this.copy.source?.file);
  }

  /** Runs `work`, after which the copy takes `use`. */
  async #withinBudget<Result>(use: DiskUse, work: () => Promise<Result>): Promise<Result> {
    const { copy } = this;
    const growth = mapDiskResources((resource) => Math.max(0, use[resource] - copy.use[resource]));
    this.#checkRoom(use, growth);
    // Also after an abort, since a part of the files has been written.
    const write = (): Promise<Result> => work().finally(() => (copy.use = use));
    return copy.budget ? copy.budget.withClaim(growth, write) : write();
  }

  /** Each error has the advice that helps: a larger disk, more free space, or fewer other backups. */
  #checkRoom(use: DiskUse, growth: DiskUse): void {
    const { budget, path, volume, use: present } = this.copy;
    // The reserve of bytes is watched while the files are written.
    const { size, free } = readDiskCapacity(path).inodes;
    const spareInodes = present.inodes + Math.max(0, Math.floor(free - computeReserve(size)));
    for (const resource of DISK_RESOURCES) {
      const spare = resource === 'inodes' ? spareInodes : Infinity;
      const {
        share = Infinity,
        limit = spare,
        room = spare - present[resource],
      } = budget?.measure(path)[resource] ?? {};
      if (growth[resource] <= room) continue;
      const format = (amount: number): string => formatDiskAmount(amount, resource);
      const fields = { name: volume.Name, needed: format(use[resource]) };
      if (use[resource] > share) throw swarmError('FREEZE_OVER_SHARE', { ...fields, share: format(share) });
      if (use[resource] > limit) throw swarmError('FREEZE_NO_SPACE', { ...fields, spare: format(limit) });
      throw swarmError('FREEZE_OVER_BUDGET', { ...fields, room: format(present[resource] + room) });
    }
  }

  #withDiskReserve<Result>(
    { listing, growth }: { listing: TreeListing; growth: number },
    signal: AbortSignal,
    work: (signal: AbortSignal) => Promise<Result>,
  ): Promise<Result> {
    const { Name: name, Mountpoint: folder } = this.copy.volume;
    /** Describes the whole copy, since a copy that cannot be updated is removed. */
    const createError = ({ free, reserve }: DiskShortage): Error => {
      const needed = sumBytes(listing.values());
      const spare = Math.min(Math.max(0, free - reserve + needed - growth), needed);
      return swarmError('FREEZE_NO_SPACE', { name, needed: formatBytes(needed), spare: formatBytes(spare) });
    };
    const space = () => readDiskSpace(folder);
    return withDiskReserve({ clock: this.#clock, space, bytes: growth, signal, createError }, work);
  }
}
