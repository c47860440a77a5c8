/** Handles the calls of model/volume/calls/folder-backups.ts. */
import { existsSync } from 'node:fs';
import { lstat, readdir } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import type { EngineVolume } from '../../engine/archives/volume-folder.js';
import type { Clock } from '../../lib/clock.js';
import { arePathsNested } from '../../model/directories/directory.js';
import type { FolderBackupCalls, FolderRestore } from '../../model/volume/calls/folder-backups.js';
import type { NodeCallHandlers } from '../server/calls.js';
import { createInUseError, type VolumeEngine } from '../volumes/engine.js';
import type { StagingVolumeManager } from '../volumes/staging.js';
import { rethrowFileError } from '../volumes/tree.js';
import { bringIncoming, createPlan, readPlan, replaceData, type ReplacementPlan } from './replace.js';
import { createFolderError, resolveExistingFolder, resolveFolder, type ResolvedFolder } from './resolve.js';
import { listWritableBinds, type WritableBind } from './writable-binds.js';

export class FolderBackupService {
  readonly #staging: StagingVolumeManager;
  readonly #engine: VolumeEngine;
  readonly #clock: Clock;

  constructor(staging: StagingVolumeManager, engine: VolumeEngine, clock: Clock) {
    this.#staging = staging;
    this.#engine = engine;
    this.#clock = clock;
  }

  get calls(): NodeCallHandlers<keyof FolderBackupCalls> {
    return {
      'folder-check': async ({ path }) => {
        const { realPath, stats } = await resolveExistingFolder(this.#engine, path);
        return { file: stats.isFile() ? basename(realPath) : '' };
      },
      'folder-stage': async (request, { signal }) => {
        await this.#staging.resume(request, (filled) => this.#stage(request, filled, signal).catch(rethrowFileError));
        return {};
      },
      'folder-adopt': async (request, { signal }) => {
        const adopt = (filled: EngineVolume) => this.#adopt(request, filled, signal).catch(rethrowFileError);
        const setAside = await this.#staging.resume(request, adopt);
        this.#staging.removeInBackground(request.staging);
        return { setAside };
      },
    };
  }

  /** A container could replace the new files by links while root writes them, so they go nowhere that one can reach. */
  async #stage(request: FolderRestore, filled: EngineVolume, signal: AbortSignal): Promise<void> {
    const folder = await resolveFolder(this.#engine, request.path);
    if (await isKept(request, folder)) return;
    const isAbove = ({ source }: WritableBind): boolean =>
      [folder.path, folder.realPath].some((path) => path.startsWith(`${source}/`));
    if (folder.isMountPoint || (await this.#listWriters(folder)).some(isAbove)) return;
    await this.#assertUnmoved(folder);
    await this.#prepare(request, folder, filled, signal);
  }

  async #adopt(request: FolderRestore, filled: EngineVolume, signal: AbortSignal): Promise<string> {
    const folder = await resolveFolder(this.#engine, request.path);
    if (await isKept(request, folder)) return '';
    const assertUnused = async (): Promise<void> => {
      const writers = (await this.#listWriters(folder)).map(({ container }) => container);
      if (writers.length > 0) throw createInUseError(folder.path, writers, '. Stop them first');
      await this.#assertUnmoved(folder);
    };
    await assertUnused();
    const plan = await this.#prepare(request, folder, filled, signal);
    await assertUnused();
    signal.throwIfAborted();
    return replaceData(plan, this.#clock);
  }

  /** A container may have put a link into the path just before it ended. */
  async #assertUnmoved({ path, realPath }: ResolvedFolder): Promise<void> {
    if ((await resolveFolder(this.#engine, path)).realPath !== realPath)
      throw createFolderError(path, 'it has changed during the restore');
  }

  async #listWriters({ path, realPath }: ResolvedFolder): Promise<WritableBind[]> {
    const binds = await listWritableBinds(this.#engine);
    return binds.filter(({ source }) => arePathsNested(source, path) || arePathsNested(source, realPath));
  }

  /** Returns a plan whose new data is complete. */
  async #prepare(
    { staging: id, path, isFile }: FolderRestore,
    folder: ResolvedFolder,
    { Mountpoint: stagingFolder }: EngineVolume,
    signal: AbortSignal,
  ): Promise<ReplacementPlan> {
    const earlier = await readPlan(stagingFolder);
    if (earlier) {
      const isSame =
        earlier.target === folder.realPath && earlier.exchangesEntries === (!isFile && !!folder.stats?.isDirectory());
      if (!isSame || !existsSync(earlier.incoming)) throw createFolderError(path, 'it has changed during the restore');
      return earlier;
    }
    if (isFile && folder.isMountPoint) throw createFolderError(path, 'a file system is mounted there');
    const source = isFile ? await findOnlyFile(path, stagingFolder) : stagingFolder;
    const plan = await createPlan(folder, { id, stagingFolder, isFile, clock: this.#clock });
    const write = { name: path, folder: dirname(plan.incoming), bytes: 0, signal };
    await bringIncoming(plan, source, {
      clock: this.#clock,
      withReserve: (copy) => this.#staging.withDiskReserve(write, copy),
    });
    return plan;
  }
}

async function isKept({ keepsExisting }: FolderRestore, { realPath, stats }: ResolvedFolder): Promise<boolean> {
  return keepsExisting && stats !== undefined && (stats.isFile() || (await readdir(realPath)).length > 0);
}

/** A link in the backup must not become the source of a mount. */
async function findOnlyFile(path: string, stagingFolder: string): Promise<string> {
  const [name, ...others] = await readdir(stagingFolder);
  const file = name !== undefined && others.length === 0 ? join(stagingFolder, name) : undefined;
  if (file !== undefined && (await lstat(file)).isFile()) return file;
  throw createFolderError(path, 'it is a single file, but this backup is of a folder');
}
