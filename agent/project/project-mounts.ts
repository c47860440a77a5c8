/**
 * Provides the "project mounts" of this node's tasks. Those are a stack file's bind mounts with a relative source, such
 * as `./conf`. The source is in the project, the folder of the stack file, and the cluster distributes its files as an
 * archive (a "fileset"). A read-only mount becomes a private copy of the files for each task. A writable mount becomes
 * a volume into which the files are merged. A mount's "seed" is the version of the files that it should have.
 *
 * In a `ProjectMount`, an empty `volume` means a read-only copy, an empty `file` means a whole folder, and an empty
 * `digest` means that there are no files.
 */
import { existsSync } from 'node:fs';
import { mkdir, readdir, rm } from 'node:fs/promises';
import { join, posix } from 'node:path';
import type { EngineVolume } from '../../engine/archives/volume-folder.js';
import { isVersionAtLeast } from '../../engine/versions.js';
import type { Clock } from '../../lib/clock.js';
import { swarmError, type SwarmError } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import type { Random } from '../../lib/random.js';
import { mayBeReproducible } from '../../model/project/mounts.js';
import type { ProjectMount } from '../../proto/gen/swarm/v1/ProjectMount.js';
import type { ContainerSpec, Mount, Task } from '../../proto/types.js';
import type { FileMount } from '../engine/config/mounts.js';
import type { EngineInfo } from '../engine/engine.js';
import type { FaultTracker } from '../faults.js';
import type { VolumeEngine } from '../volumes/engine.js';
import { resolveContainerUser } from './container-user.js';
import { FilesetCache, type FetchFileset } from './fileset-cache.js';
import { SafeTree, type FileOwnerIds } from './safe-tree.js';
import { isVolumeAccessible } from './seed-record.js';
import type { SeededVolumeManager } from './seeded-volumes.js';
import {
  toBindMount,
  ensureFile,
  ensureFolder,
  createKeepAliveMount,
  refreshBindSource,
  getSubpath,
  SUBPATHS_SINCE,
} from './subpaths.js';
import { unpackFileset } from './unpack.js';
import { DesiredProjectFiles } from './desired-files.js';

/**
 * The methods that tasks need. They throw PROJECT_MOUNT_FAILED, FILESET_MISSING, FILESET_UNREACHABLE and the engine's
 * errors.
 */
export type TaskProjectMounts = Pick<
  ProjectMountManager,
  'prepare' | 'beforeStart' | 'listWrittenVolumes' | 'release' | 'sweep'
> & {
  desiredFiles: Pick<DesiredProjectFiles, 'assign' | 'addRunningTask'>;
};

interface ProjectMountManagerOptions {
  folder: string;
  fetch: FetchFileset;
  engine: VolumeEngine;
  volumes: SeededVolumeManager;
  faults: FaultTracker | undefined;
  clock: Clock;
  random: Random;
  log: Log;
}

type HostInfo = Pick<EngineInfo, 'apiVersion' | 'containerRoot'>;

/** Owns a folder on the host, with the cache of filesets and a subfolder for each task. */
export class ProjectMountManager {
  readonly desiredFiles: DesiredProjectFiles;
  readonly #options: ProjectMountManagerOptions;
  readonly #closing = new AbortController();
  readonly #cache: FilesetCache;
  /** By task id, volume name and path: the stat values of files that were last found unchanged. */
  readonly #unchangedFileStats = new Map<string, Map<string, Map<string, string>>>();

  constructor(options: ProjectMountManagerOptions) {
    this.#options = options;
    this.#cache = new FilesetCache({
      ...options,
      folder: join(options.folder, 'filesets'),
      signal: this.#closing.signal,
    });
    this.desiredFiles = new DesiredProjectFiles({
      ...options,
      cache: this.#cache,
      getTaskFolder: (task) => this.#getTaskFolder(task),
    });
  }
  close(): void {
    this.desiredFiles.close();
    this.#closing.abort(swarmError('FILESET_UNREACHABLE', { detail: 'this node stops' }));
  }

  /**
   * Downloads the task's files, and returns the mounts for its container. `spec` is the task's spec with its templates
   * expanded.
   */
  async prepare(task: Task, spec: ContainerSpec, host: HostInfo): Promise<{ mounts: Mount[]; files: FileMount[] }> {
    const files: FileMount[] = [];
    const mounts = new Map(spec.mounts.map((mount) => [mount, [mount]]));
    await forEachProjectMount(spec, async (projectMount, index) => {
      await mkdir(this.#getTaskFolder(task), { recursive: true, mode: 0o700 });
      if (projectMount.volume === '')
        return void files.push(await this.#prepareReadOnlyCopy(task, projectMount, index));
      for (const [mount, engineMounts] of await this.#prepareVolume(task, projectMount, spec, host))
        mounts.set(mount, engineMounts);
    });
    const byTarget = new Map([...mounts.values()].flat().map((mount) => [mount.target, mount]));
    return { mounts: [...byTarget.values()], files };
  }

  /**
   * Writes the project's files into the task's volumes and read-only copies. The container must exist, and must not
   * have run.
   */
  async beforeStart(task: Task, spec: ContainerSpec, containerId: string, host: HostInfo): Promise<void> {
    const { engine, volumes, random } = this.#options;
    let owner: Promise<FileOwnerIds> | undefined;
    const getOwner = (): Promise<FileOwnerIds> =>
      (owner ??= resolveContainerUser(engine.client, containerId).then(({ uid, gid }) => ({
        uid: uid + host.containerRoot.uid,
        gid: gid + host.containerRoot.gid,
      })));
    await forEachProjectMount(spec, async (projectMount) => {
      const volume = projectMount.volume === '' ? undefined : await this.#ensureVolume(projectMount, spec);
      if (!volume) return;
      await volumes.reserve(volume, this.desiredFiles.getSeed(task, projectMount)); // a copy may have emptied it
      await volumes.merge(volume, this.desiredFiles.getSeed(task, projectMount), {
        getOwner,
        mounted: this.desiredFiles.listMountedSubpaths(volume.Name),
      });
      const isWriter = listVolumeMounts(projectMount, spec).some(({ read_only }) => !read_only);
      if (isWriter) await volumes.chownIfUnwritten(volume, await getOwner(), host.containerRoot);
      await SafeTree.with(volume.Mountpoint, async (tree) => {
        for (const subpath of listVolumeMounts(projectMount, spec).map(getSubpath).filter(Boolean)) {
          await (subpath === projectMount.file ? ensureFile : ensureFolder)(tree, subpath);
          if (
            !isVersionAtLeast(host.apiVersion, SUBPATHS_SINCE) &&
            !(await refreshBindSource(tree, volume, subpath, random))
          )
            throw createMountError(projectMount, `${subpath} in its volume is neither a file nor a folder`);
        }
      });
    });
    await forEachProjectMount(spec, async (projectMount, index) => {
      if (projectMount.volume === '') await this.#fillReadOnlyCopy(task, projectMount, index, spec, await getOwner());
    });
  }

  /** Returns the task's volumes that began as plain copies of the project's files, and have since been written to. */
  async listWrittenVolumes(task: Task): Promise<string[]> {
    const { engine, volumes } = this.#options;
    const statsByVolume = this.#unchangedFileStats.getOrInsertComputed(task.id, () => new Map());
    const names: string[] = [];
    await forEachProjectMount(task.spec.container_spec, async (projectMount) => {
      const volume = mayBeReproducible(projectMount) ? await engine.findVolume(projectMount.volume) : undefined;
      const fileStats = statsByVolume.getOrInsertComputed(projectMount.volume, () => new Map());
      if (volume && ((await volumes.isWritten(volume, fileStats)) ?? true)) names.push(volume.Name);
    });
    return names;
  }

  /** Removes the file copies of a terminated task. */
  async release({ id }: Pick<Task, 'id'>): Promise<void> {
    this.#unchangedFileStats.delete(id);
    this.desiredFiles.removeTask(id);
    await this.#remove([id]);
  }
  /** Removes the file copies of all tasks except `taskIds`. */
  async sweep(taskIds: ReadonlySet<string>): Promise<void> {
    const folder = join(this.#options.folder, 'tasks');
    if (existsSync(folder)) await this.#remove((await readdir(folder)).filter((id) => !taskIds.has(id)));
  }
  async #remove(taskIds: readonly string[]): Promise<void> {
    try {
      for (const id of taskIds) await rm(this.#getTaskFolder({ id }), { recursive: true, force: true });
      await this.#cache.sweep();
    } catch (error) {
      throw toMountError({ path: 'the files' }, error);
    }
  }

  /**
   * Creates the still empty source of a read-only mount, since the engine requires it to exist when it creates the
   * container.
   */
  async #prepareReadOnlyCopy(task: Task, projectMount: ProjectMount, index: number): Promise<FileMount> {
    const copyFolder = join(this.#getTaskFolder(task), String(index));
    await mkdir(copyFolder, { recursive: true });
    if (projectMount.digest !== '') await this.desiredFiles.getSeed(task, projectMount).read(() => undefined);
    if (projectMount.file !== '') await SafeTree.with(copyFolder, (tree) => ensureFile(tree, projectMount.file));
    return { source: join(copyFolder, projectMount.file), target: projectMount.target };
  }
  /** Writes the files of a read-only mount, and creates the mount points of other mounts inside it. */
  async #fillReadOnlyCopy(
    task: Task,
    projectMount: ProjectMount,
    index: number,
    spec: ContainerSpec,
    owner: FileOwnerIds,
  ): Promise<void> {
    await SafeTree.with(join(this.#getTaskFolder(task), String(index)), async (tree) => {
      const seed = this.desiredFiles.getSeed(task, projectMount);
      const time = seed.time ?? this.#options.clock.now();
      if (seed.digest !== '') await seed.read((fileset) => unpackFileset(tree, fileset, { owner, time }));
      // The engine cannot make a mount point in a read-only folder.
      const folders = [
        ...spec.mounts.filter(({ type }) => type !== 'bind'),
        ...spec.project_mounts.filter(({ file }) => !file),
      ];
      for (const { target } of projectMount.file === '' ? folders : []) {
        const path = posix.relative(projectMount.target, target || '/');
        if (path !== '..' && !path.startsWith('../')) await ensureFolder(tree, path);
      }
    });
  }

  /**
   * Prepares a writable mount's volume, and reserves it if it is empty, so that what is added here is not mistaken for
   * a task's data. If the engine is too old to mount a subpath of a volume, returns bind mounts that replace those
   * mounts. A bind mount of a subfolder is unsafe if the task belongs to a user with the restricted role `deploy`
   * (`task.confinement` is set), so that case throws.
   */
  async #prepareVolume(
    task: Task,
    projectMount: ProjectMount,
    spec: ContainerSpec,
    host: HostInfo,
  ): Promise<Map<Mount, Mount[]>> {
    const replaced = new Map<Mount, Mount[]>();
    const volume = await this.#ensureVolume(projectMount, spec);
    if (!volume) return replaced;
    await this.#options.volumes.reserve(
      volume,
      this.desiredFiles.getSeed(task, projectMount),
      async (tree, { manifest, isFirst }) => {
        for (const mount of listVolumeMounts(projectMount, spec).filter(getSubpath)) {
          const subpath = getSubpath(mount);
          const existing = await tree.stat(subpath);
          const isFile = existing
            ? !existing.isDirectory()
            : subpath === projectMount.file || manifest.get(subpath)?.kind === 'file';
          if (!isFile) await ensureFolder(tree, subpath);
          else if (isFirst) await ensureFile(tree, subpath);
          if (isVersionAtLeast(host.apiVersion, SUBPATHS_SINCE)) continue;
          if (!isFile && task.confinement)
            throw createMountError(
              projectMount,
              `the role deploy needs Docker Engine 26 to mount its folder ${subpath} by itself`,
            );
          replaced.set(mount, [
            await toBindMount(mount, volume, isFile),
            ...(subpath === projectMount.file ? [createKeepAliveMount(mount)] : []),
          ]);
        }
      },
    );
    return replaced;
  }

  /**
   * Creates the volume if the node lacks it. Returns undefined if the task does not mount the volume, or if swarmd
   * cannot access the volume and has nothing to write there.
   */
  async #ensureVolume(projectMount: ProjectMount, spec: ContainerSpec): Promise<EngineVolume | undefined> {
    const mounts = listVolumeMounts(projectMount, spec);
    const { engine } = this.#options;
    if (mounts.length === 0) return undefined;
    const volume = await engine.create({ Name: projectMount.volume, Labels: mounts[0]?.volume_options?.labels ?? {} });
    if (isVolumeAccessible(volume)) return volume;
    if (projectMount.digest === '' && !mounts.some(getSubpath)) return undefined;
    throw createMountError(
      projectMount,
      `swarmd cannot reach the folder of the volume ${volume.Name}. Mount it read-only`,
    );
  }
  #getTaskFolder({ id }: Pick<Task, 'id'>): string {
    return join(this.#options.folder, 'tasks', id);
  }
}

const listVolumeMounts = ({ volume }: ProjectMount, { mounts }: ContainerSpec): Mount[] =>
  mounts.filter(({ type, source }) => type === 'volume' && source === volume);

const createMountError = ({ path }: Pick<ProjectMount, 'path'>, why: string, cause?: Error): SwarmError =>
  swarmError('PROJECT_MOUNT_FAILED', { path, why }, { cause });

const toMountError = (projectMount: Pick<ProjectMount, 'path'>, error: unknown): unknown =>
  error instanceof Error && 'syscall' in error ? createMountError(projectMount, error.message, error) : error;

/** Runs `work` for each project mount, and names the mount in file system errors. */
async function forEachProjectMount(
  spec: ContainerSpec,
  work: (projectMount: ProjectMount, index: number) => Promise<void>,
): Promise<void> {
  for (const [index, projectMount] of spec.project_mounts.entries()) {
    await work(projectMount, index).catch((error: unknown) => {
      throw toMountError(projectMount, error);
    });
  }
}
