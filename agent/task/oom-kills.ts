/**
 * Counts the OOM kills in a task's container, from the engine's events. The container's flag `OOMKilled` is not enough:
 * it stays set after the kill of any child process, and has neither a time nor a count.
 */
import type { Cancel, Clock, Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import type { ContainerDetails } from '../engine/engine.js';

/**
 * A container that exits this soon after a kill has exited because of the kill, as when a shell exits after its child.
 */
const FATAL_KILL_WINDOW: Millis = 3_000;
/** With cgroup v1, the engine often sends two events for one kill. */
const DEBOUNCE: Millis = 1_000;
const SIGKILL_EXIT = 137;

export class OomKillTracker {
  readonly #clock: Clock;
  readonly #report: (count: number) => void;
  #count: number;
  /** When the last OOM event arrived, by the host's wall clock, like the container's exit time. */
  #lastKillAt: Millis | undefined;
  #mayHaveMissedEvents = false;
  /** `#reportedAt` and `#countedAt` are monotonic times. -Infinity means never. */
  #reportedAt: Millis = -Infinity;
  #countedAt: Millis = -Infinity;
  #cancelReport: Cancel | undefined;

  /** `count` is the number of kills that was reported before. */
  constructor(clock: Clock, count: number, report: (count: number) => void) {
    this.#clock = clock;
    this.#count = count;
    this.#report = report;
  }

  get count(): number {
    return this.#count;
  }

  /**
   * Records an OOM event. The report is delayed, so that a fatal kill is reported only once, with the task's terminal
   * status.
   */
  recordKill(): void {
    const clock = this.#clock;
    this.#lastKillAt = clock.now();
    if (clock.monotonic() - this.#countedAt < DEBOUNCE) return;
    this.#countedAt = clock.monotonic();
    this.#count++;
    const delay = Math.max(FATAL_KILL_WINDOW, this.#reportedAt + limits.oom_report_ms - clock.monotonic());
    this.#cancelReport ??= clock.after(delay, () => {
      this.#cancelReport = undefined;
      this.#reportedAt = clock.monotonic();
      this.#report(this.#count);
    });
  }
  /** Records that some events of the engine may have been missed, so that a kill may have gone unnoticed. */
  markEventsMissed(): void {
    this.#mayHaveMissedEvents = true;
  }
  stop(): void {
    this.#cancelReport?.();
  }

  /** Returns the container with `oomKilled` set only if an OOM kill caused its exit. */
  withEffectiveOomFlag(container: ContainerDetails): ContainerDetails {
    return container.state === 'exited' ? { ...container, oomKilled: this.#wasKilledByOom(container) } : container;
  }

  #wasKilledByOom({ endedAt, exitCode, oomKilled }: ContainerDetails): boolean {
    if (this.#lastKillAt !== undefined && (endedAt || this.#clock.now()) - this.#lastKillAt <= FATAL_KILL_WINDOW)
      return true;
    if (this.#mayHaveMissedEvents) return oomKilled && exitCode === SIGKILL_EXIT;
    return oomKilled && this.#lastKillAt === undefined; // the event is still on its way
  }
}
