/** Decides which bind mounts of a container go through pins, and what a confined task loses. */
import { mkdir, readFile, realpath, rename, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { Clock } from '../../lib/clock.js';
import { getErrorMessage } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import { Mutex } from '../../lib/mutex.js';
import { ignoreSystemCodes } from '../../lib/system-errors.js';
import { allowsWriting, isTimeZoneMount } from '../../model/access/host-uses.js';
import { coversShare, formatPathShare } from '../../model/access/shares.js';
import { arePathsNested } from '../../model/directories/directory.js';
import { cleanPath } from '../../model/host-paths/entries.js';
import { normalizeCapability } from '../../model/service/capabilities.js';
import type { Confinement, ContainerSpec, Mount, Task } from '../../proto/types.js';
import { LINK_PROBE, PathInspector } from '../host-paths/path-inspector.js';
import { createLinkError, createPathError, followLinks, isBelowAny } from './links.js';
import { getPinsFolder, PinStore, type PinRequest } from './pins.js';

export interface SharedFolderGuardOptions {
  stateDir: string;
  tasksDir: string;
  /** Whether a path means the same to this process as to the engine. */
  seesEngineFiles: () => Promise<boolean>;
  clock: Clock;
  log: Log;
}

export class SharedFolderGuard {
  readonly pins: PinStore;
  readonly #options: SharedFolderGuardOptions;
  readonly #paths: PathInspector;
  readonly #saving = new Mutex();
  #folders: readonly string[] = [];

  constructor(options: SharedFolderGuardOptions) {
    this.#options = options;
    this.#paths = new PathInspector(options.clock, LINK_PROBE);
    this.pins = new PinStore(getPinsFolder(options.tasksDir));
  }

  /** The host paths that are shared writable with any stack. */
  get folders(): readonly string[] {
    return this.#folders;
  }

  /** Tasks may start before a manager has sent the folders again. */
  async load(): Promise<void> {
    const saved = await readFile(this.#file, 'utf8').catch(ignoreSystemCodes('ENOENT'));
    this.#folders = saved?.split('\n').filter(Boolean) ?? [];
  }

  /** Takes effect at once. Never rejects. */
  async setFolders(folders: readonly string[]): Promise<void> {
    if (folders.join('\n') === this.#folders.join('\n')) return;
    this.#folders = folders;
    try {
      await this.#saving.run(async () => {
        await mkdir(dirname(this.#file), { recursive: true, mode: 0o700 });
        await writeFile(`${this.#file}.new`, folders.join('\n'), { flush: true });
        await rename(`${this.#file}.new`, this.#file);
      });
    } catch (error) {
      this.#options.log.warn({ err: getErrorMessage(error) }, 'cannot store the list of shared folders');
    }
  }

  /**
   * Pins what the task mounts, and returns its container's specification for the engine. `spec` must have no templates.
   * Each call pins what is at the paths then. Throws SHARED_PATH_UNUSABLE.
   */
  async secure({ id, confinement }: Task, spec: ContainerSpec, engineFolder: string): Promise<ContainerSpec> {
    const binds = spec.mounts.filter((mount) => mount.type === 'bind' && !isTimeZoneMount(mount));
    const requests = confinement
      ? await this.#planConfined(binds, confinement, engineFolder)
      : await this.#planUnconfined(binds);
    const pins = requests.size > 0 ? await this.pins.pin(id, [...requests.values()]) : [];
    const sources = new Map([...requests.keys()].map((mount, index) => [mount, pins[index]]));
    const mounts = spec.mounts.map((mount): Mount => {
      const source = sources.get(mount);
      if (source === undefined) return mount;
      return {
        ...mount,
        source,
        bind_options: mount.bind_options && { ...mount.bind_options, create_mountpoint: false },
      };
    });
    return { ...spec, mounts };
  }

  async #planConfined(binds: Mount[], { shares }: Confinement, engineFolder: string): Promise<Map<Mount, PinRequest>> {
    const paths = binds.map(({ source }) => cleanPath(source));
    const [first] = paths;
    if (first === undefined) return new Map();
    await this.#checkVisible(first);
    // A system call on a dead network mount would take one of this process's few threads for good.
    const responsive = await this.#paths.inspect(paths);
    const { stateDir, tasksDir } = this.#options;
    const own = await Promise.all(
      [engineFolder, stateDir, dirname(tasksDir), getPinsFolder(tasksDir)].map(
        async (folder) => (await realpath(folder).catch(ignoreSystemCodes('ENOENT'))) ?? folder,
      ),
    );
    for (const path of paths) {
      if (!responsive.has(path)) throw createPathError(path, 'its file system does not respond');
      const folder = own.find((each) => arePathsNested(each, path));
      if (folder !== undefined)
        throw createPathError(path, `the engine or swarmd keeps its own files in ${folder}, which no stack may reach`);
    }
    return new Map(
      binds.map((mount) => {
        const request = toPinRequest(mount, cleanPath(mount.source));
        const mayCreate = coversShare(shares, formatPathShare({ path: request.path, isWritable: true }));
        return [mount, { ...request, creates: request.creates && mayCreate }];
      }),
    );
  }

  /** An administrator's links are followed, up to a shared folder. */
  async #planUnconfined(binds: Mount[]): Promise<Map<Mount, PinRequest>> {
    const [folders, requests] = [this.#folders, new Map<Mount, PinRequest>()];
    if (folders.length === 0 || binds.length === 0) return requests;
    const isVisible = await this.#options.seesEngineFiles();
    const responsive = await this.#paths.inspect(isVisible ? binds.map(({ source }) => cleanPath(source)) : []);
    for (const mount of binds) {
      const path = cleanPath(mount.source);
      if (!responsive.has(path)) {
        if (!isBelowAny(path, folders)) continue;
        await this.#checkVisible(path);
        throw createPathError(path, 'its file system does not respond');
      }
      const found = await followLinks(path).catch((error: unknown) => {
        throw createPathError(path, getErrorMessage(error));
      });
      if (!found) throw createPathError(path, 'its symbolic links form a loop');
      const link = found.links.find((each) => isBelowAny(each, folders));
      if (link !== undefined) throw createLinkError(path, link);
      if (isBelowAny(found.realPath, folders)) requests.set(mount, toPinRequest(mount, found.realPath));
    }
    return requests;
  }

  async #checkVisible(path: string): Promise<void> {
    if (!(await this.#options.seesEngineFiles()))
      throw createPathError(path, 'it is in a shared folder, and swarmd does not see the files of its engine');
  }

  get #file(): string {
    return join(this.#options.stateDir, 'agent', 'shared-folders');
  }
}

function toPinRequest(mount: Mount, path: string): PinRequest {
  const { propagation = '', create_mountpoint: creates = false } = mount.bind_options ?? {};
  return {
    path,
    creates,
    mode: propagation.includes('shared') ? 'shared' : allowsWriting(mount) ? 'writable' : 'read-only',
  };
}

const isMknod = (name: string): boolean => normalizeCapability(name) === 'CAP_MKNOD';

/**
 * Returns what a confined task really gets. The time zone is read-only, since many files leave out `:ro`. A device
 * node in a shared folder would be useless to the container, but the host's users could open it.
 */
export function limitHostAccess(spec: ContainerSpec): ContainerSpec {
  const mounts = spec.mounts.map((mount): Mount =>
    isTimeZoneMount(mount) ? { ...mount, source: cleanPath(mount.source), read_only: true, bind_options: null } : mount,
  );
  if (!mounts.some((mount) => mount.type === 'bind' && allowsWriting(mount))) return { ...spec, mounts };
  const { capability_add: added, capability_drop: dropped } = spec;
  return {
    ...spec,
    mounts,
    capability_add: added.filter((name) => !isMknod(name)),
    capability_drop: [...dropped.filter((name) => !isMknod(name)), 'CAP_MKNOD'],
  };
}
