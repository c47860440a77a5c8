/**
 * Keeps the project folders of running tasks up to date. A project folder is a folder on the user's machine that a
 * stack file mounts. Each deploy uploads its contents (a "fileset", identified by a digest), and a task gets them as a
 * read-only copy, or merged into a volume.
 *
 * This class tracks which version the managers want on this node, and merges a changed version into the volumes of
 * running tasks. A merge normally happens when a task starts. That is not enough after a failed deploy: the old tasks
 * keep running, so no task start would restore their earlier files.
 */
import { parseTime, type Cancel, type Clock } from '../../lib/clock.js';
import { getErrorMessage } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import { Mutex } from '../../lib/mutex.js';
import { readStackLabel } from '../../model/labels.js';
import { findFolderMount, listFolderMounts } from '../../model/project/mounts.js';
import type { Assignments } from '../../proto/gen/swarm/v1/Assignments.js';
import type { ProjectMount } from '../../proto/gen/swarm/v1/ProjectMount.js';
import type { ProjectVersions } from '../../proto/gen/swarm/v1/ProjectVersions.js';
import type { Task } from '../../proto/types.js';
import { createRetryingFault, type FaultTracker } from '../faults.js';
import type { VolumeEngine } from '../volumes/engine.js';
import type { FilesetCache } from './fileset-cache.js';
import { isVolumeAccessible } from './seed-record.js';
import type { VolumeSeed, SeededVolumeManager } from './seeded-volumes.js';
import { getSubpath } from './subpaths.js';

interface DesiredFilesOptions {
  cache: FilesetCache;
  /** Returns the directory on this node that holds the task's files. */
  getTaskFolder: (task: Task) => string;
  engine: Pick<VolumeEngine, 'findVolume'>;
  /** Merges uploaded files into volumes. */
  volumes: SeededVolumeManager;
  /** Reports ongoing problems of this node to the managers. An empty error message clears a problem. */
  faults: FaultTracker | undefined;
  clock: Clock;
  log: Log;
}

const OUTDATED_FILES_FAULT = createRetryingFault('daemon_failing', 'running tasks there keep outdated project files');
/**
 * `folders` has the desired versions of folders that are merged into volumes, and `copies` those of read-only copies.
 */
const NO_VERSIONS: ProjectVersions = { folders: [], copies: [] };

export class DesiredProjectFiles {
  readonly #options: DesiredFilesOptions;
  /** By task id. */
  readonly #runningTasks = new Map<string, Task>();
  readonly #mutex = new Mutex();
  #versions = NO_VERSIONS;
  #cancelRetry: Cancel | undefined;

  constructor(options: DesiredFilesOptions) {
    this.#options = options;
  }

  /**
   * Applies the versions in an assignment message. Resolves when running tasks have the files, or a retry is scheduled.
   * Never rejects.
   */
  async assign({ kind, project_versions: versions }: Pick<Assignments, 'kind' | 'project_versions'>): Promise<void> {
    if (!versions && kind !== 'full') return;
    this.#versions = versions ?? NO_VERSIONS;
    await this.#reconcile();
  }
  /** Idempotent. Also reconciles, since the desired version may have changed while the task started. */
  async addRunningTask(task: Task): Promise<void> {
    if (this.#runningTasks.has(task.id) || listFolderMounts(task.spec).length === 0) return;
    this.#runningTasks.set(task.id, task);
    await this.#reconcile();
  }
  removeTask(taskId: string): void {
    this.#runningTasks.delete(taskId);
  }
  close(): void {
    this.#options.faults?.reportError(OUTDATED_FILES_FAULT, '');
    this.#runningTasks.clear();
    this.#cancelRetry?.();
  }

  /**
   * Returns the version of the files that a mount should have (its "seed"). That is the version in the task's own spec
   * if the mount is a read-only copy, or if the managers name no version for the folder.
   *
   * In the result, `isData` means that the folder began without files, `isFirst` that there is no earlier version, and
   * `time` is when the version last changed.
   */
  getSeed(task: Task, mount: ProjectMount): VolumeSeed {
    const { cache, getTaskFolder } = this.#options;
    const folder = this.#findFolder(mount);
    const { digest, is_data: isData } = folder?.version ?? mount;
    const copy = this.#versions.copies.find(
      (candidate) => candidate.service_id === task.service_id && candidate.digest === digest,
    );
    const since = (folder?.version ?? copy)?.since;
    const fileset = { stack: folder?.stack ?? readStackLabel(task.service_labels), digest };
    return {
      digest,
      isData,
      isFirst: folder?.version?.is_first ?? isData,
      time: since ? parseTime(since) : undefined,
      read: (use) => cache.read(fileset, getTaskFolder(task), use),
    };
  }

  /** Returns the subpaths of the volume that running tasks mount. */
  listMountedSubpaths(volume: string): Set<string> {
    const mounts = [...this.#runningTasks.values()].flatMap(({ spec }) => spec.container_spec.mounts);
    return new Set(mounts.filter(({ source }) => source === volume).map(getSubpath));
  }

  /** If two stacks share a folder, the stack that changed it last wins. */
  #findFolder({ volume }: ProjectMount): ProjectVersions['folders'][number] | undefined {
    const candidates = this.#versions.folders.filter(({ version }) => version?.volume === volume);
    return candidates.sort((a, b) => (b.version?.since ?? '').localeCompare(a.version?.since ?? ''))[0];
  }

  #reconcile(): Promise<void> {
    return this.#mutex.run(async () => {
      const taskMounts = [...this.#runningTasks.values()].flatMap((task) =>
        listFolderMounts(task.spec).map((mount) => [mount.volume, { task, mount }] as const),
      );
      const errors: string[] = [];
      for (const { task, mount } of new Map(taskMounts).values())
        await this.#merge(task, mount).catch((error: unknown) => {
          errors.push(`${mount.volume}: ${getErrorMessage(error)}`);
          this.#scheduleRetry(mount, error);
        });
      this.#options.faults?.reportError(OUTDATED_FILES_FAULT, this.#runningTasks.size > 0 ? errors.join('; ') : '');
    });
  }
  /**
   * Merges only a version that the managers want in running tasks too (`is_due`). Any other waits for the next task
   * start.
   */
  async #merge(task: Task, mount: ProjectMount): Promise<void> {
    const { engine, volumes } = this.#options;
    const volume = await engine.findVolume(mount.volume);
    // Leave the volume alone once its tasks have terminated, since a backup, or a move of the volume to another node,
    // may rely on it staying unchanged.
    const isUsed = this.#runningTasks
      .values()
      .some(({ spec }) => findFolderMount({ task_template: spec }, mount.volume));
    if (!volume || !isVolumeAccessible(volume) || !isUsed || !this.#findFolder(mount)?.is_due) return;
    await volumes.merge(volume, this.getSeed(task, mount), { mounted: this.listMountedSubpaths(mount.volume) });
  }
  #scheduleRetry({ volume }: ProjectMount, error: unknown): void {
    const { clock, log } = this.#options;
    if (this.#runningTasks.size === 0) return;
    log.warn({ volume, reason: getErrorMessage(error) }, 'cannot update the project files of running tasks');
    this.#cancelRetry?.();
    this.#cancelRetry = clock.after(limits.seed_retry_ms, () => void this.#reconcile());
  }
}
