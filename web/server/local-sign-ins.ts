/** The sign-ins of `swarm ui`. They are only in its memory, so they need no majority, and end with it. */
import type { Cancel, Clock, Millis } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Random } from '../../lib/random.js';
import type { User } from './context.js';
import { hashOf, newToken, type SignIn, type SignIns } from './sign-ins.js';

export class LocalSignIns implements SignIns {
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #links = new Map<string, { user: User; until: Millis }>();
  readonly #signIns = new Map<string, { user: User; listeners: Set<() => void> }>();

  constructor({ clock, random }: { clock: Clock; random: Random }) {
    this.#clock = clock;
    this.#random = random;
  }

  /** Returns the token for a link. */
  invite(user: User): string {
    const token = newToken(this.#random);
    this.#links.set(hashOf(token), { user, until: this.#clock.now() + limits.page_link_ms });
    return token;
  }

  redeem(linkToken: string): Promise<string> {
    const link = this.#links.get(hashOf(linkToken));
    this.#links.delete(hashOf(linkToken));
    if (!link || link.until < this.#clock.now())
      return Promise.reject(swarmError('SIGN_IN_REFUSED', { why: 'this link has been used, or is too old' }));
    const token = newToken(this.#random);
    this.#signIns.set(hashOf(token), { user: link.user, listeners: new Set() });
    return Promise.resolve(token);
  }

  find(token: string): Promise<SignIn> {
    const id = hashOf(token);
    const found = this.#signIns.get(id);
    if (!found) return Promise.reject(swarmError('SIGN_IN_REFUSED', { why: 'this sign-in has ended' }));
    return Promise.resolve({ id, ...found.user });
  }

  end(id: string): Promise<void> {
    const listeners = this.#signIns.get(id)?.listeners ?? [];
    this.#signIns.delete(id);
    for (const listener of listeners) listener();
    return Promise.resolve();
  }

  onEnd(id: string, listener: () => void): Cancel {
    const listeners = this.#signIns.get(id)?.listeners;
    if (listeners) listeners.add(listener);
    else listener();
    return () => listeners?.delete(listener);
  }
}
