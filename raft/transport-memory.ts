import type { Cancel } from '../lib/clock.js';
import type { PeerMessage } from './messages.js';
import type { RaftTransport } from './transport.js';

interface Listener {
  receive(message: PeerMessage): void;
  lost(peer: string): void;
}

/**
 * Connects raft members in one process, for tests. Messages arrive in order and without delay, unless a member is
 * partitioned. The others are notified when a member stops listening, as when a process exits, but not when it is
 * partitioned.
 */
export class MemoryNetwork {
  readonly #listeners = new Map<string, Listener>();
  readonly #partitioned = new Set<string>();

  /** Returns the transport of the member `id`. */
  transport(id: string): RaftTransport {
    return {
      send: (messages) => messages.forEach((message) => this.#deliver(message)),
      listen: (receive, lost): Cancel => {
        this.#listeners.set(id, { receive, lost });
        return () => {
          this.#listeners.delete(id);
          if (!this.#partitioned.has(id)) this.reportLost(id);
        };
      },
    };
  }
  /** Drops all messages from and to `id`. */
  partition(id: string): void {
    this.#partitioned.add(id);
  }
  heal(id: string): void {
    this.#partitioned.delete(id);
  }
  /** Reports to all others, or only to `to`, that the connection to `id` broke. */
  reportLost(id: string, to: Iterable<string> = this.#listeners.keys()): void {
    for (const peer of to) {
      if (peer === id || this.#partitioned.has(peer)) continue;
      queueMicrotask(() => this.#listeners.get(peer)?.lost(id));
    }
  }
  #deliver(message: PeerMessage): void {
    if (this.#partitioned.has(message.from) || this.#partitioned.has(message.to)) return;
    queueMicrotask(() => this.#listeners.get(message.to)?.receive(message));
  }
}
