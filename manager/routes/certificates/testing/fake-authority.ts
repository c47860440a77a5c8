/** An authority in virtual time. It signs real certificates, and records what it is asked. */
import { must } from '../../../../lib/assert.js';
import { DAY, HOUR, type Clock, type Millis } from '../../../../lib/clock.js';
import { SeededRandom } from '../../../../lib/random.js';
import { Pkcs10CertificateRequest } from '../../../../proto/x509.js';
import { createRoot, issueApiTlsCertificate } from '../../../access/ca/issue.js';
import {
  AuthorityFailure,
  type RenewalAdvice,
  type AcmeAuthority,
  type ChallengeType,
  type AcmeOrderState,
} from '../authority.js';

const ROOT = await createRoot('fake', 0, new SeededRandom(1));

export type Call = keyof AcmeAuthority;

interface Order {
  host: string;
  profile: string;
  replaces: string;
  state: 'challenged' | 'ready' | 'valid' | 'invalid';
  chain?: string;
  /** Of the challenge that was read last. */
  type?: ChallengeType;
  /** Until then, it seems as if nobody had asked for a validation. */
  validatedAt?: Millis;
}

type Validates = (host: string, type: ChallengeType | undefined, token: string) => boolean;

export class FakeAuthority {
  readonly calls: { call: Call; at: Millis; directory: string }[] = [];
  readonly orders: Order[] = [];
  readonly failedValidations: Millis[] = [];
  lifetime = 90 * DAY;
  validationTakes: Millis = 0;
  advice: RenewalAdvice | undefined;
  /** What it answers to a request that takes time. */
  pollAt: Millis | undefined;
  /** Runs before and after each call, and may throw. */
  intercept: (call: Call, moment: 'before' | 'after') => void = () => undefined;
  readonly #clock: Clock;
  readonly #validates: Validates;
  readonly #random = new SeededRandom(7);

  constructor(clock: Clock, validates: Validates) {
    this.#clock = clock;
    this.#validates = validates;
  }

  count(wanted: Call): number {
    return this.calls.filter(({ call }) => call === wanted).length;
  }

  /** Lets the next such call fail. */
  failOnce(wanted: Call, failure: AuthorityFailure): void {
    this.intercept = (call) => {
      if (call !== wanted) return;
      this.intercept = () => undefined;
      throw failure;
    };
  }

  at(directory: string): AcmeAuthority {
    const answer = async <T>(call: Call, work: () => T | Promise<T>): Promise<T> => {
      this.calls.push({ call, at: this.#clock.now(), directory });
      this.intercept(call, 'before');
      const result = await work();
      this.intercept(call, 'after');
      return result;
    };
    return {
      register: () => answer('register', () => `${directory}/account`),
      placeOrder: (_, order) =>
        answer('placeOrder', () => String(this.orders.push({ ...order, state: 'challenged' }) - 1)),
      readOrder: (_, url, type) => answer('readOrder', () => this.#read(url, type)),
      validate: (_, url) => answer('validate', () => this.#validate(this.#order(url), url)),
      finalize: (_, url, csr) => answer('finalize', () => this.#finalize(this.#order(url), csr)),
      download: (_, url) => answer('download', () => must(this.#order(url).chain, 'a certificate')),
      fetchRenewalAdvice: () => answer('fetchRenewalAdvice', () => this.advice),
    };
  }

  #order(url: string): Order {
    const order = this.orders[Number(url)];
    if (!order) throw new AuthorityFailure('refused', 'no such order');
    return order;
  }

  /** The token of an order is its URL. */
  #read(url: string, type: ChallengeType): AcmeOrderState {
    this.#order(url).type = type;
    const { state, validatedAt = 0 } = this.#order(url);
    if (state === 'challenged' || this.#clock.now() < validatedAt) return { is: 'challenged', url, token: url };
    return state === 'invalid'
      ? { is: state, problem: 'the authority could not validate the name' }
      : { is: state, url };
  }

  #validate(order: Order, token: string): Millis | undefined {
    order.state = this.#validates(order.host, order.type, token) ? 'ready' : 'invalid';
    order.validatedAt ??= this.#clock.now() + this.validationTakes;
    if (order.state === 'invalid') this.failedValidations.push(this.#clock.now());
    return this.pollAt;
  }

  async #finalize(order: Order, der: Uint8Array): Promise<undefined> {
    const csr = Buffer.from(new Pkcs10CertificateRequest(new Uint8Array(der)).toString('pem'));
    // The certificate begins an hour ago.
    const validity = { now: this.#clock.now(), lifetime: this.lifetime - HOUR };
    order.chain = await issueApiTlsCertificate(
      ROOT,
      csr,
      { name: 'site', hosts: [order.host] },
      validity,
      this.#random,
    );
    order.state = 'valid';
  }
}
