/**
 * Tracks which version of each project folder the managers want on this node, and merges a changed version into the
 * volumes of running tasks. A merge normally happens when a task starts, but after a failed release no task starts that
 * could restore the earlier files.
 */
import { parseTime, type Cancel, type Clock } from '../../lib/clock.js';
import { messageOf } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import { Mutex } from '../../lib/mutex.js';
import { readStackLabel } from '../../model/labels.js';
import { folderMountOf, folderMountsOf } from '../../model/project/mounts.js';
import type { Assignments } from '../../proto/gen/swarm/v1/Assignments.js';
import type { ProjectMount } from '../../proto/gen/swarm/v1/ProjectMount.js';
import type { ProjectVersions } from '../../proto/gen/swarm/v1/ProjectVersions.js';
import type { Task } from '../../proto/types.js';
import { retried, type Faults } from '../faults.js';
import type { VolumeEngine } from '../volumes/engine.js';
import type { FilesetCache } from './fileset-cache.js';
import { isReachable } from './seed-record.js';
import type { Seed, SeededVolumes } from './seeded-volumes.js';
import { subpathOf } from './subpaths.js';

interface Options {
  cache: FilesetCache;
  /** Returns the task's own folder. */
  folderOf: (task: Task) => string;
  engine: Pick<VolumeEngine, 'named'>;
  volumes: SeededVolumes;
  faults?: Faults | undefined;
  clock: Clock;
  log: Log;
}

const STALE = retried('daemon_failing', 'running tasks there keep outdated project files');
const NONE: ProjectVersions = { folders: [], copies: [] };

export class WantedFiles {
  readonly #options: Options;
  /** By task id. */
  readonly #running = new Map<string, Task>();
  readonly #mutex = new Mutex();
  #versions = NONE;
  #cancelRetry: Cancel | undefined;

  constructor(options: Options) {
    this.#options = options;
  }

  /**
   * Applies the versions in an assignment message. Resolves when running tasks have the files, or a retry is scheduled.
   * Never rejects.
   */
  async assign({ kind, project_versions: versions }: Pick<Assignments, 'kind' | 'project_versions'>): Promise<void> {
    if (!versions && kind !== 'full') return;
    this.#versions = versions ?? NONE;
    await this.#update();
  }
  /** Idempotent. Also reconciles, since the desired version may have changed while the task started. */
  async running(task: Task): Promise<void> {
    if (this.#running.has(task.id) || folderMountsOf(task.spec).length === 0) return;
    this.#running.set(task.id, task);
    await this.#update();
  }
  ended(taskId: string): void {
    this.#running.delete(taskId);
  }
  close(): void {
    this.#options.faults?.noteError(STALE, '');
    this.#running.clear();
    this.#cancelRetry?.();
  }

  /**
   * Returns the files that a mount should have. A task gets the version from its own spec for a read-only copy, and for
   * a folder for which the managers name no version.
   */
  seedOf(task: Task, mount: ProjectMount): Seed {
    const { cache, folderOf } = this.#options;
    const folder = this.#folderFor(mount);
    const { digest, is_data: isData } = folder?.version ?? mount;
    const copy = this.#versions.copies.find((one) => one.service_id === task.service_id && one.digest === digest);
    const since = (folder?.version ?? copy)?.since;
    const fileset = { stack: folder?.stack ?? readStackLabel(task.service_labels), digest };
    return {
      digest,
      isData,
      isFirst: folder?.version?.is_first ?? isData,
      time: since ? parseTime(since) : undefined,
      read: (use) => cache.read(fileset, folderOf(task), use),
    };
  }

  /** Returns the subpaths of the volume that running tasks mount. */
  mountedIn(volume: string): Set<string> {
    const mounts = [...this.#running.values()].flatMap(({ spec }) => spec.container_spec.mounts);
    return new Set(mounts.filter(({ source }) => source === volume).map(subpathOf));
  }

  /** If two stacks share a folder, the stack that changed it last wins. */
  #folderFor({ volume }: ProjectMount): ProjectVersions['folders'][number] | undefined {
    const named = this.#versions.folders.filter(({ version }) => version?.volume === volume);
    return named.sort((a, b) => (b.version?.since ?? '').localeCompare(a.version?.since ?? ''))[0];
  }

  #update(): Promise<void> {
    return this.#mutex.run(async () => {
      const users = [...this.#running.values()].flatMap((task) =>
        folderMountsOf(task.spec).map((mount) => [mount.volume, { task, mount }] as const),
      );
      const errors: string[] = [];
      for (const { task, mount } of new Map(users).values())
        await this.#merge(task, mount).catch((error: unknown) => {
          errors.push(`${mount.volume}: ${messageOf(error)}`);
          this.#retry(mount, error);
        });
      this.#options.faults?.noteError(STALE, this.#running.size > 0 ? errors.join('; ') : '');
    });
  }
  async #merge(task: Task, mount: ProjectMount): Promise<void> {
    const { engine, volumes } = this.#options;
    const volume = await engine.named(mount.volume);
    // Leave the volume alone once its tasks have terminated, since a move or a backup may rely on it staying unchanged.
    const isUsed = [...this.#running.values()].some(({ spec }) => folderMountOf({ task_template: spec }, mount.volume));
    if (!volume || !isReachable(volume) || !isUsed || !this.#folderFor(mount)?.is_due) return;
    await volumes.merge(volume, this.seedOf(task, mount), { mounted: this.mountedIn(mount.volume) });
  }
  #retry({ volume }: ProjectMount, error: unknown): void {
    const { clock, log } = this.#options;
    if (this.#running.size === 0) return;
    log.warn({ volume, reason: messageOf(error) }, 'cannot update the project files of running tasks');
    this.#cancelRetry?.();
    this.#cancelRetry = clock.after(limits.seed_retry_ms, () => void this.#update());
  }
}
