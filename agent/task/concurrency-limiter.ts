import type { Clock } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';

interface WaitingCall {
  id: symbol;
  begin: () => void;
}

/**
 * Limits the number of concurrent calls. Others wait in order of arrival, urgent ones first. A call that takes long no
 * longer counts: it does not load the engine, but waits, perhaps for minutes, for something else, such as the server of
 * a volume.
 *
 * Calls that share a core finish together, so there is a second limit, of one call for each core. It is suspended
 * while a counted call is older than `task_start_busy_ms`, since a few that hang would otherwise block all others.
 */
export class ConcurrencyLimiter {
  readonly #places: number;
  readonly #clock: Clock;
  readonly #countCores: () => number;
  /** The calls that each limit counts. */
  readonly #counted = new Set<symbol>();
  readonly #onCores = new Set<symbol>();
  readonly #queue: WaitingCall[] = [];
  readonly #urgentQueue: WaitingCall[] = [];

  constructor(slots: number, clock: Clock, countCores = (): number => slots) {
    this.#places = slots;
    this.#clock = clock;
    this.#countCores = countCores;
  }
  /** Whether calls are under way that will probably end soon. */
  get isBusy(): boolean {
    return this.#onCores.size > 0;
  }
  async run<T>(call: () => Promise<T>, options: { urgent: boolean }): Promise<T> {
    const id = Symbol();
    const queue = options.urgent ? this.#urgentQueue : this.#queue;
    if (this.#hasRoom) this.#count(id);
    else await new Promise<void>((begin) => queue.push({ id, begin }));
    const release = (...sets: Set<symbol>[]): void => {
      for (const calls of sets) calls.delete(id);
      this.#admitWaiting();
    };
    const timers = [
      this.#clock.after(limits.task_start_busy_ms, () => release(this.#onCores)),
      this.#clock.after(limits.task_start_usual_ms, () => release(this.#counted)),
    ];
    try {
      return await call();
    } finally {
      for (const cancel of timers) cancel();
      release(this.#counted, this.#onCores);
    }
  }

  get #hasRoom(): boolean {
    const cores = Math.max(this.#countCores(), limits.task_starts_concurrent_min);
    const hasOverdueCall = this.#counted.size > this.#onCores.size;
    return this.#counted.size < this.#places && (hasOverdueCall || this.#onCores.size < cores);
  }
  #count(id: symbol): void {
    this.#counted.add(id);
    this.#onCores.add(id);
  }
  #admitWaiting(): void {
    while (this.#hasRoom) {
      const next = this.#urgentQueue.shift() ?? this.#queue.shift();
      if (!next) return;
      this.#count(next.id);
      next.begin();
    }
  }
}
