/**
 * Detects a task's first write to a volume that holds only project files (local files that a deploy has uploaded).
 * Until then, the volume can be recreated on any node. From then on it holds data, so the managers keep the task with
 * that volume.
 */
import { must } from '../../lib/assert.js';
import { BackgroundWorker, type NextRun } from '../../lib/background-worker.js';
import type { Clock } from '../../lib/clock.js';
import { SwarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import { mayBeReproducible } from '../../model/project/mounts.js';
import type { Task } from '../../proto/types.js';

/**
 * The delay between two checks is at least this many times the duration of a check. So a large folder is checked less
 * often.
 */
const DELAY_FACTOR = 100;

interface WriteWatcherDeps {
  preparer: { listWrittenVolumes(task: Task): Promise<string[]> };
  clock: Clock;
  log: Log;
}

/** Polls the volumes of one task, and calls `onWritten` when more of them have been written to. */
export class VolumeWriteWatcher {
  readonly #deps: WriteWatcherDeps;
  readonly #onWritten: (names: string[]) => void;
  readonly #worker: BackgroundWorker;
  #writtenCount = 0;
  #task: Task | undefined;

  constructor(deps: WriteWatcherDeps, onWritten: (names: string[]) => void) {
    this.#deps = deps;
    this.#onWritten = onWritten;
    this.#worker = new BackgroundWorker({ clock: deps.clock, run: () => this.#run() });
  }

  /**
   * Starts polling; further calls change nothing. The first check comes after a fifth of the usual polling interval
   * (`seed_watch_ms`).
   */
  start(task: Task): void {
    if (!this.#hasUnwrittenVolumes(task)) return;
    this.#task ??= task;
    this.#worker.start(limits.seed_watch_ms / 5);
  }
  stop(): void {
    void this.#worker.stop();
  }

  /**
   * Checks the volumes once. If that fails, the error is only logged: the next check, or the managers' next listing of
   * this node's volumes, finds the write later.
   */
  async check(task: Task): Promise<void> {
    if (!this.#hasUnwrittenVolumes(task)) return;
    try {
      const names = await this.#deps.preparer.listWrittenVolumes(task);
      if (names.length <= this.#writtenCount) return;
      this.#writtenCount = names.length;
      this.#onWritten(names);
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error;
      this.#deps.log.debug({ task: task.id, err: error.message }, 'cannot look for writes to its project files');
    }
  }

  /**
   * Whether any volume is left to watch. `mayBeReproducible` selects the mounts whose volume can be recreated from the
   * uploaded files until a task writes to it.
   */
  #hasUnwrittenVolumes({ spec }: Task): boolean {
    return spec.container_spec.project_mounts.filter(mayBeReproducible).length > this.#writtenCount;
  }
  /**
   * Checks the volumes, and returns the delay until the next check (at most `volume_watch_ms`), or 'idle' to stop
   * polling once all volumes have been written to.
   */
  async #run(): Promise<NextRun> {
    const { clock } = this.#deps;
    const task = must(this.#task, 'the task of a watch that has begun');
    const startedAt = clock.monotonic();
    await this.check(task);
    const nextDelay = Math.max(limits.seed_watch_ms, DELAY_FACTOR * (clock.monotonic() - startedAt));
    return this.#hasUnwrittenVolumes(task) ? Math.min(nextDelay, limits.volume_watch_ms) : 'idle';
  }
}
