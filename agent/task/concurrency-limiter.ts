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
  readonly #slots: number;
  readonly #clock: Clock;
  readonly #countCores: () => number;
  /**
   * The calls that count toward `maxCalls`, and those among them that are recent enough to count toward the limit per
   * core.
   */
  readonly #slotHolders = new Set<symbol>();
  readonly #coreHolders = new Set<symbol>();
  readonly #queue: WaitingCall[] = [];
  readonly #urgentQueue: WaitingCall[] = [];

  constructor(slots: number, clock: Clock, countCores = (): number => slots) {
    this.#slots = slots;
    this.#clock = clock;
    this.#countCores = countCores;
  }
  /** Whether calls are in progress that will probably end soon. */
  get isBusy(): boolean {
    return this.#coreHolders.size > 0;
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
      this.#clock.after(limits.task_start_busy_ms, () => release(this.#coreHolders)),
      this.#clock.after(limits.task_start_usual_ms, () => release(this.#slotHolders)),
    ];
    try {
      return await call();
    } finally {
      for (const cancel of timers) cancel();
      release(this.#slotHolders, this.#coreHolders);
    }
  }

  get #hasRoom(): boolean {
    const cores = Math.max(this.#countCores(), limits.task_starts_concurrent_min);
    const hasOverdueCall = this.#slotHolders.size > this.#coreHolders.size;
    return this.#slotHolders.size < this.#slots && (hasOverdueCall || this.#coreHolders.size < cores);
  }
  #acquire(id: symbol): void {
    this.#slotHolders.add(id);
    this.#coreHolders.add(id);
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
