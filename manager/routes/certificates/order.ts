/**
 * Advances an ACME order by one request. The authority knows how far the order is, so each step begins by reading it. A
 * request that changes something there is sent only once the store has its step. In the stored record, `proof` is the
 * TXT record of a DNS-01 challenge, `setback` is the last failure, and `sight` is the digest of the leader's self-check
 * before the order.
 */
import { HOUR, MINUTE, parseTime, rfc3339, type Clock, type Millis } from '../../../lib/clock.js';
import { someOf } from '../../../lib/some-of.js';
import { covers, readSitePem } from '../../../model/route/certificate-pem.js';
import type { CertificateOrder } from '../../../proto/gen/swarm/v1/CertificateOrder.js';
import type { DnsProof } from '../../../proto/gen/swarm/v1/DnsProof.js';
import type { SiteCertificate } from '../../../proto/types.js';
import { requestForHost } from '../../../proto/x509.js';
import { AuthorityFailure, type Authority } from './authority.js';
import { proofValue, type Proofs } from './dns/proofs.js';
import { expectingAdvice, issuedFrom, withIssued } from './issued.js';
import type { Job } from './next-step.js';
import { pauseOfName, setbackAfter, withExpense, type Failure } from './pace.js';
import type { SelfCheck } from './self-check.js';

/** How long each step of an order may take. */
const PATIENCE: Millis = HOUR;
/** Caps Retry-After: some authorities ask for a day's delay, and have the certificate within minutes. */
const POLL_MOST: Millis = 10 * MINUTE;
/**
 * How long to wait for a TXT record to reach all name servers: `seen` if they answer the leader, `unseen` if none does.
 * After that, validation is requested anyway.
 */
const SPREAD = { seen: 10 * MINUTE, unseen: 2 * MINUTE };

export interface Means {
  authority: Authority;
  proofs: Proofs;
  clock: Clock;
  signal: AbortSignal;
}

export function withNewOrder(
  { record, config, issuer }: Job,
  key: string,
  check: SelfCheck,
  now: Millis,
): SiteCertificate {
  const { issued } = record;
  const replaces = issued?.issuer_id === issuer.id && now < parseTime(issued.not_after) ? issued.renewal_id : '';
  const order = { step: 'placing', since: rfc3339(now), url: '', poll_at: '', sight: check.digest } as const;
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

export class OrderRun {
  readonly #job: Job;
  readonly #order: CertificateOrder;
  readonly #authority: Authority;
  readonly #proofs: Proofs;
  readonly #clock: Clock;
  readonly #signal: AbortSignal;

  constructor(job: Job, order: CertificateOrder, { authority, proofs, clock, signal }: Means) {
    this.#proofs = proofs;
    this.#signal = signal;
    this.#job = job;
    this.#order = order;
    this.#authority = authority;
    this.#clock = clock;
  }

  /**
   * Returns the record to store, or undefined if the authority is still working. Throws the AuthorityFailures that
   * concern all hosts.
   */
  async advance(): Promise<SiteCertificate | undefined> {
    try {
      const { proof } = this.#job.record;
      if (this.#order.step === 'publishing' && proof) return await this.#publish(proof);
      return await (this.#order.step === 'placing' ? this.#place() : this.#follow());
    } catch (error) {
      if (!isAboutName(error)) throw error;
      return this.#failed({ problem: error.message, retryAt: error.retryAt }, error.kind === 'postponed');
    }
  }

  async #place(): Promise<SiteCertificate> {
    const { record, issuer } = this.#job;
    const { profile, replaces } = this.#order;
    try {
      const url = await this.#authority.place(issuer, { host: record.host, profile, replaces });
      return this.#with({ step: 'placed', since: rfc3339(this.#clock.now()), url });
    } catch (error) {
      // Retries without `replaces`: an earlier order may have named the same certificate, or the account may have
      // changed.
      if (isAboutName(error) && error.kind === 'refused' && replaces !== '') return this.#with({ replaces: '' });
      throw error;
    }
  }

  async #follow(): Promise<SiteCertificate | undefined> {
    const { record, issuer } = this.#job;
    const { step, url, key, sight, proof_name: name } = this.#order;
    const state = await this.#authority.read(issuer, url, name === '' ? 'http-01' : 'dns-01');
    const now = this.#clock.now();
    if (state.is === 'valid') return this.#take(await this.#authority.download(issuer, state.url));
    if (state.is === 'invalid')
      return this.#failed({ problem: state.problem, sight: step === 'validating' || name !== '' ? sight : '' });
    if ((step !== 'placed' || state.is === 'busy') && now > parseTime(this.#order.since) + PATIENCE)
      return this.#failed({
        problem: record.setback?.problem ?? 'the authority has not finished the order in an hour',
      });
    if (state.is === 'busy') return this.#polling(state.pollAt);
    if (state.is === 'ready') {
      if (step !== 'finalizing') return this.#with({ step: 'finalizing', since: rfc3339(now) }, this.#unspent());
      return this.#ask(this.#authority.finalize(issuer, state.url, await requestForHost(record.host, key)));
    }
    // Let's Encrypt calls a challenge pending until its result is known, and each request may count as a validation.
    if (this.#order.is_accepted) return undefined;
    if (step === 'validating') return this.#ask(this.#authority.validate(issuer, state.url), { is_accepted: true });
    if (name === '') return this.#validating();
    const proof = { name, value: proofValue(state.token, issuer.thumbprint), is_written: false };
    return this.#with({ step: 'publishing', since: rfc3339(now) }, { proof });
  }

  /** Writes the TXT record, and waits until the name servers have it: the authority checks only once. */
  async #publish(proof: DnsProof): Promise<SiteCertificate | undefined> {
    if (!proof.is_written) {
      const failure = await this.#proofs.add(proof, this.#signal);
      const now = this.#clock.now();
      if (!failure) return this.#with({ since: rfc3339(now) }, { proof: { ...proof, is_written: true } });
      const problem = `cannot write the TXT record ${proof.name}: ${failure.message}`;
      return this.#failed({ problem, retryAt: now + failure.pause, sight: this.#order.sight });
    }
    const lacking = await this.#proofs.lacking(proof, this.#signal);
    const waited = this.#clock.now() - parseTime(this.#order.since);
    if (lacking?.length === 0) return this.#validating({ obstacle: '' });
    if (waited >= SPREAD[lacking ? 'seen' : 'unseen']) return this.#validating();
    const obstacle = lacking
      ? `the TXT record ${proof.name} has not arrived at ${someOf(lacking)}`
      : `no name server of ${proof.name} answers the leader on TCP port 53`;
    return obstacle === this.#job.record.obstacle ? undefined : this.#with({}, { obstacle });
  }

  #validating(rest: Partial<SiteCertificate> = {}): SiteCertificate {
    const { record, issuer } = this.#job;
    const now = this.#clock.now();
    const validations = withExpense(record.validations, issuer.id, now);
    return this.#with({ step: 'validating', since: rfc3339(now) }, { validations, ...rest });
  }

  /** A successful validation counts against no rate limit, so its entry is removed. */
  #unspent(): Partial<SiteCertificate> {
    return this.#order.step === 'validating' ? { validations: this.#job.record.validations.slice(0, -1) } : {};
  }

  /** A refusal does not end the order: the same request of the previous leader may have arrived just before. */
  async #ask(
    request: Promise<Millis | undefined>,
    done?: Partial<CertificateOrder>,
  ): Promise<SiteCertificate | undefined> {
    try {
      return this.#polling(await request, done);
    } catch (error) {
      if (!isAboutName(error)) throw error;
      return this.#failed({ problem: error.message, retryAt: error.retryAt }, true);
    }
  }

  #take(chain: string): SiteCertificate {
    const { record } = this.#job;
    const now = this.#clock.now();
    const site = readSitePem(Buffer.from(`${chain}\n${this.#order.key}`));
    const unusable = (why: string) => this.#failed({ problem: `the answer of the authority cannot be used: ${why}` });
    if ('fault' in site) return unusable(site.why);
    if (!covers(site.leaf, record.host)) return unusable('its certificate is for another name');
    if (now >= site.notAfter) return unusable("its certificate has expired. Check the leader's clock");
    const issued = { ...issuedFrom(site, this.#order), by_dns: this.#order.proof_name !== '' };
    return withIssued(record, expectingAdvice(issued, site, now), now);
  }

  #polling(at: Millis | undefined, done?: Partial<CertificateOrder>): SiteCertificate | undefined {
    if (at === undefined) return done && this.#with(done);
    return this.#with({ ...done, poll_at: rfc3339(Math.min(at, this.#clock.now() + POLL_MOST)) });
  }

  #with(order: Partial<CertificateOrder>, rest: Partial<SiteCertificate> = {}): SiteCertificate {
    return { ...this.#job.record, ...rest, order: { ...this.#order, ...order } };
  }

  #failed(failure: Omit<Failure, 'settings'>, keepsOrder = false): SiteCertificate {
    const { record, config } = this.#job;
    const setback = setbackAfter(
      record.setback,
      { ...failure, settings: config.digest, byDns: this.#order.proof_name !== '' },
      pauseOfName,
      this.#clock.now(),
    );
    return { ...record, setback, order: keepsOrder ? this.#order : null };
  }
}

const isAboutName = (error: unknown): error is AuthorityFailure =>
  error instanceof AuthorityFailure && (error.kind === 'refused' || error.kind === 'postponed');
