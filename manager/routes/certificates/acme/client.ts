/**
 * A client of ACME (RFC 8555) with renewal information (RFC 9773) and profiles. It keeps no state of certificate
 * orders. `eab_*` are the credentials for External Account Binding. "The authority" is the ACME server, such as Let's
 * Encrypt.
 */
import type { Clock, Millis } from '../../../../lib/clock.js';
import type { AcmeSettings } from '../../../../proto/gen/swarm/v1/AcmeSettings.js';
import {
  AuthorityFailure,
  type AcmeAccount,
  type RenewalAdvice,
  type AcmeAuthority,
  type ChallengeType,
  type AcmeOrderState,
} from '../authority.js';
import {
  AcmeAuthorization,
  parseAcmeResponse,
  requireLocation,
  AcmeOrder,
  formatProblem,
  RenewalInfo,
  parseRetryAfter,
} from './responses.js';
import { createExternalAccountBinding } from './jws.js';
import { AcmeSession } from './session.js';

export class AcmeClient implements AcmeAuthority {
  readonly #settings: AcmeSettings;
  readonly #clock: Clock;
  readonly #session: AcmeSession;

  constructor(settings: AcmeSettings, clock: Clock, signal: AbortSignal) {
    this.#settings = settings;
    this.#clock = clock;
    this.#session = new AcmeSession(settings, clock, signal);
  }

  /** Registers the account's key, or updates its contact address if it has a URL already. Returns the account's URL. */
  async register(account: AcmeAccount): Promise<string> {
    const { email, eab_id: id, eab_key: key } = this.#settings;
    const contact = email === '' ? [] : [`mailto:${email}`];
    if (account.account_url !== '') {
      try {
        await this.#session.post(account, account.account_url, { contact });
        return account.account_url;
      } catch (error) {
        if (!(error instanceof AuthorityFailure) || error.kind !== 'refused') throw error;
        // Not every authority lets accounts change. So register again: the authority finds the existing account by its
        // key.
        return this.register({ ...account, account_url: '' });
      }
    }
    const { newAccount, meta } = await this.#session.getDirectory();
    if (meta?.externalAccountRequired && id === '')
      throw new AuthorityFailure('refused', 'the authority needs an external account binding: see "swarm update -h"');
    const binding = id !== '' && {
      externalAccountBinding: createExternalAccountBinding(account.key, newAccount, { id, key }),
    };
    return requireLocation(
      await this.#session.post(account, newAccount, { termsOfServiceAgreed: true, contact, ...binding }),
    );
  }

  /**
   * Orders a certificate, and returns the order's URL. `profile` is the ACME profile, and `replaces` the renewal id of
   * the certificate that the new one replaces. Both may be "".
   */
  async placeOrder(account: AcmeAccount, order: { host: string; profile: string; replaces: string }): Promise<string> {
    const { host, profile, replaces } = order;
    const { newOrder, renewalInfo } = await this.#session.getDirectory();
    const content = {
      identifiers: [{ type: 'dns', value: host }],
      ...(profile && { profile }),
      ...(renewalInfo && replaces && { replaces }),
    };
    return requireLocation(await this.#session.post(account, newOrder, content));
  }

  /**
   * Fetches an order. The result's `is` says what to do next: answer a challenge (`challenged`), send the CSR
   * (`ready`), download the certificate (`valid`), poll again (`busy`), or give up (`invalid`).
   */
  async readOrder(account: AcmeAccount, url: string, type: ChallengeType): Promise<AcmeOrderState> {
    const reply = await this.#session.post(account, url);
    const { status, authorizations, finalize, certificate, error } = parseAcmeResponse(AcmeOrder, reply);
    if (status === 'valid' && certificate) return { is: 'valid', url: certificate };
    if (status === 'ready' && finalize) return { is: 'ready', url: finalize };
    if (status === 'processing') return { is: 'busy', pollAt: parseRetryAfter(reply, this.#clock.now()) };
    const [authorization] = authorizations;
    const state = authorization === undefined ? undefined : await this.#readAuthorization(account, authorization, type);
    if (state && (status === 'pending' || state.is === 'invalid')) return state;
    return { is: 'invalid', problem: `the authority has ended the order${error ? `: ${formatProblem(error)}` : ''}` };
  }

  async #readAuthorization(account: AcmeAccount, url: string, challengeType: ChallengeType): Promise<AcmeOrderState> {
    const reply = await this.#session.post(account, url);
    const { status, challenges } = parseAcmeResponse(AcmeAuthorization, reply);
    const challenge = challenges.find(({ type }) => type === challengeType);
    const busy = { is: 'busy', pollAt: parseRetryAfter(reply, this.#clock.now()) } as const;
    if (status === 'valid') return busy;
    if (status === 'pending') {
      const method = challengeType === 'dns-01' ? 'DNS' : 'HTTP';
      if (!challenge) return { is: 'invalid', problem: `the authority does not validate this name by ${method}` };
      return challenge.status === 'pending' ? { is: 'challenged', url: challenge.url, token: challenge.token } : busy;
    }
    const address = challenge?.validationRecord.at(-1)?.addressUsed;
    const reason = challenge?.error ? formatProblem(challenge.error) : 'it has given no reason';
    return {
      is: 'invalid',
      problem: `the authority could not validate the name${address ? ` at ${address}` : ''}: ${reason}`,
    };
  }

  /** Asks the authority to validate a challenge. Returns when to poll next, if the authority says so. */
  async validate(account: AcmeAccount, url: string): Promise<Millis | undefined> {
    return parseRetryAfter(await this.#session.post(account, url, {}), this.#clock.now());
  }

  /** Sends the CSR. Returns when to poll next, if the authority says so. */
  async finalize(account: AcmeAccount, url: string, csr: Uint8Array): Promise<Millis | undefined> {
    const reply = await this.#session.post(account, url, { csr: Buffer.from(csr).toString('base64url') });
    return parseRetryAfter(reply, this.#clock.now());
  }

  async download(account: AcmeAccount, url: string): Promise<string> {
    return (await this.#session.post(account, url)).text;
  }

  async fetchRenewalAdvice(renewalId: string): Promise<RenewalAdvice | undefined> {
    const { renewalInfo } = await this.#session.getDirectory();
    if (!renewalInfo) return undefined;
    const reply = await this.#session.get(`${renewalInfo.replace(/\/$/, '')}/${renewalId}`);
    return {
      ...parseAcmeResponse(RenewalInfo, reply).suggestedWindow,
      recheckAt: parseRetryAfter(reply, this.#clock.now()),
    };
  }
}
