import type { Clock } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';

interface WaitingCall {
  id: symbol;
  begin: () => void;
}

/**
 * Limits the number of concurrent calls to the container engine. Further calls wait in order of arrival, urgent calls
 * first. There are two limits:
 * - At most `maxCalls` calls run at once. A call stops counting after `task_start_usual_ms`: by then it no longer loads
 *   the engine, but waits, perhaps for minutes, for something else, such as the server of a volume.
 * - At most one call runs per CPU core, because calls that share a core all finish late. This limit is suspended while
 *   a counted call is older than `task_start_busy_ms`, since a few hung calls would otherwise block all others.
 */
export class ConcurrencyLimiter {
  readonly #maxCalls: number;
  readonly #clock: Clock;
  readonly #countCores: () => number;
  /**
   * The calls that count toward `maxCalls`, and those among them that are recent enough to count toward the limit per
   * core.
   */
  readonly #countedCalls = new Set<symbol>();
  readonly #recentCalls = new Set<symbol>();
  readonly #queue: WaitingCall[] = [];
  readonly #urgentQueue: WaitingCall[] = [];

  constructor(maxCalls: number, clock: Clock, countCores = (): number => maxCalls) {
    this.#maxCalls = maxCalls;
    this.#clock = clock;
    this.#countCores = countCores;
  }
  /** Whether calls are in progress that will probably end soon. */
  get isBusy(): boolean {
    return this.#recentCalls.size > 0;
  }
  async run<T>(call: () => Promise<T>, options: { urgent: boolean }): Promise<T> {
    const id = Symbol();
    const queue = options.urgent ? this.#urgentQueue : this.#queue;
    if (this.#hasRoom) this.#acquire(id);
    else await new Promise<void>((begin) => queue.push({ id, begin }));
    const release = (...sets: Set<symbol>[]): void => {
      for (const calls of sets) calls.delete(id);
      this.#admitWaiting();
    };
    const timers = [
      this.#clock.after(limits.task_start_busy_ms, () => release(this.#recentCalls)),
      this.#clock.after(limits.task_start_usual_ms, () => release(this.#countedCalls)),
    ];
    try {
      return await call();
    } finally {
      for (const cancel of timers) cancel();
      release(this.#countedCalls, this.#recentCalls);
    }
  }

  get #hasRoom(): boolean {
    const cores = Math.max(this.#countCores(), limits.task_starts_concurrent_min);
    const hasOverdueCall = this.#countedCalls.size > this.#recentCalls.size;
    return this.#countedCalls.size < this.#maxCalls && (hasOverdueCall || this.#recentCalls.size < cores);
  }
  #acquire(id: symbol): void {
    this.#countedCalls.add(id);
    this.#recentCalls.add(id);
  }
  #admitWaiting(): void {
    while (this.#hasRoom) {
      const next = this.#urgentQueue.shift() ?? this.#queue.shift();
      if (!next) return;
      this.#acquire(next.id);
      next.begin();
    }
  }
}
