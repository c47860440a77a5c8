/**
 * Counts the OOM kills in a task's container, from the engine's events. The container's flag `OOMKilled` is not enough:
 * it stays set after the kill of any child process, and has neither a time nor a count.
 */
import type { Cancel, Clock, Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import type { Container } from '../engine/engine.js';

/**
 * A container that exits this soon after a kill has exited because of the kill, as when a shell exits after its child.
 */
const AFTERMATH: Millis = 3_000;
/** With cgroup v1, the engine often sends two events for one kill. */
const DEBOUNCE: Millis = 1_000;
const SIGKILL_EXIT = 137;

export class OomKills {
  readonly #clock: Clock;
  readonly #report: (count: number) => void;
  #count: number;
  /** By the host's clock, like the container's exit time. */
  #lastAt: Millis | undefined;
  #hasGap = false;
  /** This time and the next are monotonic. */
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
  heard(): void {
    const clock = this.#clock;
    this.#lastAt = clock.now();
    if (clock.monotonic() - this.#countedAt < DEBOUNCE) return;
    this.#countedAt = clock.monotonic();
    this.#count++;
    const wait = Math.max(AFTERMATH, this.#reportedAt + limits.oom_report_ms - clock.monotonic());
    this.#cancelReport ??= clock.after(wait, () => {
      this.#cancelReport = undefined;
      this.#reportedAt = clock.monotonic();
      this.#report(this.#count);
    });
  }
  missedEvents(): void {
    this.#hasGap = true;
  }
  end(): void {
    this.#cancelReport?.();
  }

  /** Returns the container with `oomKilled` set only if an OOM kill caused its exit. */
  judged(container: Container): Container {
    return container.state === 'exited' ? { ...container, oomKilled: this.#hasEnded(container) } : container;
  }

  #hasEnded({ endedAt, exitCode, oomKilled }: Container): boolean {
    if (this.#lastAt !== undefined && (endedAt || this.#clock.now()) - this.#lastAt <= AFTERMATH) return true;
    if (this.#hasGap) return oomKilled && exitCode === SIGKILL_EXIT;
    return oomKilled && this.#lastAt === undefined; // the event is still on its way
  }
}
