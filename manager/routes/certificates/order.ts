/**
 * Advances an ACME order for the TLS certificate of one host name by one request to the certificate authority. The
 * authority knows how far the order is, so each step begins by reading the order from it. A request that changes
 * something at the authority is sent only after the step has been stored in the host's certificate record.
 *
 * An order's steps are `placing`, `placed`, `publishing`, `validating` and `finalizing`. Only a DNS-01 challenge has
 * `publishing`, which writes its TXT record (the `proof`). An empty `proof_name` means an HTTP-01 challenge.
 */
import { HOUR, MINUTE, parseTime, formatRfc3339, type Clock, type Millis } from '../../../lib/clock.js';
import { formatShortList } from '../../../lib/short-list.js';
import { certificateCoversHost, readSitePem } from '../../../model/route/certificate-pem.js';
import type { CertificateOrder } from '../../../proto/gen/swarm/v1/CertificateOrder.js';
import type { DnsProof } from '../../../proto/gen/swarm/v1/DnsProof.js';
import type { SiteCertificate } from '../../../proto/types.js';
import { createHostCsr } from '../../../proto/x509.js';
import { AuthorityFailure, type AcmeAuthority } from './authority.js';
import { computeChallengeValue, type DnsChallengeSolver } from './dns/dns-challenges.js';
import { withRenewalId, toIssuedCertificate, withIssued } from './issued.js';
import type { IssuanceContext } from './next-step.js';
import { computeHostBackoff, recordSetback, withRateLimitEvent, type IssuanceFailure } from './rate-limits.js';
import type { SelfCheck } from './self-check.js';

/** How long each step of an order may take. */
const STEP_TIMEOUT: Millis = HOUR;
/** Caps Retry-After: some authorities ask for a day's delay, and have the certificate within minutes. */
const POLL_DELAY_MAX: Millis = 10 * MINUTE;
/**
 * How long to wait for a TXT record to reach all name servers: `seen` if this manager can query them, `unseen` if none
 * responds. After that, validation is requested anyway.
 */
const PROPAGATION_TIMEOUT = { seen: 10 * MINUTE, unseen: 2 * MINUTE };

export interface OrderDependencies {
  authority: AcmeAuthority;
  dnsChallenges: DnsChallengeSolver;
  clock: Clock;
  signal: AbortSignal;
}

/**
 * Returns the certificate record with a new order. `check` is the result of the leader's own test whether the challenge
 * would succeed. The order keeps a digest of what that test saw in `sight`. `obstacle` tells users why the order waits.
 * `replaces` identifies the certificate that is being renewed, or is "".
 */
export function withNewOrder(
  { record, config, issuer }: IssuanceContext,
  key: string,
  check: SelfCheck,
  now: Millis,
): SiteCertificate {
  const { issued } = record;
  const replaces = issued?.issuer_id === issuer.id && now < parseTime(issued.not_after) ? issued.renewal_id : '';
  const order = { step: 'placing', since: formatRfc3339(now), url: '', poll_at: '', sight: check.digest } as const;
  return {
    ...record,
    order: {
      ...order,
      issuer_id: issuer.id,
      profile: config.profile,
      key,
      replaces,
      is_accepted: false,
      proof_name: check.proofName ?? '',
    },
    obstacle: check.obstacle,
    node_addresses: check.nodeAddresses,
  };
}

export class AcmeOrderRunner {
  readonly #context: IssuanceContext;
  readonly #order: CertificateOrder;
  readonly #authority: AcmeAuthority;
  readonly #dnsChallenges: DnsChallengeSolver;
  readonly #clock: Clock;
  readonly #signal: AbortSignal;

  constructor(
    context: IssuanceContext,
    order: CertificateOrder,
    { authority, dnsChallenges, clock, signal }: OrderDependencies,
  ) {
    this.#dnsChallenges = dnsChallenges;
    this.#signal = signal;
    this.#context = context;
    this.#order = order;
    this.#authority = authority;
    this.#clock = clock;
  }

  /**
   * Returns the record to store, or undefined if the authority is still working. Throws the AuthorityFailures that
   * concern all host names, not only this one.
   */
  async advance(): Promise<SiteCertificate | undefined> {
    try {
      const { proof } = this.#context.record;
      if (this.#order.step === 'publishing' && proof) return await this.#publish(proof);
      return await (this.#order.step === 'placing' ? this.#place() : this.#continueOrder());
    } catch (error) {
      if (!isHostSpecificFailure(error)) throw error;
      return this.#withFailure({ problem: error.message, retryAt: error.retryAt }, error.kind === 'postponed');
    }
  }

  async #place(): Promise<SiteCertificate> {
    const { record, issuer } = this.#context;
    const { profile, replaces } = this.#order;
    try {
      const url = await this.#authority.placeOrder(issuer, { host: record.host, profile, replaces });
      return this.#withOrder({ step: 'placed', since: formatRfc3339(this.#clock.now()), url });
    } catch (error) {
      // Retries without `replaces`: an earlier order may have named the same certificate, or the account may have
      // changed.
      if (isHostSpecificFailure(error) && error.kind === 'refused' && replaces !== '')
        return this.#withOrder({ replaces: '' });
      throw error;
    }
  }

  /**
   * Reads the order from the authority, and does what its state needs: `challenged` needs an answer to the challenge,
   * `ready` needs the CSR, and `valid` the download. `busy` means waiting, and `invalid` has failed. `is_accepted` is
   * true once the authority has accepted the request to validate.
   */
  async #continueOrder(): Promise<SiteCertificate | undefined> {
    const { record, issuer } = this.#context;
    const { step, url, key, sight, proof_name: name } = this.#order;
    const state = await this.#authority.readOrder(issuer, url, name === '' ? 'http-01' : 'dns-01');
    const now = this.#clock.now();
    if (state.is === 'valid') return this.#acceptCertificate(await this.#authority.download(issuer, state.url));
    if (state.is === 'invalid')
      return this.#withFailure({ problem: state.problem, sight: step === 'validating' || name !== '' ? sight : '' });
    if ((step !== 'placed' || state.is === 'busy') && now > parseTime(this.#order.since) + STEP_TIMEOUT)
      return this.#withFailure({
        problem: record.setback?.problem ?? 'the authority has not finished the order in an hour',
      });
    if (state.is === 'busy') return this.#withPollTime(state.pollAt);
    if (state.is === 'ready') {
      if (step !== 'finalizing')
        return this.#withOrder({ step: 'finalizing', since: formatRfc3339(now) }, this.#uncountValidation());
      return this.#awaitRequest(this.#authority.finalize(issuer, state.url, await createHostCsr(record.host, key)));
    }
    // Does not request the validation again. Let's Encrypt reports a challenge as pending until its result is known,
    // and each repeated request may count against the rate limit.
    if (this.#order.is_accepted) return undefined;
    if (step === 'validating')
      return this.#awaitRequest(this.#authority.validate(issuer, state.url), { is_accepted: true });
    if (name === '') return this.#startValidation();
    const proof = { name, value: computeChallengeValue(state.token, issuer.thumbprint), is_written: false };
    return this.#withOrder({ step: 'publishing', since: formatRfc3339(now) }, { proof });
  }

  /** Writes the TXT record, and waits until the name servers have it: the authority checks only once. */
  async #publish(proof: DnsProof): Promise<SiteCertificate | undefined> {
    if (!proof.is_written) {
      const failure = await this.#dnsChallenges.add(proof, this.#signal);
      const now = this.#clock.now();
      if (!failure) return this.#withOrder({ since: formatRfc3339(now) }, { proof: { ...proof, is_written: true } });
      const problem = `cannot write the TXT record ${proof.name}: ${failure.message}`;
      return this.#withFailure({ problem, retryAt: now + failure.retryAfter, sight: this.#order.sight });
    }
    const laggingServers = await this.#dnsChallenges.listLaggingServers(proof, this.#signal);
    const waited = this.#clock.now() - parseTime(this.#order.since);
    if (laggingServers?.length === 0) return this.#startValidation({ obstacle: '' });
    if (waited >= PROPAGATION_TIMEOUT[laggingServers ? 'seen' : 'unseen']) return this.#startValidation();
    const obstacle = laggingServers
      ? `the TXT record ${proof.name} has not arrived at ${formatShortList(laggingServers)}`
      : `no name server of ${proof.name} answers the leader on TCP port 53`;
    return obstacle === this.#context.record.obstacle ? undefined : this.#withOrder({}, { obstacle });
  }

  /** Counts the validation against the authority's rate limit (an "expense"). */
  #startValidation(recordFields: Partial<SiteCertificate> = {}): SiteCertificate {
    const { record, issuer } = this.#context;
    const now = this.#clock.now();
    const validations = withRateLimitEvent(record.validations, issuer.id, now);
    return this.#withOrder({ step: 'validating', since: formatRfc3339(now) }, { validations, ...recordFields });
  }

  /** A successful validation counts against no rate limit, so its entry is removed. */
  #uncountValidation(): Partial<SiteCertificate> {
    return this.#order.step === 'validating' ? { validations: this.#context.record.validations.slice(0, -1) } : {};
  }

  /**
   * Awaits a request to the authority, and stores when to poll next. A refusal does not end the order, because the
   * previous leader may have sent the same request just before.
   */
  async #awaitRequest(
    request: Promise<Millis | undefined>,
    orderFields?: Partial<CertificateOrder>,
  ): Promise<SiteCertificate | undefined> {
    try {
      return this.#withPollTime(await request, orderFields);
    } catch (error) {
      if (!isHostSpecificFailure(error)) throw error;
      return this.#withFailure({ problem: error.message, retryAt: error.retryAt }, true);
    }
  }

  #acceptCertificate(chain: string): SiteCertificate {
    const { record } = this.#context;
    const now = this.#clock.now();
    const parsed = readSitePem(Buffer.from(`${chain}\n${this.#order.key}`));
    const unusable = (why: string) =>
      this.#withFailure({ problem: `the answer of the authority cannot be used: ${why}` });
    if ('fault' in parsed) return unusable(parsed.reason);
    if (!certificateCoversHost(parsed.leaf, record.host)) return unusable('its certificate is for another name');
    if (now >= parsed.notAfter) return unusable("its certificate has expired. Check the leader's clock");
    const issued = { ...toIssuedCertificate(parsed, this.#order), by_dns: this.#order.proof_name !== '' };
    return withIssued(record, withRenewalId(issued, parsed, now), now);
  }

  #withPollTime(at: Millis | undefined, orderFields?: Partial<CertificateOrder>): SiteCertificate | undefined {
    if (at === undefined) return orderFields && this.#withOrder(orderFields);
    return this.#withOrder({
      ...orderFields,
      poll_at: formatRfc3339(Math.min(at, this.#clock.now() + POLL_DELAY_MAX)),
    });
  }

  #withOrder(order: Partial<CertificateOrder>, recordFields: Partial<SiteCertificate> = {}): SiteCertificate {
    return { ...this.#context.record, ...recordFields, order: { ...this.#order, ...order } };
  }

  /**
   * Records the failure in the record's `setback`, which delays the next attempt. Drops the order unless `keepsOrder`
   * is set.
   */
  #withFailure(failure: Omit<IssuanceFailure, 'settings'>, keepsOrder = false): SiteCertificate {
    const { record, config } = this.#context;
    const setback = recordSetback(
      record.setback,
      { ...failure, settings: config.digest, byDns: this.#order.proof_name !== '' },
      computeHostBackoff,
      this.#clock.now(),
    );
    return { ...record, setback, order: keepsOrder ? this.#order : null };
  }
}

const isHostSpecificFailure = (error: unknown): error is AuthorityFailure =>
  error instanceof AuthorityFailure && (error.kind === 'refused' || error.kind === 'postponed');
