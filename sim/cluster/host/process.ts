/** One start of a daemon. Its code cannot be stopped, so a killed process is cut off from time and from the world. */
import type { Cancel } from '../../../lib/clock.js';
import { EventLoop } from './event-loop.js';

export class Process extends EventLoop {
  readonly #resources = new Set<() => void>();

  /** `release` is called when the process ends, as a kernel closes its sockets. */
  holds(release: () => void): Cancel {
    this.#resources.add(release);
    return () => void this.#resources.delete(release);
  }
  /**
   * Returns a view of `outside`, whose methods return promises. These do not settle while the process is suspended.
   * After its end, the methods do nothing and never answer.
   */
  reach<T extends object>(outside: T): T {
    type Method = (...parameters: unknown[]) => unknown;
    return new Proxy(outside, {
      get: (target, key) => {
        const member: unknown = Reflect.get(target, key);
        if (typeof member !== 'function') return member;
        return (...parameters: unknown[]) => {
          if (!this.isAlive) return new Promise(() => undefined);
          const result = (member as Method).apply(target, parameters);
          return result instanceof Promise ? this.receive(result) : result;
        };
      },
    });
  }
  override end(): void {
    super.end();
    for (const release of [...this.#resources]) release();
  }
}
