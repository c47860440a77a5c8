/**
 * The leader's loop that gets one TLS certificate for each host name that the HTTP proxies serve, and renews it. The
 * keys of its work queue are the host names. next-step.ts decides each step, and this loop carries it out. In the
 * stored records, an issuer is an account at an ACME authority or the cluster's own CA, a `proof` is the TXT record of
 * a DNS-01 challenge, an `order` is an ACME order, and a `setback` is the last failure with its backoff.
 *
 * - Owns: the hosts' certificates, issuers, and the TXT records of their challenges.
 * - Watches: the routes of services, and the cluster's settings for ACME.
 * - Never contacts an authority that no route asks for.
 * - Never sends a request before its step is recorded in the cluster store.
 */
import { isDeepStrictEqual } from 'node:util';
import { HOUR, parseTime, type Millis } from '../../../lib/clock.js';
import { Mutex } from '../../../lib/mutex.js';
import { findIssuer } from '../../../model/route/certificate-report.js';
import { findFormerSitePem } from '../../../model/route/former-certificate.js';
import { getServedRoutes } from '../../../model/route/hosts.js';
import { makeIssuer, makeSiteCertificate } from '../../../proto/objects.js';
import type { Issuer, Service, SiteCertificate } from '../../../proto/types.js';
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import { AuthorityFailure, type AcmeAuthority, type AcmeConnector } from './authority.js';
import { DnsChallengeSolver, type DnsChallengeOptions } from './dns/dns-challenges.js';
import { withNextAdviceTime, withAdvice, withIssued } from './issued.js';
import { findIssuerConfig, type IssuerConfig } from './issuer-config.js';
import { generateIssuerKeys, generateKeyPem, signWithInternalIssuer } from './issuers.js';
import { planCertificateStep, type IssuanceContext, type CertificateStep } from './next-step.js';
import { AcmeOrderRunner, withNewOrder } from './order.js';
import {
  findOngoingOutage,
  computePollDelay,
  computeIssuerBackoff,
  getRetryTime,
  recordSetback,
  withOrderCounted,
} from './rate-limits.js';
import type { ChallengeProbe } from './probe.js';
import { SelfChecker } from './self-checker.js';
import { storeCertificateWrites, type CertificateWrites } from './write.js';

interface Options extends LoopOptions, DnsChallengeOptions {
  connect: AcmeConnector;
  probe: ChallengeProbe;
}

type NamedStep<Name extends CertificateStep['do']> = CertificateStep & { do: Name };
type WorkStep = Exclude<CertificateStep, { do: 'rest' | 'wait' }>;
type StepResult = CertificateWrites & { delay?: Millis };

export class CertificateLoop extends KeyedLoop<Options> {
  readonly name = 'certificates';
  /**
   * Can be high, since the work for most hosts is waiting for the network. The ACME client still sends one request at a
   * time to the authority.
   */
  protected override readonly concurrency = 64;
  readonly #dnsChallenges = new DnsChallengeSolver(this.options);
  readonly #selfChecker = new SelfChecker(this.options, this.#dnsChallenges);
  /** One for each issuer, by the URL of its ACME directory. */
  readonly #mutexes = new Map<string, Mutex>();
  #authority: { digest: string; client: Promise<AcmeAuthority> } | undefined;

  override async stop(): Promise<void> {
    await super.stop();
    this.#authority = undefined;
  }

  protected enqueueAll(): void {
    const { services, certificates } = this.options.store.view;
    this.enqueueEach(services.values(), (service) => this.#enqueueHosts(service));
    this.enqueueEach(certificates.values(), ({ host }) => this.enqueue(host));
  }

  protected readonly watches: StoreEventHandlers = {
    cluster: (event) => {
      if (event.action === 'update' && !isDeepStrictEqual(event.old.spec.acme, event.object.spec.acme))
        this.enqueueAll();
    },
    service: (event) => {
      if (event.action === 'update') {
        if (isDeepStrictEqual(getServedRoutes(event.old), getServedRoutes(event.object))) return;
        this.#enqueueHosts(event.old);
      }
      this.#enqueueHosts(event.object);
    },
  };

  #enqueueHosts(service: Service): void {
    for (const { host } of getServedRoutes(service)) this.enqueue(host);
  }

  protected async reconcile(host: string): Promise<void> {
    for (;;) {
      const step = this.#decide(host);
      if (step.do === 'rest') return;
      // Checks at least hourly, since timers do not follow a wall clock that is set, or a machine that sleeps.
      if (step.do === 'wait') return this.enqueueAfter(host, Math.min(step.until - this.options.clock.now(), HOUR));
      const delay = await this.#runStep(host, step);
      if (delay !== undefined) return this.enqueueAfter(host, delay);
    }
  }

  #decide(host: string): CertificateStep {
    this.jobs.signal.throwIfAborted();
    const { store, clock } = this.options;
    const record = store.view.certificates.byHost(host) ?? makeSiteCertificate({ host });
    const config = findIssuerConfig(host, store.view);
    if (!config) this.#selfChecker.forget(host);
    const issuer = config && findIssuer(config.directory, store.view);
    /** The certificate that the user supplied before the route switched to an issuer. */
    const previousCustom = config && !record.issued ? findFormerSitePem(host, store.view) : undefined;
    return planCertificateStep({
      record,
      config,
      issuer,
      previousCustom,
      observations: this.#selfChecker.getObservations(host),
      now: clock.now(),
    });
  }

  /**
   * Steps that change an issuer, or need much CPU, run one at a time. Such a step is decided again once it has the
   * lock, since it may no longer be needed.
   */
  #runStep(host: string, step: WorkStep): Promise<Millis | undefined> {
    if (step.do !== 'create_issuer' && step.do !== 'register' && step.do !== 'begin' && step.do !== 'sign')
      return this.#executeAndStore(step);
    const mutex = this.#mutexes.getOrInsertComputed(step.config.directory, () => new Mutex());
    return mutex.run(async () => {
      const currentStep = this.#decide(host);
      return currentStep.do === step.do ? this.#executeAndStore(currentStep) : undefined;
    });
  }

  /** Returns a delay if the next step must not follow at once. */
  async #executeAndStore(step: WorkStep): Promise<Millis | undefined> {
    const { delay, ...writes } = await this.#execute(step);
    this.jobs.signal.throwIfAborted();
    await storeCertificateWrites(this.options, writes);
    return delay;
  }

  /**
   * Carries out a step. `look` is the self-check, which tests whether an ACME validation would succeed. `resolve` looks
   * up the host's addresses in DNS. `sign` uses the cluster's own CA. `begin` and `continue` drive an ACME order.
   * `ask_advice` asks the authority when to renew. (The step `rest`, which never comes here, means that there is
   * nothing to do.)
   */
  async #execute(step: WorkStep): Promise<StepResult> {
    const { store, clock, random } = this.options;
    const { signal } = this.jobs;
    switch (step.do) {
      case 'store':
        return { record: step.record };
      case 'remove':
        return { removed: step.record };
      case 'remove_proof':
        return { record: await this.#removeChallengeRecord(step) };
      case 'resolve':
        return { record: await this.#selfChecker.resolve(step.record, signal) };
      case 'look':
        await this.#selfChecker.check(step.record, step.issuer.thumbprint, signal);
        return {};
      case 'create_issuer': {
        const keys = await generateIssuerKeys(step.config, store.view.cluster()?.id ?? '', clock.now(), random);
        return { issuer: { ...(step.issuer ?? makeIssuer({ directory: step.config.directory })), ...keys } };
      }
      case 'sign': {
        const issued = await signWithInternalIssuer(step.issuer, step.record.host, clock.now(), random);
        return { record: withIssued({ ...step.record, node_addresses: [] }, issued, clock.now()) };
      }
      case 'begin': {
        const record = withNewOrder(step, await generateKeyPem(), step.check, clock.now());
        const isRenewal = step.record.issued?.issuer_id === step.issuer.id;
        return isRenewal ? { record } : { record, issuer: withOrderCounted(step.issuer, clock.now()) };
      }
      case 'register':
        return this.#register(step).catch((error: unknown) => this.#recordOutage(step, error));
      case 'continue':
        return this.#continueOrder(step).catch((error: unknown) => this.#recordOutage(step, error));
      case 'ask_advice':
        return { record: await this.#refreshAdvice(step) };
    }
  }

  async #register({ config, issuer }: IssuanceContext): Promise<CertificateWrites> {
    const authority = await this.#getAuthority(config);
    const account_url = await authority.register(issuer);
    const past_setback = issuer.setback ?? issuer.past_setback;
    return { issuer: { ...issuer, account_url, settings: config.digest, setback: null, past_setback } };
  }

  async #continueOrder(step: NamedStep<'continue'>): Promise<StepResult> {
    const { clock } = this.options;
    const { signal } = this.jobs;
    const authority = await this.#getAuthority(step.config);
    const record = await new AcmeOrderRunner(step, step.order, {
      authority,
      dnsChallenges: this.#dnsChallenges,
      clock,
      signal,
    }).advance();
    return record ? { record } : { delay: computePollDelay(clock.now() - parseTime(step.order.since)) };
  }

  /** A TXT record that cannot be removed does no harm, so a failure blocks nothing. */
  async #removeChallengeRecord({ record, proof }: NamedStep<'remove_proof'>): Promise<SiteCertificate> {
    const failure = await this.#dnsChallenges.remove(proof, this.jobs.signal);
    if (failure && proof.is_written)
      this.options.log.warn(
        { name: proof.name, reason: failure.message },
        'cannot remove the TXT record of a challenge',
      );
    // An unfinished ACME order outlives the removal of its route, and continues if the route returns. It then needs its
    // TXT record again, so it goes back to the step 'placed'.
    const { order } = record;
    const isNeeded = order?.step === 'publishing' || (order?.step === 'validating' && !order.is_accepted);
    return { ...record, proof: null, order: isNeeded ? { ...order, step: 'placed' } : order };
  }

  /**
   * Records that the authority has failed, with a backoff. If several hosts run into the same outage, only the first
   * records it. `config.digest` is a hash of the ACME settings with which the failure occurred.
   */
  #recordOutage({ config, issuer: usedIssuer }: IssuanceContext, error: unknown): CertificateWrites {
    if (!(error instanceof AuthorityFailure)) throw error;
    const now = this.options.clock.now();
    const issuer: Issuer = this.options.store.view.issuers.get(usedIssuer.id) ?? usedIssuer;
    if (now < getRetryTime(issuer.setback, config.digest)) return {};
    const failure = { problem: error.message, retryAt: error.retryAt, settings: config.digest };
    const setback = recordSetback(findOngoingOutage(issuer, now), failure, computeIssuerBackoff, now);
    return { issuer: { ...issuer, setback, ...(error.kind === 'no_account' && { account_url: '' }) } };
  }

  /**
   * Asks the authority when to renew (ACME Renewal Information, called "advice" here). Without advice, the certificate
   * is renewed as planned.
   */
  async #refreshAdvice({ record, config, issued }: NamedStep<'ask_advice'>): Promise<SiteCertificate> {
    const { clock, random, log } = this.options;
    try {
      const authority = await this.#getAuthority(config);
      const advice = await authority.fetchRenewalAdvice(issued.renewal_id);
      return {
        ...record,
        issued: advice ? withAdvice(issued, advice, clock.now(), random) : { ...issued, advice_at: '' },
      };
    } catch (error) {
      if (!(error instanceof AuthorityFailure)) throw error;
      log.debug({ host: record.host, reason: error.message }, 'got no advice on the renewal of a certificate');
      return { ...record, issued: withNextAdviceTime(issued, error.retryAt, clock.now()) };
    }
  }

  #getAuthority(config: IssuerConfig): Promise<AcmeAuthority> {
    if (this.#authority?.digest !== config.digest)
      this.#authority = { digest: config.digest, client: this.options.connect(config, this.jobs.signal) };
    return this.#authority.client;
  }
}
