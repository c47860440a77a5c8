/** One start of a daemon. Its code cannot be stopped, so a killed process is cut off from time and from the world. */
import type { Cancel, Clock } from '../../../lib/clock.js';

export class Process {
  /** Its timers do not fire after its end. */
  readonly clock: Clock;
  readonly #resources = new Set<() => void>();
  #isAlive = true;

  constructor(clock: Clock) {
    this.clock = {
      now: () => clock.now(),
      monotonic: () => clock.monotonic(),
      after: (ms, fn) =>
        clock.after(ms, () => {
          if (this.#isAlive) fn();
        }),
    };
  }
  get isAlive(): boolean {
    return this.#isAlive;
  }

  /** `release` is called when the process ends, as a kernel closes its sockets. */
  holds(release: () => void): Cancel {
    this.#resources.add(release);
    return () => void this.#resources.delete(release);
  }
  /** Returns a view of `outside`, whose methods return promises. After the end, they do nothing and never answer. */
  reach<T extends object>(outside: T): T {
    type Method = (...parameters: unknown[]) => unknown;
    return new Proxy(outside, {
      get: (target, key) => {
        const member: unknown = Reflect.get(target, key);
        if (typeof member !== 'function') return member;
        return (...parameters: unknown[]) =>
          this.#isAlive ? (member as Method).apply(target, parameters) : new Promise(() => undefined);
      },
    });
  }
  end(): void {
    this.#isAlive = false;
    for (const release of [...this.#resources]) release();
  }
}
