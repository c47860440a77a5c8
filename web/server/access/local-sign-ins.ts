/**
 * The sign-ins of `swarm ui`. They exist only in the memory of that process, so they need no quorum, and end when it
 * exits.
 */
import type { Cancel, Clock, Millis } from '../../../lib/clock.js';
import { newId } from '../../../lib/id.js';
import { limits } from '../../../lib/limits.js';
import type { Random } from '../../../lib/random.js';
import { hashOf } from '../../../model/access/grants.js';
import type { Holder } from '../../../proto/rpc/caller.js';
import { linkRefused, newToken, signInRefused } from '../../../model/access/sign-ins.js';
import type { SignIns } from '../../../model/access/sign-ins.js';

/**
 * The user that a link is for. The role `deploy` is excluded: the server calls the manager with the rights of the user
 * who runs `swarm ui`, so the limits of that role could not be enforced.
 */
export interface Invited {
  name: string;
  role: Exclude<Holder['role'], 'deploy'>;
}

export interface LocalSignIn extends Holder {
  since: Millis;
}

interface Entry {
  signIn: LocalSignIn;
  hash: string;
  listeners: Set<() => void>;
}

export class LocalSignIns implements SignIns {
  readonly #clock: Clock;
  readonly #random: Random;
  /** Unused links by the hash of their token, the oldest first. */
  readonly #links = new Map<string, { holder: Invited; until: Millis }>();
  /** Sign-ins by id. */
  readonly #entries = new Map<string, Entry>();

  constructor({ clock, random }: { clock: Clock; random: Random }) {
    this.#clock = clock;
    this.#random = random;
  }

  /** Returns the one-time token for a new sign-in link. */
  invite(holder: Invited): string {
    const [oldest = ''] = this.#links.keys();
    if (this.#links.size >= limits.grants_max) this.#links.delete(oldest);
    const token = newToken(this.#random);
    this.#links.set(hashOf(token), { holder, until: this.#clock.now() + limits.page_link_ms });
    return token;
  }

  list(): LocalSignIn[] {
    return [...this.#entries.values()].map(({ signIn }) => signIn);
  }

  redeem(linkToken: string): Promise<string> {
    const since = this.#clock.now();
    const link = this.#links.get(hashOf(linkToken));
    this.#links.delete(hashOf(linkToken));
    if (!link || link.until <= since) return Promise.reject(linkRefused());
    const [id, token] = [newId(this.#random), newToken(this.#random)];
    this.#entries.set(id, {
      signIn: { id, ...link.holder, stacks: [], shared: [], since },
      hash: hashOf(token),
      listeners: new Set(),
    });
    return Promise.resolve(token);
  }

  find(token: string): Promise<Holder> {
    const hash = hashOf(token);
    const found = [...this.#entries.values()].find((entry) => entry.hash === hash);
    return found ? Promise.resolve(found.signIn) : Promise.reject(signInRefused());
  }

  end(id: string): Promise<void> {
    const listeners = this.#entries.get(id)?.listeners ?? [];
    this.#entries.delete(id);
    for (const listener of listeners) listener();
    return Promise.resolve();
  }

  onEnd(id: string, listener: () => void): Cancel {
    const listeners = this.#entries.get(id)?.listeners;
    if (listeners) listeners.add(listener);
    else listener();
    return () => listeners?.delete(listener);
  }
}
