/** Reports what a task writes to its anonymous volumes, so that the managers can keep them for its slot. */
import { readdir } from 'node:fs/promises';
import type { EngineClient } from '../../engine/client.js';
import { BackgroundWorker, type NextRun } from '../../lib/background-worker.js';
import type { Clock } from '../../lib/clock.js';
import { getErrorMessage } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import { isAnonymousStore, selectMoreValuable, type AnonymousContent } from '../../model/volume/anonymous-content.js';
import { isAlwaysStore, mayHaveOnlySnapshot, resolveContent } from '../../model/volume/anonymous-paths.js';
import { normalizeMountTarget } from '../../model/volume/anonymous.js';
import type { AnonymousMount } from '../../proto/gen/swarm/v1/AnonymousMount.js';
import type { ContainerSpec, Task } from '../../proto/types.js';
import { scanContent, UNKNOWN_LIFETIME } from './anonymous-content.js';
import { inspectTaskVolumes, type TaskAnonymousVolume, type TaskContainerVolumes } from './task-volumes.js';
import { measureWrites, type ContainerLifetime } from './written.js';

/** The delay between two checks is at least this many times the duration of one, so that they keep no disk busy. */
const DELAY_FACTOR = 100;

export interface AnonymousWatchTarget {
  getTask: () => Pick<Task, 'spec' | 'anonymous_volumes' | 'reused_volumes'>;
  /** Those that the task's status has already. */
  written: readonly AnonymousMount[];
  /** Called with all written volumes, whenever the managers may lack something of that. */
  onWritten: (volumes: AnonymousMount[]) => void;
}

type WatchedContainer = ContainerLifetime & Pick<TaskContainerVolumes, 'anonymous' | 'adopted'>;

/** The watcher's access to the engine and the disk. */
export interface AnonymousVolumeProbe {
  inspect(containerId: string): Promise<WatchedContainer | undefined>;
  /** Returns undefined if nothing is written. */
  findContent(
    volume: TaskAnonymousVolume,
    lifetime: ContainerLifetime,
    spec: ContainerSpec,
    shouldStop: () => boolean,
  ): Promise<AnonymousContent | undefined>;
}

export const createAnonymousVolumeProbe = (client: Pick<EngineClient, 'find'>): AnonymousVolumeProbe => ({
  inspect: (containerId) => inspectTaskVolumes(client, containerId),
  async findContent(volume, lifetime, spec, shouldStop) {
    const { folder, target } = volume;
    // A configuration file may have turned on the append-only file, which the command does not show. Otherwise Redis
    // may write its first snapshot only when it stops, and by then its successor must have the volume.
    if (mayHaveOnlySnapshot(spec, target))
      return (await readdir(folder)).some((name) => /^appendonly|\.aof$/.test(name)) ? 'store' : 'snapshot';
    if (isAlwaysStore(spec, target))
      return (await measureWrites(folder, lifetime, (bytes) => bytes > 0)).isWritten ? 'store' : undefined;
    return scanContent(volume, lifetime, shouldStop);
  },
});

interface AnonymousWatchDeps {
  probe: AnonymousVolumeProbe;
  clock: Clock;
  log: Log;
}

export class AnonymousWriteWatcher {
  readonly #deps: AnonymousWatchDeps;
  readonly #target: AnonymousWatchTarget;
  readonly #worker: BackgroundWorker;
  #containerId = '';
  #isStopped = false;
  #inspected: WatchedContainer | undefined;
  readonly #written: Map<string, AnonymousMount>;
  /** The volumes in which the last scan has found files that may be data. */
  readonly #withFiles = new Set<string>();

  constructor(deps: AnonymousWatchDeps, target: AnonymousWatchTarget) {
    this.#deps = deps;
    this.#target = target;
    this.#written = new Map(target.written.map((volume) => [volume.name, volume]));
    this.#worker = new BackgroundWorker({ clock: deps.clock, run: () => this.#run() });
  }

  /** Polls the volumes of a running container. Further calls change nothing. */
  start(containerId: string): void {
    if (this.#containerId !== '') return;
    this.#containerId = containerId;
    this.#worker.start(limits.seed_watch_ms / 5);
  }
  stop(): void {
    this.#isStopped = true;
    void this.#worker.stop();
  }

  /** Checks the volumes of an exited container. That takes a limited time, since the slot's next task waits for it. */
  checkAtExit(containerId: string): Promise<void> {
    const { clock } = this.#deps;
    const deadline = clock.monotonic() + limits.volume_scan_ms;
    return this.#check(containerId, true, () => clock.monotonic() > deadline);
  }

  /** Never rejects: a volume that is missed is still retained for some days. */
  async #check(containerId: string, hasExited: boolean, shouldStop: () => boolean): Promise<void> {
    const { probe, log } = this.#deps;
    try {
      const container = (this.#inspected ??= await probe.inspect(containerId));
      if (!container) return;
      const spec = this.#target.getTask().spec.container_spec;
      for (const volume of this.#listUndecided(container)) {
        const isInherited = container.adopted.includes(volume);
        const isUnknown = isInherited && this.#findKnownContent(volume.name) === undefined;
        // A part of the files does not prove that an earlier task has left no data.
        if (isUnknown && hasExited) continue;
        const found = await probe.findContent(volume, isUnknown ? UNKNOWN_LIFETIME : container, spec, shouldStop);
        const content = found ?? (isInherited ? 'cache' : undefined);
        if (!hasExited && (shouldStop() || !this.#confirm(volume.name, content))) continue;
        if (content) this.#report(volume, resolveContent(spec, volume.target, content));
      }
    } catch (error) {
      const reason = getErrorMessage(error);
      log.debug({ container: containerId, reason }, 'cannot read the anonymous volumes of a task');
    }
  }

  /** Files count once two scans have seen them. One may meet a temporary file, or a copy of code that has just begun. */
  #confirm(name: string, content: AnonymousContent | undefined): boolean {
    const isFirstSight = content === 'files' && !this.#withFiles.has(name);
    if (content === 'files') this.#withFiles.add(name);
    else this.#withFiles.delete(name);
    return !isFirstSight;
  }

  /** The content only ever becomes more valuable, since a scan sees only what this task has written. */
  #report({ name, target }: TaskAnonymousVolume, found: AnonymousContent): void {
    const content = selectMoreValuable(found, this.#findKnownContent(name));
    if (this.#written.get(name)?.content === content) return;
    this.#written.set(name, { name, target: normalizeMountTarget(target), content });
    this.#target.onWritten([...this.#written.values()]);
  }

  #findKnownContent(name: string): AnonymousContent | undefined {
    return (this.#written.get(name) ?? this.#findSlotVolume(name))?.content;
  }
  #findSlotVolume(name: string): AnonymousMount | undefined {
    const { anonymous_volumes, reused_volumes } = this.#target.getTask();
    return [...anonymous_volumes, ...reused_volumes].find((volume) => volume.name === name);
  }

  /** Returns the volumes that may yet become stores. One that the user mounts by its name is not anonymous here. */
  #listUndecided({ anonymous, adopted }: WatchedContainer): TaskAnonymousVolume[] {
    const inherited = adopted.filter(({ name }) => this.#written.has(name) || this.#findSlotVolume(name));
    return [...inherited, ...anonymous].slice(0, limits.task_anonymous_volumes_max).filter(({ name }) => {
      const content = this.#findKnownContent(name);
      return content === undefined || !isAnonymousStore({ content });
    });
  }

  async #run(): Promise<NextRun> {
    const { clock } = this.#deps;
    const startedAt = clock.monotonic();
    await this.#check(this.#containerId, false, () => this.#isStopped);
    // A leader of 0.25.0 drops the content from a report.
    const isUnheard = this.#target
      .getTask()
      .anonymous_volumes.some(({ name, content }) => !content && this.#written.get(name)?.content);
    if (isUnheard) this.#target.onWritten([...this.#written.values()]);
    else if (this.#inspected && this.#listUndecided(this.#inspected).length === 0) return 'idle';
    return Math.max(limits.seed_watch_ms, DELAY_FACTOR * (clock.monotonic() - startedAt));
  }
}
