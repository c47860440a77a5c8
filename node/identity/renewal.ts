/**
 * Renews this node's certificate before it expires. It decides when to get a new identity (a key and its certificate);
 * IdentityStore writes and activates it.
 *
 * It never gives up: it retries with backoff even after expiry, since a wrong clock may be corrected, and a manager can
 * sign its own certificate. It closes no connections, since servers ask clients to reconnect when a certificate
 * expires.
 */
import { X509Certificate } from 'node:crypto';
import { BackgroundWorker, type NextRun } from '../../lib/background-worker.js';
import { Backoff } from '../../lib/backoff.js';
import { formatRfc3339, type Clock, type Millis } from '../../lib/clock.js';
import { hasCode, getErrorMessage, swarmError } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import { Mutex } from '../../lib/mutex.js';
import type { Random } from '../../lib/random.js';
import { unary } from '../../proto/rpc/client.js';
import { readNodeCertificate } from '../../proto/rpc/certificate.js';
import type { Identity, LiveIdentity } from '../../proto/rpc/identity.js';
import { findExpiredError } from './files.js';
import { withNodeCa } from './join.js';
import { requestIdentity, type CsrSender } from './request.js';

/**
 * The certificate is renewed at a random point between these fractions of its lifetime, as in swarmkit, so that nodes
 * do not all renew at once.
 */
const EARLIEST_FRACTION = 0.5;
const LATEST_FRACTION = 0.8;
const RANDOM_STEPS = 1_000_000;
/**
 * How often the date is checked. A single timer for the whole wait would ignore changes of the clock, and would stop
 * while the host sleeps. A host without a clock battery boots with the time at which it was turned off.
 */
const CHECK_INTERVAL_MS = 300_000;
/**
 * For `within` after a start or a clock jump, the date is checked at the interval `every`, since a wrong clock is
 * usually corrected within minutes. If this node has signed its own certificate while the clock was wrong, other nodes
 * may reject it until it is renewed.
 */
const FREQUENT_CHECKS_MS = { every: 10_000, within: 3_600_000 };
/** If the offset between wall clock and monotonic clock changes by more than this, the wall clock was set. */
const CLOCK_JUMP_MS = 60_000;
/** How long a certificate may be not yet valid before it is replaced. Also caps the backoff between such attempts. */
const NOT_YET_VALID_GRACE_MS = 30_000;
const RETRY_BACKOFF_MS = { first: 5_000, most: 300_000 };
/** A running manager responds within this time, even if it must first wait for the end of an election. */
const MANAGER_TIMEOUT_MS = 5_000;

/** Returns the time at which to renew a certificate with this validity. */
export function pickRenewalTime(
  { notBefore, notAfter }: { notBefore: Millis; notAfter: Millis },
  random: Random,
): Millis {
  const fraction =
    EARLIEST_FRACTION + ((LATEST_FRACTION - EARLIEST_FRACTION) * random.int(RANDOM_STEPS)) / RANDOM_STEPS;
  return notBefore + (notAfter - notBefore) * fraction;
}

export interface CertificateRenewerOptions {
  identity: LiveIdentity;
  /** Writes the new identity durably, then uses it (IdentityStore.save). */
  save: (identity: Identity) => Promise<void>;
  /** Sends certificate requests: to the managers (`createManagerCsrSender`), or on a manager to its own CA. */
  send: CsrSender;
  clock: Clock;
  random: Random;
  log: Log;
}

export class CertificateRenewer {
  readonly #options: CertificateRenewerOptions;
  readonly #backoff: Backoff;
  readonly #worker: BackgroundWorker;
  readonly #renewing = new Mutex();
  /** When to renew the current certificate, and the start of its validity. */
  #renewAt: Millis = 0;
  #validFrom: Millis = 0;
  /** When the daemon started or the wall clock was last set. Monotonic. */
  #clockSetAt: Millis = 0;
  /** How far the wall clock was ahead of the monotonic clock at the last check. */
  #clockOffset: Millis = 0;
  /** Since when the certificate has been seen as not valid yet. Monotonic. */
  #notYetValidSince: Millis | undefined;

  constructor(options: CertificateRenewerOptions) {
    this.#options = options;
    this.#backoff = new Backoff({ ...RETRY_BACKOFF_MS, random: options.random });
    this.#worker = new BackgroundWorker({ clock: options.clock, run: (signal) => this.#run(signal) });
  }
  start(): void {
    const { identity, clock, log } = this.#options;
    const expired = findExpiredError(identity.current, clock.now());
    if (expired) log.error({ code: expired.code }, expired.message);
    this.#scheduleRenewal();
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
  renewNow(): Promise<Identity> {
    return this.#renewing.run(() => this.#renew(this.#worker.signal));
  }

  async #run(stopping: AbortSignal): Promise<NextRun> {
    const { clock } = this.#options;
    const [now, monotonic] = [clock.now(), clock.monotonic()];
    const hasClockJumped = Math.abs(now - monotonic - this.#clockOffset) > CLOCK_JUMP_MS;
    this.#clockOffset = now - monotonic;
    if (hasClockJumped) this.#clockSetAt = monotonic;
    // Either a manager signed the certificate while its clock was ahead, or this clock is behind, as happens on some
    // hosts during boot.
    const isNotYetValid = now < this.#validFrom;
    this.#notYetValidSince = isNotYetValid ? (this.#notYetValidSince ?? monotonic) : undefined;
    const isUnusable =
      this.#notYetValidSince !== undefined &&
      (hasClockJumped || monotonic - this.#notYetValidSince >= NOT_YET_VALID_GRACE_MS);
    const isDue = now >= this.#renewAt || isUnusable;
    const isUpToDate = !isDue || (await this.#tryRenew(stopping));
    if (!isUpToDate) return Math.min(this.#backoff.next(), isNotYetValid ? NOT_YET_VALID_GRACE_MS : Infinity);
    this.#backoff.reset();
    return monotonic - this.#clockSetAt < FREQUENT_CHECKS_MS.within ? FREQUENT_CHECKS_MS.every : CHECK_INTERVAL_MS;
  }

  async #tryRenew(stopping: AbortSignal): Promise<boolean> {
    const { identity, clock, log } = this.#options;
    try {
      await this.renewNow();
      return true;
    } catch (error) {
      if (stopping.aborted) return false;
      const expired = findExpiredError(identity.current, clock.now());
      log.error(
        { reason: getErrorMessage(error) },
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
    this.#scheduleRenewal();
    log.info({ role: next.role, next: formatRfc3339(this.#renewAt) }, 'certificate renewed');
    return next;
  }

  #scheduleRenewal(): void {
    const { identity, random } = this.#options;
    const validity = readNodeCertificate(new X509Certificate(identity.current.certificatePem));
    this.#renewAt = pickRenewalTime(validity, random);
    this.#validFrom = validity.notBefore;
  }
}

/**
 * Returns a sender that tries the managers in turn, authenticating with this node's certificate. It throws the error of
 * the last manager that was reached, or if none was, the error of the last attempt.
 */
export function createManagerCsrSender(identity: LiveIdentity, addrs: () => readonly string[]): CsrSender {
  return async (csr, signal) => {
    let failure: unknown = swarmError('UNREACHABLE', { addr: 'a manager', detail: 'no address is known' });
    for (const addr of addrs()) {
      try {
        return await withNodeCa({ addr, identity }, (client) =>
          unary(client, 'IssueNodeCertificate', { csr }, { timeoutMs: MANAGER_TIMEOUT_MS, ...(signal && { signal }) }),
        );
      } catch (error) {
        if (signal?.aborted) throw error;
        if (!hasCode(error, 'UNREACHABLE') || hasCode(failure, 'UNREACHABLE')) failure = error; // then try the next manager
      }
    }
    throw failure;
  };
}
