/**
 * Provides the project mounts of this node's tasks: relative bind mounts of a stack file, whose files the cluster
 * distributes. A read-only mount becomes a private copy of the files for each task. A writable mount becomes a volume
 * into which the files are merged ("seeded").
 *
 * Owns: its folder, with the cache of filesets and a subfolder for each task that has project mounts.
 */
import { existsSync } from 'node:fs';
import { mkdir, readdir, rm } from 'node:fs/promises';
import { join, posix } from 'node:path';
import type { EngineVolume } from '../../engine/archives/volume-folder.js';
import { isAtLeast } from '../../engine/versions.js';
import type { Clock } from '../../lib/clock.js';
import { swarmError, type SwarmError } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import type { Random } from '../../lib/random.js';
import { mayBeReproducible } from '../../model/project/mounts.js';
import type { ProjectMount } from '../../proto/gen/swarm/v1/ProjectMount.js';
import type { ContainerSpec, Mount, Task } from '../../proto/types.js';
import type { FileMount } from '../engine/config/mounts.js';
import type { EngineInfo } from '../engine/engine.js';
import type { Faults } from '../faults.js';
import type { VolumeEngine } from '../volumes/engine.js';
import { userOf } from './container-user.js';
import { FilesetCache, type FetchFileset } from './fileset-cache.js';
import { SafeTree, type Owner } from './safe-tree.js';
import { isReachable } from './seed-record.js';
import type { SeededVolumes } from './seeded-volumes.js';
import { asBindMount, ensureFile, ensureFolder, holderOf, pinSource, subpathOf, SUBPATHS_SINCE } from './subpaths.js';
import { unpack } from './unpack.js';
import { WantedFiles } from './wanted-files.js';

/**
 * The methods that tasks need. They throw PROJECT_MOUNT_FAILED, FILESET_MISSING, FILESET_UNREACHABLE and the engine's
 * errors.
 */
export type TaskProjectMounts = Pick<ProjectMounts, 'prepare' | 'beforeStart' | 'written' | 'release' | 'sweep'> & {
  wanted: Pick<WantedFiles, 'assign' | 'running'>;
};

interface Options {
  folder: string;
  fetch: FetchFileset;
  engine: VolumeEngine;
  volumes: SeededVolumes;
  faults?: Faults | undefined;
  clock: Clock;
  random: Random;
  log: Log;
}

type Host = Pick<EngineInfo, 'apiVersion' | 'containerRoot'>;

export class ProjectMounts {
  readonly wanted: WantedFiles;
  readonly #options: Options;
  readonly #closing = new AbortController();
  readonly #cache: FilesetCache;
  /** By task id, volume name and path: the stat values of files that were last found unchanged. */
  readonly #stamps = new Map<string, Map<string, Map<string, string>>>();

  constructor(options: Options) {
    this.#options = options;
    this.#cache = new FilesetCache({
      ...options,
      folder: join(options.folder, 'filesets'),
      signal: this.#closing.signal,
    });
    this.wanted = new WantedFiles({ ...options, cache: this.#cache, folderOf: (task) => this.#folderOf(task) });
  }
  close(): void {
    this.wanted.close();
    this.#closing.abort(swarmError('FILESET_UNREACHABLE', { detail: 'this node stops' }));
  }

  /**
   * Downloads the task's files, and returns the mounts for its container. `spec` is the task's spec with its templates
   * expanded.
   */
  async prepare(task: Task, spec: ContainerSpec, host: Host): Promise<{ mounts: Mount[]; files: FileMount[] }> {
    const files: FileMount[] = [];
    const mounts = new Map(spec.mounts.map((mount) => [mount, [mount]]));
    await eachOf(spec, async (project, at) => {
      await mkdir(this.#folderOf(task), { recursive: true, mode: 0o700 });
      if (project.volume === '') return void files.push(await this.#prepareCopy(task, project, at));
      for (const [mount, engines] of await this.#prepareVolume(task, project, spec, host)) mounts.set(mount, engines);
    });
    const byTarget = new Map([...mounts.values()].flat().map((mount) => [mount.target, mount]));
    return { mounts: [...byTarget.values()], files };
  }

  /** Writes the files. The container must exist, and must not have run. */
  async beforeStart(task: Task, spec: ContainerSpec, containerId: string, host: Host): Promise<void> {
    const { engine, volumes, random } = this.#options;
    let owner: Promise<Owner> | undefined;
    const ownerOf = (): Promise<Owner> =>
      (owner ??= userOf(engine.client, containerId).then(({ uid, gid }) => ({
        uid: uid + host.containerRoot.uid,
        gid: gid + host.containerRoot.gid,
      })));
    await eachOf(spec, async (project) => {
      const volume = project.volume === '' ? undefined : await this.#volumeOf(project, spec);
      if (!volume) return;
      await volumes.reserve(volume, this.wanted.seedOf(task, project)); // a volume copy may have emptied it
      await volumes.merge(volume, this.wanted.seedOf(task, project), {
        ownerOf,
        mounted: this.wanted.mountedIn(volume.Name),
      });
      const isWriter = mountsOf(project, spec).some(({ read_only }) => !read_only);
      if (isWriter) await volumes.offer(volume, await ownerOf(), host.containerRoot);
      await SafeTree.with(volume.Mountpoint, async (tree) => {
        for (const subpath of mountsOf(project, spec).map(subpathOf).filter(Boolean)) {
          await (subpath === project.file ? ensureFile : ensureFolder)(tree, subpath);
          if (!isAtLeast(host.apiVersion, SUBPATHS_SINCE) && !(await pinSource(tree, volume, subpath, random)))
            throw failed(project, `${subpath} in its volume is neither a file nor a folder`);
        }
      });
    });
    await eachOf(spec, async (project, at) => {
      if (project.volume === '') await this.#fillCopy(task, project, at, spec, await ownerOf());
    });
  }

  /** Returns the task's volumes that began as plain copies of the project's files, and have since been written to. */
  async written(task: Task): Promise<string[]> {
    const { engine, volumes } = this.#options;
    const ofTask = this.#stamps.get(task.id) ?? new Map<string, Map<string, string>>();
    this.#stamps.set(task.id, ofTask);
    const names: string[] = [];
    await eachOf(task.spec.container_spec, async (project) => {
      const volume = mayBeReproducible(project) ? await engine.named(project.volume) : undefined;
      const stamps = ofTask.get(project.volume) ?? new Map<string, string>();
      ofTask.set(project.volume, stamps);
      if (volume && ((await volumes.isWritten(volume, stamps)) ?? true)) names.push(volume.Name);
    });
    return names;
  }

  /** Removes the file copies of a terminated task. */
  async release({ id }: Pick<Task, 'id'>): Promise<void> {
    this.#stamps.delete(id);
    this.wanted.ended(id);
    await this.#remove([id]);
  }
  /** Removes the file copies of all tasks except `taskIds`. */
  async sweep(taskIds: ReadonlySet<string>): Promise<void> {
    const folder = join(this.#options.folder, 'tasks');
    if (existsSync(folder)) await this.#remove((await readdir(folder)).filter((id) => !taskIds.has(id)));
  }
  async #remove(taskIds: readonly string[]): Promise<void> {
    try {
      for (const id of taskIds) await rm(this.#folderOf({ id }), { recursive: true, force: true });
      await this.#cache.sweep();
    } catch (error) {
      throw explained({ path: 'the files' }, error);
    }
  }

  /**
   * Creates the still empty source of a read-only mount, since the engine requires it to exist when it creates the
   * container.
   */
  async #prepareCopy(task: Task, project: ProjectMount, at: number): Promise<FileMount> {
    const top = join(this.#folderOf(task), String(at));
    await mkdir(top, { recursive: true });
    if (project.digest !== '') await this.wanted.seedOf(task, project).read(() => undefined);
    if (project.file !== '') await SafeTree.with(top, (tree) => ensureFile(tree, project.file));
    return { source: join(top, project.file), target: project.target };
  }
  async #fillCopy(task: Task, project: ProjectMount, at: number, spec: ContainerSpec, owner: Owner): Promise<void> {
    await SafeTree.with(join(this.#folderOf(task), String(at)), async (tree) => {
      const seed = this.wanted.seedOf(task, project);
      const time = seed.time ?? this.#options.clock.now();
      if (seed.digest !== '') await seed.read((fileset) => unpack(tree, fileset, { owner, time }));
      // The engine cannot make a mount point in a read-only folder.
      const folders = [
        ...spec.mounts.filter(({ type }) => type !== 'bind'),
        ...spec.project_mounts.filter(({ file }) => !file),
      ];
      for (const { target } of project.file === '' ? folders : []) {
        const path = posix.relative(project.target, target || '/');
        if (path !== '..' && !path.startsWith('../')) await ensureFolder(tree, path);
      }
    });
  }

  /**
   * Prepares a writable mount's volume. Returns replacements for the subpath mounts that the engine is too old to
   * support.
   */
  async #prepareVolume(
    task: Task,
    project: ProjectMount,
    spec: ContainerSpec,
    host: Host,
  ): Promise<Map<Mount, Mount[]>> {
    const replaced = new Map<Mount, Mount[]>();
    const volume = await this.#volumeOf(project, spec);
    if (!volume) return replaced;
    await this.#options.volumes.reserve(
      volume,
      this.wanted.seedOf(task, project),
      async (tree, { manifest, isFirst }) => {
        for (const mount of mountsOf(project, spec).filter(subpathOf)) {
          const subpath = subpathOf(mount);
          const present = await tree.stat(subpath);
          const isFile = present
            ? !present.isDirectory()
            : subpath === project.file || manifest.get(subpath)?.kind === 'file';
          if (!isFile) await ensureFolder(tree, subpath);
          else if (isFirst) await ensureFile(tree, subpath);
          if (isAtLeast(host.apiVersion, SUBPATHS_SINCE)) continue;
          if (!isFile && task.confinement)
            throw failed(project, `the role deploy needs Docker Engine 26 to mount its folder ${subpath} by itself`);
          replaced.set(mount, [
            await asBindMount(mount, volume, isFile),
            ...(subpath === project.file ? [holderOf(mount)] : []),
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
  async #volumeOf(project: ProjectMount, spec: ContainerSpec): Promise<EngineVolume | undefined> {
    const mounts = mountsOf(project, spec);
    const { engine } = this.#options;
    if (mounts.length === 0) return undefined;
    const volume = await engine.create({ Name: project.volume, Labels: mounts[0]?.volume_options?.labels ?? {} });
    if (isReachable(volume)) return volume;
    if (project.digest === '' && !mounts.some(subpathOf)) return undefined;
    throw failed(project, `swarmd cannot reach the folder of the volume ${volume.Name}. Mount it read-only`);
  }
  #folderOf({ id }: Pick<Task, 'id'>): string {
    return join(this.#options.folder, 'tasks', id);
  }
}

const mountsOf = ({ volume }: ProjectMount, { mounts }: ContainerSpec): Mount[] =>
  mounts.filter(({ type, source }) => type === 'volume' && source === volume);

const failed = ({ path }: Pick<ProjectMount, 'path'>, why: string, cause?: Error): SwarmError =>
  swarmError('PROJECT_MOUNT_FAILED', { path, why }, { cause });

const explained = (project: Pick<ProjectMount, 'path'>, error: unknown): unknown =>
  error instanceof Error && 'syscall' in error ? failed(project, error.message, error) : error;

/** Runs `work` for each project mount, and names the mount in file system errors. */
async function eachOf(spec: ContainerSpec, work: (project: ProjectMount, at: number) => Promise<void>): Promise<void> {
  for (const [at, project] of spec.project_mounts.entries()) {
    await work(project, at).catch((error: unknown) => {
      throw explained(project, error);
    });
  }
}
