/** Decides when the polls of a stack leave their shared SSH connection for a new one. */
import { hash } from 'node:crypto';
import { MINUTE, SECOND, type Millis } from '../../lib/clock.js';
import { parseGitRemote } from '../../model/follow/remote.js';
import type { StackFollow } from '../../proto/types.js';

/** After this time, a poll logs in again, and so notices a revoked key. */
const CONNECTION_LIFETIME: Millis = 10 * MINUTE;
/** "ufw limit" blocks an address for six connections in 30 s. Fetches need some of them. */
const RENEWAL_GAP: Millis = 15 * SECOND;

export class SshSockets {
  readonly #openedAt = new Map<string, Millis>();
  /** By server. */
  readonly #renewedAt = new Map<string, Millis>();

  /** Returns the name of the socket for a poll. A requested check gets a new one, and so tests the login too. */
  choose({ id, created_at, checks_requested, spec }: StackFollow, now: Millis): string {
    const { host } = parseGitRemote(spec.url);
    const isDue = now - this.#openedAt.getOrInsert(id, now) >= CONNECTION_LIFETIME;
    if (isDue && now - (this.#renewedAt.get(host) ?? -Infinity) >= RENEWAL_GAP) {
      this.#openedAt.set(id, now);
      this.#renewedAt.set(host, now);
    }
    return hash('sha256', JSON.stringify([id, created_at, checks_requested, this.#openedAt.get(id)])).slice(0, 16);
  }

  retain(stacks: ReadonlySet<string>): void {
    for (const id of this.#openedAt.keys()) if (!stacks.has(id)) this.#openedAt.delete(id);
  }
}
