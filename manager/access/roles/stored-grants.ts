/**
 * Authenticates a credential (a client certificate, a sign-in link or a sign-in) by finding its grant: the stored
 * record of its hash, role and expiry. A manager accepts a credential from its local store, so that users keep access
 * when they need it most: without a quorum.
 */
import type { Cancel, Clock, Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { hashOf, timeLeft } from '../../../model/access/grants.js';
import { holderOf } from '../../../model/access/roles.js';
import type { Holders } from '../../../model/cluster-api.js';
import type { Holder } from '../../../proto/rpc/caller.js';
import type { Grant } from '../../../proto/types.js';
import type { Store } from '../../store/types.js';
import { OwnStacks } from './own-stacks.js';

/**
 * Expiry is rechecked this often, since a timer does not notice when the host's clock is set or the host is suspended.
 */
const LOOK_EVERY: Millis = 60_000;

export interface GrantOptions {
  store: Store;
  clock: Clock;
  /** Resolves when this manager's store has everything that is committed. */
  barrier: () => Promise<void>;
}

export class StoredGrants implements Holders {
  readonly #options: GrantOptions;
  #running: Promise<unknown> = Promise.resolve();
  #next: Promise<void> | undefined;

  constructor(options: GrantOptions) {
    this.#options = options;
  }

  /** Returns the credential's grant from the local store, if it is valid now. Does not catch up with the leader. */
  get(credential: Grant['credential'], value: string | Uint8Array): Grant | undefined {
    const { store, clock } = this.#options;
    const hash = hashOf(value);
    const grant = [...store.view.grants.values()].find((one) => one.hash === hash && one.credential === credential);
    return grant && timeLeft(store.view, grant, clock.now()) > 0 ? grant : undefined;
  }

  /**
   * Returns the holder of the credential's grant. Catches up with the leader before it denies a credential. Without a
   * quorum, an unknown credential therefore gets the error that says so.
   */
  async find(credential: Grant['credential'], value: string | Uint8Array): Promise<Holder | undefined> {
    if (!this.get(credential, value)) await this.catchUp();
    const grant = this.get(credential, value);
    return grant && holderOf(grant);
  }

  ofCertificate(certificate: Uint8Array): Promise<Holder | undefined> {
    return this.find('certificate', certificate);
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
    const unwatch = store.watch(({ events }) => {
      if (!store.view.grants.get(id) || events.some(({ kind }) => kind === 'cluster')) look();
    });
    look();
    return cancel;
  }

  checkTask(holder: Holder, taskId: string): void {
    const { view } = this.#options.store;
    const task = view.tasks.get(taskId);
    if (!task) throw swarmError('NOT_FOUND', { kind: 'task', ref: taskId });
    new OwnStacks(view, holder).checkTask(task);
  }

  checkImageName(holder: Holder, image: string): void {
    new OwnStacks(this.#options.store.view, holder).checkImageName(image);
  }

  /**
   * Waits until the local store has everything that is committed. Unauthenticated callers can trigger this, so only one
   * barrier runs at a time, and all callers that arrive meanwhile share the next one.
   */
  catchUp(): Promise<void> {
    if (this.#next) return this.#next;
    const next = this.#running.then(() => {
      this.#next = undefined;
      return this.#options.barrier();
    });
    this.#running = Promise.allSettled([next]);
    return (this.#next = next);
  }
}
