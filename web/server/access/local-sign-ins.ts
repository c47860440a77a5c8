/**
 * The sign-ins of `swarm ui`, the command that serves the web UI from a user's own process. A browser signs in by
 * redeeming a one-time link for a lasting token. The sign-ins exist only in the memory of that process, so they need no
 * quorum, and end when it exits.
 */
import type { Cancel, Clock, Millis } from '../../../lib/clock.js';
import { generateId } from '../../../lib/id.js';
import { limits } from '../../../lib/limits.js';
import type { Random } from '../../../lib/random.js';
import { hashCredential } from '../../../model/access/grants.js';
import type { GrantHolder } from '../../../proto/rpc/caller.js';
import { linkRefusedError, generateToken, signInRefusedError } from '../../../model/access/sign-ins.js';
import type { SignInService } from '../../../model/access/sign-ins.js';

/**
 * The user that a link is for. The role `deploy` is excluded: the server calls the manager with the rights of the user
 * who runs `swarm ui`, so the limits of that role could not be enforced.
 */
export interface Invitee {
  name: string;
  role: Exclude<GrantHolder['role'], 'deploy'>;
}

export interface LocalSignIn extends GrantHolder {
  since: Millis;
}

interface SignInEntry {
  signIn: LocalSignIn;
  hash: string;
  listeners: Set<() => void>;
}

export class LocalSignInRegistry implements SignInService {
  readonly #clock: Clock;
  readonly #random: Random;
  /** Unused links by the hash of their token, the oldest first. */
  readonly #links = new Map<string, { holder: Invitee; until: Millis }>();
  /** Sign-ins by id. */
  readonly #entries = new Map<string, SignInEntry>();

  constructor({ clock, random }: { clock: Clock; random: Random }) {
    this.#clock = clock;
    this.#random = random;
  }

  /** Returns the one-time token for a new sign-in link. */
  invite(holder: Invitee): string {
    const [oldest = ''] = this.#links.keys();
    if (this.#links.size >= limits.grants_max) this.#links.delete(oldest);
    const token = generateToken(this.#random);
    this.#links.set(hashCredential(token), { holder, until: this.#clock.now() + limits.page_link_ms });
    return token;
  }

  list(): LocalSignIn[] {
    return [...this.#entries.values()].map(({ signIn }) => signIn);
  }

  /**
   * Exchanges a link's token for a sign-in token. `stacks` and `shared` stay empty, since they apply only to the role
   * `deploy`.
   */
  redeem(linkToken: string): Promise<string> {
    const since = this.#clock.now();
    const link = this.#links.get(hashCredential(linkToken));
    this.#links.delete(hashCredential(linkToken));
    if (!link || link.until <= since) return Promise.reject(linkRefusedError());
    const [id, token] = [generateId(this.#random), generateToken(this.#random)];
    this.#entries.set(id, {
      signIn: { id, ...link.holder, stacks: [], shared: [], since },
      hash: hashCredential(token),
      listeners: new Set(),
    });
    return Promise.resolve(token);
  }

  find(token: string): Promise<GrantHolder> {
    const hash = hashCredential(token);
    const matchingEntry = this.#entries.values().find((entry) => entry.hash === hash);
    return matchingEntry ? Promise.resolve(matchingEntry.signIn) : Promise.reject(signInRefusedError());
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
