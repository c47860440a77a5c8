/** Detects a task's first write to each of its anonymous volumes, so that the managers keep them for its slot. */
import { readdir } from 'node:fs/promises';
import type { EngineClient } from '../../engine/client.js';
import { BackgroundWorker, type NextRun } from '../../lib/background-worker.js';
import type { Clock } from '../../lib/clock.js';
import { getErrorMessage } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import { normalizeMountTarget } from '../../model/volume/anonymous.js';
import { findMemoryStore } from '../../model/volume/write-gaps.js';
import type { AnonymousMount } from '../../proto/gen/swarm/v1/AnonymousMount.js';
import type { ContainerSpec } from '../../proto/types.js';
import { inspectTaskVolumes, type TaskAnonymousVolume } from './task-volumes.js';
import { measureWrites, type ContainerLifetime } from './written.js';

/** The delay between two checks is at least this many times the duration of one, so that they keep no disk busy. */
const DELAY_FACTOR = 100;

export interface AnonymousWatchTarget {
  container: ContainerSpec;
  /** Those that the task's status has already. */
  written: readonly AnonymousMount[];
  /** Called with all written volumes, whenever there are more. */
  onWritten: (volumes: AnonymousMount[]) => void;
}

type WatchedContainer = ContainerLifetime & { anonymous: readonly TaskAnonymousVolume[] };

/** The watcher's access to the engine and the disk. */
export interface AnonymousVolumeProbe {
  inspect(containerId: string): Promise<WatchedContainer | undefined>;
  hasData(volume: TaskAnonymousVolume, lifetime: ContainerLifetime, spec: ContainerSpec): Promise<boolean>;
}

export const createAnonymousVolumeProbe = (client: Pick<EngineClient, 'find'>): AnonymousVolumeProbe => ({
  inspect: (containerId) => inspectTaskVolumes(client, containerId),
  async hasData({ folder, target }, lifetime, spec) {
    // Redis without an append-only file is a cache, although it saves a snapshot now and then. A configuration file may
    // have turned that file on, which the command does not show.
    if (findMemoryStore(spec, target)?.isRedis)
      return (await readdir(folder)).some((name) => /^appendonly|\.aof$/.test(name));
    return (await measureWrites(folder, lifetime, (bytes) => bytes > 0)).isWritten;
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
  #inspected: WatchedContainer | undefined;
  #written: readonly AnonymousMount[];

  constructor(deps: AnonymousWatchDeps, target: AnonymousWatchTarget) {
    this.#deps = deps;
    this.#target = target;
    this.#written = target.written;
    this.#worker = new BackgroundWorker({ clock: deps.clock, run: () => this.#run() });
  }

  /** Polls the volumes of a running container. Further calls change nothing. */
  start(containerId: string): void {
    if (this.#containerId !== '') return;
    this.#containerId = containerId;
    this.#worker.start(limits.seed_watch_ms / 5);
  }
  stop(): void {
    void this.#worker.stop();
  }

  /** Checks the volumes once. Never rejects: a volume that is missed is still retained for some days. */
  async check(containerId: string): Promise<void> {
    try {
      const task = (this.#inspected ??= await this.#deps.probe.inspect(containerId));
      if (!task) return;
      for (const volume of this.#listUnwritten(task)) {
        const hasData = await this.#deps.probe.hasData(volume, task, this.#target.container);
        // The check at the container's exit may overlap with a periodic one.
        if (!hasData || !this.#listUnwritten(task).includes(volume)) continue;
        this.#written = [...this.#written, { name: volume.name, target: normalizeMountTarget(volume.target) }];
        this.#target.onWritten([...this.#written]);
      }
    } catch (error) {
      const reason = getErrorMessage(error);
      this.#deps.log.debug({ container: containerId, reason }, 'cannot read the anonymous volumes of a task');
    }
  }

  #listUnwritten({ anonymous }: WatchedContainer): TaskAnonymousVolume[] {
    return anonymous
      .slice(0, limits.task_anonymous_volumes_max)
      .filter(({ name }) => !this.#written.some((volume) => volume.name === name));
  }
  async #run(): Promise<NextRun> {
    const { clock } = this.#deps;
    const startedAt = clock.monotonic();
    await this.check(this.#containerId);
    if (this.#inspected && this.#listUnwritten(this.#inspected).length === 0) return 'idle';
    return Math.max(limits.seed_watch_ms, DELAY_FACTOR * (clock.monotonic() - startedAt));
  }
}
