/**
 * Detects a task's first write to a volume that holds only project files. Until then, the volume can be recreated on
 * any node. From then on it holds data, so the managers keep the task with that volume.
 */
import { must } from '../../lib/assert.js';
import { BackgroundWorker, type NextRun } from '../../lib/background-worker.js';
import type { Clock } from '../../lib/clock.js';
import { SwarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import { mayBeReproducible } from '../../model/project/mounts.js';
import type { Task } from '../../proto/types.js';

/** A large folder is checked less often, so that checking takes no more than a hundredth of the time. */
const PAUSE_FACTOR = 100;

interface Deps {
  preparer: { writtenVolumes(task: Task): Promise<string[]> };
  clock: Clock;
  log: Log;
}

/** Polls the volumes of one task, and calls `onWritten` when more of them have been written to. */
export class WriteWatch {
  readonly #deps: Deps;
  readonly #onWritten: (names: string[]) => void;
  readonly #worker: BackgroundWorker;
  #known = 0;
  #task: Task | undefined;

  constructor(deps: Deps, onWritten: (names: string[]) => void) {
    this.#deps = deps;
    this.#onWritten = onWritten;
    this.#worker = new BackgroundWorker({ clock: deps.clock, run: () => this.#run() });
  }

  /** Idempotent. */
  begin(task: Task): void {
    if (!this.#isOpen(task)) return;
    this.#task ??= task;
    this.#worker.start(limits.seed_watch_ms / 5);
  }
  end(): void {
    void this.#worker.stop();
  }

  /** Only logs a failure. The next check, or the managers' survey of volumes, finds the write later. */
  async look(task: Task): Promise<void> {
    if (!this.#isOpen(task)) return;
    try {
      const names = await this.#deps.preparer.writtenVolumes(task);
      if (names.length <= this.#known) return;
      this.#known = names.length;
      this.#onWritten(names);
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error;
      this.#deps.log.debug({ task: task.id, err: error.message }, 'cannot look for writes to its project files');
    }
  }

  #isOpen({ spec }: Task): boolean {
    return spec.container_spec.project_mounts.filter(mayBeReproducible).length > this.#known;
  }
  async #run(): Promise<NextRun> {
    const { clock } = this.#deps;
    const task = must(this.#task, 'the task of a watch that has begun');
    const began = clock.monotonic();
    await this.look(task);
    const pause = Math.max(limits.seed_watch_ms, PAUSE_FACTOR * (clock.monotonic() - began));
    return this.#isOpen(task) ? Math.min(pause, limits.volume_watch_ms) : 'idle';
  }
}
