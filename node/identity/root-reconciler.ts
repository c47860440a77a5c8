/**
 * Carries out a root CA rotation on this node. The managers announce a list of roots. The node gets a certificate
 * signed by the first, and trusts exactly those in the list.
 *
 * Owns: the decision whether the node needs a new certificate or a new trust bundle.
 * Watches: the roots that managers send to this node's agent, and those in the store of this host's own manager.
 * Writes: through its callbacks, one call at a time, retried with backoff.
 * Never: closes a connection. Servers do that when a root is no longer trusted.
 */
import { X509Certificate } from 'node:crypto';
import { BackgroundWorker, type NextRun } from '../../lib/background-worker.js';
import { Backoff } from '../../lib/backoff.js';
import type { Clock, Millis } from '../../lib/clock.js';
import { messageOf } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import type { Random } from '../../lib/random.js';
import type { Identity, LiveIdentity } from '../../proto/rpc/identity.js';
import { certificatesIn, isSignedBy } from '../../proto/rpc/roots.js';

/** The first delay is short: the manager that we call may be milliseconds behind the one that announced the roots. */
const RETRY = { first: 200, most: 15_000 };

export type RootStep = 'rest' | 'renew' | 'trust';

/**
 * Decides the next step towards the announced roots (PEM). `rest`: nothing to do. `renew` comes before `trust`: a node
 * that trusted only a root which has not signed its own certificate could reach no other node.
 */
export function rootStep({ certificatePem, rootPem }: Identity, told: string): RootStep {
  const [first] = certificatesIn(told);
  if (first === undefined) return 'rest';
  if (!isSignedBy(new X509Certificate(certificatePem), new X509Certificate(first))) return 'renew';
  return rootPem === told ? 'rest' : 'trust';
}

/**
 * Whether the roots in this host's own manager can be applied without confirmation by another manager. They may be
 * stale, so they may only remove roots, and only if this node's certificate stays valid without those.
 */
export function dropsRoots(identity: Identity, stored: string): boolean {
  const trusted = certificatesIn(identity.rootPem);
  const left = certificatesIn(stored);
  return (
    rootStep(identity, stored) === 'trust' &&
    left.length < trusted.length &&
    left.every((each) => trusted.includes(each))
  );
}

export interface RootReconcilerOptions {
  identity: LiveIdentity;
  /** Requests a new certificate. The response contains the roots to trust with it. */
  renew: () => Promise<unknown>;
  /** Durably replaces the trusted roots. */
  trust: (roots: string) => Promise<void>;
  clock: Clock;
  random: Random;
  log: Log;
}

export class RootReconciler {
  readonly #options: RootReconcilerOptions;
  readonly #backoff: Backoff;
  readonly #worker: BackgroundWorker;
  readonly #unwatch: () => void;
  #told = '';
  #within: Millis = 0;

  constructor(options: RootReconcilerOptions) {
    this.#options = options;
    this.#backoff = new Backoff({ ...RETRY, random: options.random });
    this.#worker = new BackgroundWorker({
      clock: options.clock,
      backoff: this.#backoff,
      run: (signal) => this.#run(signal),
    });
    this.#worker.start('idle');
    // A renewal that brings no progress also changes the identity. That must not end the backoff.
    this.#unwatch = options.identity.watch(() => {
      if (this.#worker.isIdle) this.#worker.wake();
    });
  }
  /** Resolves when no more writes can happen. */
  stop(): Promise<void> {
    this.#unwatch();
    return this.#worker.stop();
  }

  /**
   * Called when a manager has announced the roots. The certificate is requested after a random delay of up to
   * `jitterWindow`, so that not all nodes renew at once.
   */
  told(roots: string, within: Millis = 0): void {
    if (roots === '' || roots === this.#told) return; // a manager with a single root announces none
    this.#told = roots;
    this.#within = within;
    this.#backoff.reset();
    this.#worker.wake();
  }
  /** Called with the roots in the store of this host's manager. */
  stored(roots: string): void {
    if (dropsRoots(this.#options.identity.current, roots)) this.told(roots);
  }

  async #run(signal: AbortSignal): Promise<NextRun | 'retry'> {
    const { identity, renew, trust, random, log } = this.#options;
    const told = this.#told;
    const step = rootStep(identity.current, told);
    if (step === 'rest') return 'idle';
    if (step === 'renew' && this.#within > 0) {
      const wait = random.int(this.#within);
      this.#within = 0;
      return wait;
    }
    try {
      await (step === 'renew' ? renew() : trust(told));
      if (rootStep(identity.current, told) !== step) return 'now';
      log.debug({ step }, 'a manager does not know the new root yet');
    } catch (error) {
      if (signal.aborted) return 'idle';
      log.warn({ step, reason: messageOf(error) }, 'cannot change to the new root yet');
    }
    return told === this.#told ? 'retry' : 'now';
  }
}
