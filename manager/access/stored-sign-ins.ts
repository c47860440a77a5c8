/**
 * The sign-ins of the whole swarm, which are grants in the store. A manager accepts one from its own copy, so that the
 * page can be used when it is needed most: without a majority.
 */
import { nanosToMillis, rfc3339, type Cancel, type Clock, type Millis } from '../../lib/clock.js';
import type { Random } from '../../lib/random.js';
import { timeLeft, validGrants } from '../../model/access/grants.js';
import { hashOf, linkRefused, newToken, signInRefused } from '../../model/access/sign-ins.js';
import type { SignIn, SignIns } from '../../model/access/sign-ins.js';
import type { Grant } from '../../proto/types.js';
import type { Store } from '../store/types.js';

/** A timer does not notice when the host's clock is set, or the host has been suspended. */
const LOOK_EVERY: Millis = 60_000;

interface Options {
  store: Store;
  clock: Clock;
  random: Random;
  /** Resolves when this manager's store has everything that is committed. */
  barrier: () => Promise<void>;
}

export class StoredSignIns implements SignIns {
  readonly #options: Options;
  #running: Promise<unknown> = Promise.resolve();
  #next: Promise<void> | undefined;

  constructor(options: Options) {
    this.#options = options;
  }

  /** Of two managers that redeem a link at once, the store refuses the second, which then finds no link. */
  async redeem(linkToken: string): Promise<string> {
    const { store, clock, random } = this.#options;
    await this.#catchUp();
    const token = newToken(random);
    const linkOf = (): Grant => {
      const link = this.#grantOf('link', linkToken);
      if (!link) throw linkRefused();
      return link;
    };
    await store.update(
      () => {
        const link = linkOf();
        const until = rfc3339(clock.now() + nanosToMillis(link.lifetime));
        const object: Grant = { ...link, credential: 'sign_in', hash: hashOf(token), until };
        return [{ action: 'update', kind: 'grant', object }];
      },
      { author: linkOf().name },
    );
    return token;
  }

  /** Refuses a token only with a current copy. Without a majority, an unknown token gets the error that says so. */
  async find(token: string): Promise<SignIn> {
    if (!this.#grantOf('sign_in', token)) await this.#catchUp();
    const grant = this.#grantOf('sign_in', token);
    if (!grant) throw signInRefused();
    return { id: grant.id, name: grant.name, role: grant.role };
  }

  async end(id: string): Promise<void> {
    const { store } = this.#options;
    await this.#catchUp();
    await store.update(
      ({ grants }) => {
        const object = grants.get(id);
        return object ? [{ action: 'remove', kind: 'grant', object }] : [];
      },
      { author: store.view.grants.get(id)?.name ?? '' },
    );
  }

  onEnd(id: string, listener: () => void): Cancel {
    const { store, clock } = this.#options;
    let cancelTimer: Cancel | undefined;
    const cancel = (): void => {
      cancelTimer?.();
      unwatch();
    };
    const look = (): void => {
      cancelTimer?.();
      const grant = store.view.grants.get(id);
      const left = grant ? timeLeft(store.view, grant, clock.now()) : 0;
      if (left > 0) return void (cancelTimer = clock.after(Math.min(left, LOOK_EVERY), look));
      cancel();
      listener();
    };
    const unwatch = store.watch(() => {
      if (!store.view.grants.get(id)) look();
    });
    look();
    return cancel;
  }

  #grantOf(credential: Grant['credential'], token: string): Grant | undefined {
    const { store, clock } = this.#options;
    const hash = hashOf(token);
    return validGrants(store.view, clock.now()).find((grant) => grant.hash === hash && grant.credential === credential);
  }

  /** Anybody can cause this. So one barrier runs at a time, and all who have come meanwhile share the next. */
  #catchUp(): Promise<void> {
    if (this.#next) return this.#next;
    const next = this.#running.then(() => {
      this.#next = undefined;
      return this.#options.barrier();
    });
    this.#running = Promise.allSettled([next]);
    return (this.#next = next);
  }
}
