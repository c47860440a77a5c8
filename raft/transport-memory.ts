import type { Cancel } from '../lib/clock.js';
import type { Message } from './messages.js';
import type { RaftTransport } from './transport.js';

interface Listener {
  receive(message: Message): void;
  lost(peer: string): void;
}

/**
 * Connects raft members in one process, for tests. Messages arrive in order and without delay, unless a member is
 * partitioned. The others are notified when a member stops listening, as when a process exits, but not when it is
 * partitioned.
 */
export class MemoryNetwork {
  readonly #listeners = new Map<string, Listener>();
  readonly #cut = new Set<string>();

  /** Returns the transport of the member `id`. */
  transport(id: string): RaftTransport {
    return {
      send: (messages) => messages.forEach((message) => this.#carry(message)),
      listen: (receive, lost): Cancel => {
        this.#listeners.set(id, { receive, lost });
        return () => {
          this.#listeners.delete(id);
          if (!this.#cut.has(id)) this.lose(id);
        };
      },
    };
  }
  /** Drops all messages from and to `id`. */
  cut(id: string): void {
    this.#cut.add(id);
  }
  heal(id: string): void {
    this.#cut.delete(id);
  }
  /** Reports to all others, or only to `to`, that the connection to `id` broke. */
  lose(id: string, to: Iterable<string> = this.#listeners.keys()): void {
    for (const peer of to) {
      if (peer === id || this.#cut.has(peer)) continue;
      queueMicrotask(() => this.#listeners.get(peer)?.lost(id));
    }
  }
  #carry(message: Message): void {
    if (this.#cut.has(message.from) || this.#cut.has(message.to)) return;
    queueMicrotask(() => this.#listeners.get(message.to)?.receive(message));
  }
}
