/**
 * Authenticates a credential (a client certificate, a sign-in link or a sign-in) by finding its grant: the stored
 * record of its hash, role and expiry. A manager looks the grant up in its local copy of the cluster store, without
 * asking the leader. So users keep access when they need it most: while the cluster has no quorum.
 */
import type { Cancel, Clock, Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { hashCredential, computeGrantTimeLeft } from '../../../model/access/grants.js';
import { toHolder } from '../../../model/access/roles.js';
import type { AccessChecker } from '../../../model/cluster-api.js';
import type { GrantHolder } from '../../../proto/rpc/caller.js';
import type { Grant } from '../../../proto/types.js';
import type { Store } from '../../store/types.js';
import { StackAuthorizer } from './stack-authorizer.js';

/**
 * Expiry is rechecked this often, since a timer does not notice when the host's clock is set or the host is suspended.
 */
const EXPIRY_CHECK_INTERVAL: Millis = 60_000;

export interface GrantAuthenticatorOptions {
  store: Store;
  clock: Clock;
  /** Resolves when this manager's store has everything that is committed. */
  barrier: () => Promise<void>;
}

export class GrantAuthenticator implements AccessChecker {
  readonly #options: GrantAuthenticatorOptions;
  #runningBarrier: Promise<unknown> = Promise.resolve();
  #nextBarrier: Promise<void> | undefined;

  constructor(options: GrantAuthenticatorOptions) {
    this.#options = options;
  }

  /** Returns the credential's grant from the local store, if it is valid now. Does not catch up with the leader. */
  get(credential: Grant['credential'], value: string | Uint8Array): Grant | undefined {
    const { store, clock } = this.#options;
    const hash = hashCredential(value);
    const grant = [...store.view.grants.values()].find((one) => one.hash === hash && one.credential === credential);
    return grant && computeGrantTimeLeft(store.view, grant, clock.now()) > 0 ? grant : undefined;
  }

  /**
   * Returns the user who holds the credential's grant. Catches up with the leader before it denies a credential.
   * Without a quorum, an unknown credential therefore gets the "no quorum" error instead of a denial.
   */
  async find(credential: Grant['credential'], value: string | Uint8Array): Promise<GrantHolder | undefined> {
    if (!this.get(credential, value)) await this.catchUp();
    const grant = this.get(credential, value);
    return grant && toHolder(grant);
  }

  findByCertificate(certificate: Uint8Array): Promise<GrantHolder | undefined> {
    return this.find('certificate', certificate);
  }

  /** Calls `listener` when the grant with this id expires or is revoked. */
  onEnd(id: string, listener: () => void): Cancel {
    const { store, clock } = this.#options;
    let cancelTimer: Cancel | undefined;
    const cancel = (): void => {
      cancelTimer?.();
      unwatch();
    };
    const checkValidity = (): void => {
      cancelTimer?.();
      const grant = store.view.grants.get(id);
      const remaining = grant ? computeGrantTimeLeft(store.view, grant, clock.now()) : 0;
      if (remaining > 0)
        return void (cancelTimer = clock.after(Math.min(remaining, EXPIRY_CHECK_INTERVAL), checkValidity));
      cancel();
      listener();
    };
    const unwatch = store.watch(({ events }) => {
      if (!store.view.grants.get(id) || events.some(({ kind }) => kind === 'cluster')) checkValidity();
    });
    checkValidity();
    return cancel;
  }

  /** Throws unless the user's grant allows access to the task. */
  checkTask(holder: GrantHolder, taskId: string): void {
    const { view } = this.#options.store;
    const task = view.tasks.get(taskId);
    if (!task) throw swarmError('NOT_FOUND', { kind: 'task', ref: taskId });
    new StackAuthorizer(view, holder).checkStartedTask(task);
  }

  /** Throws unless the user's grant allows the use of this image name. */
  checkImageName(holder: GrantHolder, image: string): void {
    new StackAuthorizer(this.#options.store.view, holder).checkImageName(image);
  }

  /**
   * Waits until the local store has everything that is committed. Unauthenticated callers can trigger this, so only one
   * barrier runs at a time, and all callers that arrive meanwhile share the next one.
   */
  catchUp(): Promise<void> {
    if (this.#nextBarrier) return this.#nextBarrier;
    const next = this.#runningBarrier.then(() => {
      this.#nextBarrier = undefined;
      return this.#options.barrier();
    });
    this.#runningBarrier = Promise.allSettled([next]);
    return (this.#nextBarrier = next);
  }
}
