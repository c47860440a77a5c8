/**
 * Carries out a root CA rotation on this node. The managers announce a list of root certificates. The node gets a
 * certificate signed by the first, and trusts exactly those in the list. On a manager node, the list in the local
 * cluster store is used too.
 *
 * The changes are made through callbacks, one call at a time, and retried with backoff. This file closes no
 * connections: the servers do that when a root is no longer trusted.
 */
import { X509Certificate } from 'node:crypto';
import { BackgroundWorker, type NextRun } from '../../lib/background-worker.js';
import { Backoff } from '../../lib/backoff.js';
import type { Clock, Millis } from '../../lib/clock.js';
import { getErrorMessage } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import type { Random } from '../../lib/random.js';
import type { Identity, LiveIdentity } from '../../proto/rpc/identity.js';
import { splitCertificates, isSignedBy } from '../../proto/rpc/roots.js';

/** The first delay is short: the manager that we call may be milliseconds behind the one that announced the roots. */
const RETRY = { first: 200, most: 15_000 };

export type RootRotationStep = 'rest' | 'renew' | 'trust';

/**
 * Decides the next step towards the announced roots (PEM). `rest`: nothing to do. `renew` comes before `trust`: a node
 * that trusted only a root which has not signed its own certificate could reach no other node.
 */
export function decideRootStep({ certificatePem, rootPem }: Identity, announced: string): RootRotationStep {
  const [first] = splitCertificates(announced);
  if (first === undefined) return 'rest';
  if (!isSignedBy(new X509Certificate(certificatePem), new X509Certificate(first))) return 'renew';
  return rootPem === announced ? 'rest' : 'trust';
}

/**
 * Whether the list of roots in the cluster store of this host's own manager (`stored`) can be applied without
 * confirmation by another manager. That list may be stale. So it may only remove trusted roots, and only if this node's
 * certificate stays valid without them.
 */
export function onlyRemovesRoots(identity: Identity, stored: string): boolean {
  const trusted = splitCertificates(identity.rootPem);
  const remaining = splitCertificates(stored);
  return (
    decideRootStep(identity, stored) === 'trust' &&
    remaining.length < trusted.length &&
    remaining.every((root) => trusted.includes(root))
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
  #announcedRoots = '';
  #jitterWindow: Millis = 0;

  constructor(options: RootReconcilerOptions) {
    this.#options = options;
    this.#backoff = new Backoff({ ...RETRY, random: options.random });
    this.#worker = new BackgroundWorker({
      clock: options.clock,
      backoff: this.#backoff,
      run: (signal) => this.#run(signal),
    });
    this.#worker.start('idle');
    // Wakes the worker when the node's certificate or roots change, but only if it is idle. A renewal may return a
    // certificate that still comes from the old root. That also changes the certificate, and must not cut the backoff
    // short.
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
  handleAnnouncedRoots(roots: string, jitterWindow: Millis = 0): void {
    if (roots === '' || roots === this.#announcedRoots) return; // a manager with a single root announces none
    this.#announcedRoots = roots;
    this.#jitterWindow = jitterWindow;
    this.#backoff.reset();
    this.#worker.wake();
  }
  /** Called with the roots in the store of this host's manager. */
  handleStoredRoots(roots: string): void {
    if (onlyRemovesRoots(this.#options.identity.current, roots)) this.handleAnnouncedRoots(roots);
  }

  async #run(signal: AbortSignal): Promise<NextRun | 'retry'> {
    const { identity, renew, trust, random, log } = this.#options;
    const announced = this.#announcedRoots;
    const step = decideRootStep(identity.current, announced);
    if (step === 'rest') return 'idle';
    if (step === 'renew' && this.#jitterWindow > 0) {
      const delay = random.int(this.#jitterWindow);
      this.#jitterWindow = 0;
      return delay;
    }
    try {
      await (step === 'renew' ? renew() : trust(announced));
      if (decideRootStep(identity.current, announced) !== step) return 'now';
      log.debug({ step }, 'a manager does not know the new root yet');
    } catch (error) {
      if (signal.aborted) return 'idle';
      log.warn({ step, reason: getErrorMessage(error) }, 'cannot change to the new root yet');
    }
    return announced === this.#announcedRoots ? 'retry' : 'now';
  }
}
