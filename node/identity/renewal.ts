/**
 * Renews this node's certificate before it expires.
 *
 * Owns: the decision when to get a new identity. IdentityStore writes the identity and activates it.
 * Watches: the validity period of the current certificate.
 * Never: gives up. It retries with backoff even after expiry, since a wrong clock may be corrected, and a manager can
 * sign its own certificate. Never closes a connection: servers ask clients to reconnect when a certificate expires.
 */
import { X509Certificate } from 'node:crypto';
import { BackgroundWorker, type NextRun } from '../../lib/background-worker.js';
import { Backoff } from '../../lib/backoff.js';
import { rfc3339, type Clock, type Millis } from '../../lib/clock.js';
import { hasCode, messageOf, swarmError } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import { Mutex } from '../../lib/mutex.js';
import type { Random } from '../../lib/random.js';
import { unary } from '../../proto/rpc/client.js';
import { readNodeCertificate } from '../../proto/rpc/certificate.js';
import type { Identity, LiveIdentity } from '../../proto/rpc/identity.js';
import { expiryOf } from './files.js';
import { withNodeCa } from './join.js';
import { requestIdentity, type SendRequest } from './request.js';

/**
 * The certificate is renewed at a random point between these fractions of its lifetime, as in swarmkit, so that nodes
 * do not all renew at once.
 */
const EARLIEST = 0.5;
const LATEST = 0.8;
const PRECISION = 1_000_000;
/**
 * How often the date is checked. A single timer for the whole wait would ignore changes of the clock, and would stop
 * while the host sleeps. A host without a clock battery boots with the time at which it was turned off.
 */
const LOOK_EVERY_MS = 300_000;
/**
 * Checks are more frequent after a start or a clock jump, since a wrong clock is usually corrected within minutes.
 * Until the next renewal, other nodes may reject a certificate that this node has signed for itself with that clock.
 */
const FIRST_LOOKS = { every: 10_000, within: 3_600_000 };
/** If the offset between wall clock and monotonic clock changes by more than this, the wall clock was set. */
const SET_BY_MS = 60_000;
/** How long a certificate may be not yet valid before it is replaced. Also caps the backoff between such attempts. */
const EARLY_MS = 30_000;
const RETRY = { first: 5_000, most: 300_000 };
/** A running manager responds within this time, even if it must first wait for the end of an election. */
const MANAGER_TIMEOUT_MS = 5_000;

/** Returns the time at which to renew a certificate with this validity. */
export function renewalPoint({ notBefore, notAfter }: { notBefore: Millis; notAfter: Millis }, random: Random): Millis {
  const part = EARLIEST + ((LATEST - EARLIEST) * random.int(PRECISION)) / PRECISION;
  return notBefore + (notAfter - notBefore) * part;
}

export interface RenewalOptions {
  identity: LiveIdentity;
  /** Writes the new identity durably, then uses it (IdentityStore.save). */
  save: (identity: Identity) => Promise<void>;
  /** Sends certificate requests: to the managers (`createManagerCsrSender`), or on a manager to its own CA. */
  send: SendRequest;
  clock: Clock;
  random: Random;
  log: Log;
}

export class Renewal {
  readonly #options: RenewalOptions;
  readonly #backoff: Backoff;
  readonly #worker: BackgroundWorker;
  readonly #renewing = new Mutex();
  /** When to renew the current certificate, and the start of its validity. */
  #due: Millis = 0;
  #validFrom: Millis = 0;
  /** When the daemon started or the wall clock was last set. Monotonic. */
  #clockSetAt: Millis = 0;
  /** How far the wall clock was ahead of the monotonic clock at the last check. */
  #clockOffset: Millis = 0;
  /** Since when the certificate has been seen as not valid yet. Monotonic. */
  #earlySince: Millis | undefined;

  constructor(options: RenewalOptions) {
    this.#options = options;
    this.#backoff = new Backoff({ ...RETRY, random: options.random });
    this.#worker = new BackgroundWorker({ clock: options.clock, run: (signal) => this.#run(signal) });
  }
  start(): void {
    const { identity, clock, log } = this.#options;
    const expired = expiryOf(identity.current, clock.now());
    if (expired) log.error({ code: expired.code }, expired.message);
    this.#plan();
    this.#clockSetAt = clock.monotonic();
    this.#clockOffset = clock.now() - this.#clockSetAt;
    this.#worker.start(0);
  }
  /** Resolves when no more writes can happen. */
  async stop(): Promise<void> {
    await this.#worker.stop();
    await this.#renewing.settled();
  }

  /**
   * Renews the certificate at once, because this node's role has changed. Throws the managers' errors, and CANCELLED
   * after `stop`.
   */
  now(): Promise<Identity> {
    return this.#renewing.run(() => this.#renew(this.#worker.signal));
  }

  async #run(stopping: AbortSignal): Promise<NextRun> {
    const { clock } = this.#options;
    const [now, at] = [clock.now(), clock.monotonic()];
    const wasSet = Math.abs(now - at - this.#clockOffset) > SET_BY_MS;
    this.#clockOffset = now - at;
    if (wasSet) this.#clockSetAt = at;
    // Either a manager signed the certificate while its clock was ahead, or this clock is behind, as happens on some
    // hosts during boot.
    const isEarly = now < this.#validFrom;
    this.#earlySince = isEarly ? (this.#earlySince ?? at) : undefined;
    const isWrong = this.#earlySince !== undefined && (wasSet || at - this.#earlySince >= EARLY_MS);
    const isDue = now >= this.#due || isWrong;
    const isCurrent = !isDue || (await this.#tried(stopping));
    if (!isCurrent) return Math.min(this.#backoff.next(), isEarly ? EARLY_MS : Infinity);
    this.#backoff.reset();
    return at - this.#clockSetAt < FIRST_LOOKS.within ? FIRST_LOOKS.every : LOOK_EVERY_MS;
  }

  async #tried(stopping: AbortSignal): Promise<boolean> {
    const { identity, clock, log } = this.#options;
    try {
      await this.now();
      return true;
    } catch (error) {
      if (stopping.aborted) return false;
      const expired = expiryOf(identity.current, clock.now());
      log.error(
        { reason: messageOf(error) },
        expired ? `cannot renew: ${expired.message}` : 'cannot renew the certificate yet',
      );
      return false;
    }
  }

  async #renew(stopping: AbortSignal): Promise<Identity> {
    const { identity, save, send, clock, log } = this.#options;
    if (stopping.aborted) throw swarmError('CANCELLED', { why: 'the daemon stops' });
    const next = await requestIdentity(send, identity.current, clock, stopping);
    await save(next);
    this.#plan();
    log.info({ role: next.role, next: rfc3339(this.#due) }, 'certificate renewed');
    return next;
  }

  #plan(): void {
    const { identity, random } = this.#options;
    const facts = readNodeCertificate(new X509Certificate(identity.current.certificatePem));
    this.#due = renewalPoint(facts, random);
    this.#validFrom = facts.notBefore;
  }
}

/**
 * Returns a sender that tries the managers in turn, authenticating with this node's certificate. It throws the error of
 * the last manager that was reached, or if none was, the error of the last attempt.
 */
export function throughManagers(identity: LiveIdentity, addrs: () => readonly string[]): SendRequest {
  return async (csr, signal) => {
    let why: unknown = swarmError('UNREACHABLE', { addr: 'a manager', detail: 'no address is known' });
    for (const addr of addrs()) {
      try {
        return await withNodeCa({ addr, identity }, (client) =>
          unary(
            client,
            'IssueNodeCertificate',
            { csr, takes_chain: true },
            { timeoutMs: MANAGER_TIMEOUT_MS, ...(signal && { signal }) },
          ),
        );
      } catch (error) {
        if (signal?.aborted) throw error;
        if (!hasCode(error, 'UNREACHABLE') || hasCode(why, 'UNREACHABLE')) why = error; // then try the next manager
      }
    }
    throw why;
  };
}
