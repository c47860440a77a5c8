/**
 * The leader's loop that gets one TLS certificate for each routed host, and renews it. Its keys are the hosts.
 * next-step.ts decides each step, and this loop carries it out. In the stored records, an issuer is an account at an
 * ACME authority or the cluster's own CA, a `proof` is the TXT record of a DNS-01 challenge, and a `setback` is the
 * last failure with its backoff.
 *
 * - Owns: certificates of sites, issuers, and the TXT records of their challenges.
 * - Watches: the routes of services, and the cluster's settings for ACME.
 * - Never: contacts an authority that no route asks for; sends a request whose step is not stored.
 */
import { isDeepStrictEqual } from 'node:util';
import { HOUR, parseTime, type Millis } from '../../../lib/clock.js';
import { Mutex } from '../../../lib/mutex.js';
import { issuerAt } from '../../../model/route/certificate-report.js';
import { formerSite } from '../../../model/route/former-certificate.js';
import { servedRoutes } from '../../../model/route/hosts.js';
import { makeIssuer, makeSiteCertificate } from '../../../proto/objects.js';
import type { Issuer, Service, SiteCertificate } from '../../../proto/types.js';
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import type { Watches } from '../../store/watches.js';
import { AuthorityFailure, type Authority, type Connect } from './authority.js';
import { Proofs, type ProofOptions } from './dns/proofs.js';
import { askingAgain, withAdvice, withIssued } from './issued.js';
import { issuerConfigFor, type IssuerConfig } from './issuer-config.js';
import { keysOfIssuer, newKey, signOwn } from './issuers.js';
import { nextStep, type Job, type Step } from './next-step.js';
import { OrderRun, withNewOrder } from './order.js';
import { lastOutage, pauseAfter, pauseOfIssuer, retryAtOf, setbackAfter, withOrderPaid } from './pace.js';
import type { Probe } from './probe.js';
import { SelfChecks } from './self-checks.js';
import { write, type Writes } from './write.js';

interface Options extends LoopOptions, ProofOptions {
  connect: Connect;
  probe: Probe;
}

type StepOf<Name extends Step['do']> = Step & { do: Name };
type Work = Exclude<Step, { do: 'rest' | 'wait' }>;
type Outcome = Writes & { pause?: Millis };

export class CertificateLoop extends KeyedLoop<Options> {
  readonly name = 'certificates';
  /** Most hosts only wait for the network. The client sends one request at a time to the authority. */
  protected override readonly concurrency = 64;
  readonly #proofs = new Proofs(this.options);
  readonly #selfChecks = new SelfChecks(this.options, this.#proofs);
  /** One for each issuer, by the URL of its ACME directory. */
  readonly #mutexes = new Map<string, Mutex>();
  #authority: { digest: string; client: Promise<Authority> } | undefined;

  override async stop(): Promise<void> {
    await super.stop();
    this.#authority = undefined;
  }

  protected enqueueAll(): void {
    const { services, certificates } = this.options.store.view;
    this.enqueueEach(services.values(), (service) => this.#enqueueHosts(service));
    this.enqueueEach(certificates.values(), ({ host }) => this.enqueue(host));
  }

  protected readonly watches: Watches = {
    cluster: (event) => {
      if (event.action === 'update' && !isDeepStrictEqual(event.old.spec.acme, event.object.spec.acme))
        this.enqueueAll();
    },
    service: (event) => {
      if (event.action === 'update') {
        if (isDeepStrictEqual(servedRoutes(event.old), servedRoutes(event.object))) return;
        this.#enqueueHosts(event.old);
      }
      this.#enqueueHosts(event.object);
    },
  };

  #enqueueHosts(service: Service): void {
    for (const { host } of servedRoutes(service)) this.enqueue(host);
  }

  protected async reconcile(host: string): Promise<void> {
    for (;;) {
      const step = this.#decide(host);
      if (step.do === 'rest') return;
      // Checks at least hourly, since timers do not follow a wall clock that is set, or a machine that sleeps.
      if (step.do === 'wait') return this.enqueueAfter(host, Math.min(step.until - this.options.clock.now(), HOUR));
      const pause = await this.#exclusively(host, step);
      if (pause !== undefined) return this.enqueueAfter(host, pause);
    }
  }

  #decide(host: string): Step {
    this.jobs.signal.throwIfAborted();
    const { store, clock } = this.options;
    const record = store.view.certificates.byHost(host) ?? makeSiteCertificate({ host });
    const config = issuerConfigFor(host, store.view);
    if (!config) this.#selfChecks.forget(host);
    const issuer = config && issuerAt(config.directory, store.view);
    const former = config && !record.issued ? formerSite(host, store.view) : undefined;
    return nextStep({ record, config, issuer, former, seen: this.#selfChecks.seen(host), now: clock.now() });
  }

  /**
   * Steps that change an issuer, or need much CPU, run one at a time. Such a step is decided again once it has the
   * lock, since it may no longer be needed.
   */
  #exclusively(host: string, step: Work): Promise<Millis | undefined> {
    if (step.do !== 'create_issuer' && step.do !== 'register' && step.do !== 'begin' && step.do !== 'sign')
      return this.#carryOut(step);
    const mutex = this.#mutexes.get(step.config.directory) ?? new Mutex();
    this.#mutexes.set(step.config.directory, mutex);
    return mutex.run(async () => {
      const present = this.#decide(host);
      return present.do === step.do ? this.#carryOut(present) : undefined;
    });
  }

  /** Returns a delay if the next step must not follow at once. */
  async #carryOut(step: Work): Promise<Millis | undefined> {
    const { pause, ...writes } = await this.#outcomeOf(step);
    this.jobs.signal.throwIfAborted();
    await write(this.options, writes);
    return pause;
  }

  async #outcomeOf(step: Work): Promise<Outcome> {
    const { store, clock, random } = this.options;
    const { signal } = this.jobs;
    switch (step.do) {
      case 'store':
        return { record: step.record };
      case 'remove':
        return { removed: step.record };
      case 'remove_proof':
        return { record: await this.#withoutProof(step) };
      case 'resolve':
        return { record: await this.#selfChecks.resolve(step.record, signal) };
      case 'look':
        await this.#selfChecks.look(step.record, step.issuer.thumbprint, signal);
        return {};
      case 'create_issuer': {
        const keys = await keysOfIssuer(step.config, store.view.cluster()?.id ?? '', clock.now(), random);
        return { issuer: { ...(step.issuer ?? makeIssuer({ directory: step.config.directory })), ...keys } };
      }
      case 'sign': {
        const issued = await signOwn(step.issuer, step.record.host, clock.now(), random);
        return { record: withIssued({ ...step.record, node_addresses: [] }, issued, clock.now()) };
      }
      case 'begin': {
        const record = withNewOrder(step, await newKey(), step.check, clock.now());
        const isRenewal = step.record.issued?.issuer_id === step.issuer.id;
        return isRenewal ? { record } : { record, issuer: withOrderPaid(step.issuer, clock.now()) };
      }
      case 'register':
        return this.#register(step).catch((error: unknown) => this.#afterOutage(step, error));
      case 'continue':
        return this.#continue(step).catch((error: unknown) => this.#afterOutage(step, error));
      case 'ask_advice':
        return { record: await this.#advised(step) };
    }
  }

  async #register({ config, issuer }: Job): Promise<Writes> {
    const authority = await this.#authorityOf(config);
    const account_url = await authority.register(issuer);
    const past_setback = issuer.setback ?? issuer.past_setback;
    return { issuer: { ...issuer, account_url, settings: config.digest, setback: null, past_setback } };
  }

  async #continue(step: StepOf<'continue'>): Promise<Outcome> {
    const { clock } = this.options;
    const { signal } = this.jobs;
    const authority = await this.#authorityOf(step.config);
    const record = await new OrderRun(step, step.order, { authority, proofs: this.#proofs, clock, signal }).advance();
    return record ? { record } : { pause: pauseAfter(clock.now() - parseTime(step.order.since)) };
  }

  /** A TXT record that cannot be removed does no harm, so a failure blocks nothing. */
  async #withoutProof({ record, proof }: StepOf<'remove_proof'>): Promise<SiteCertificate> {
    const failure = await this.#proofs.remove(proof, this.jobs.signal);
    if (failure && proof.is_written)
      this.options.log.warn(
        { name: proof.name, reason: failure.message },
        'cannot remove the TXT record of a challenge',
      );
    // An order that outlasts its route continues if the route returns, and then needs its TXT record again.
    const { order } = record;
    const isNeeded = order?.step === 'publishing' || (order?.step === 'validating' && !order.is_accepted);
    return { ...record, proof: null, order: isNeeded ? { ...order, step: 'placed' } : order };
  }

  /** Of the hosts that run into the same outage of the authority, only the first records it. */
  #afterOutage({ config, issuer: used }: Job, error: unknown): Writes {
    if (!(error instanceof AuthorityFailure)) throw error;
    const now = this.options.clock.now();
    const issuer: Issuer = this.options.store.view.issuers.get(used.id) ?? used;
    if (now < retryAtOf(issuer.setback, config.digest)) return {};
    const failure = { problem: error.message, retryAt: error.retryAt, settings: config.digest };
    const setback = setbackAfter(lastOutage(issuer, now), failure, pauseOfIssuer, now);
    return { issuer: { ...issuer, setback, ...(error.kind === 'no_account' && { account_url: '' }) } };
  }

  /** Asks the authority when to renew. Without advice, the certificate is renewed as planned. */
  async #advised({ record, config, issued }: StepOf<'ask_advice'>): Promise<SiteCertificate> {
    const { clock, random, log } = this.options;
    try {
      const authority = await this.#authorityOf(config);
      const advice = await authority.advise(issued.renewal_id);
      return {
        ...record,
        issued: advice ? withAdvice(issued, advice, clock.now(), random) : { ...issued, advice_at: '' },
      };
    } catch (error) {
      if (!(error instanceof AuthorityFailure)) throw error;
      log.debug({ host: record.host, reason: error.message }, 'got no advice on the renewal of a certificate');
      return { ...record, issued: askingAgain(issued, error.retryAt, clock.now()) };
    }
  }

  #authorityOf(config: IssuerConfig): Promise<Authority> {
    if (this.#authority?.digest !== config.digest)
      this.#authority = { digest: config.digest, client: this.options.connect(config, this.jobs.signal) };
    return this.#authority.client;
  }
}
