/** A client of ACME (RFC 8555) with renewal information (RFC 9773) and profiles. It keeps no state of orders. */
import type { Clock, Millis } from '../../../../lib/clock.js';
import type { AcmeSettings } from '../../../../proto/gen/swarm/v1/AcmeSettings.js';
import {
  AuthorityFailure,
  type Account,
  type Advice,
  type Authority,
  type ChallengeType,
  type OrderState,
} from '../authority.js';
import { Authorization, contentOf, locationOf, Order, problemText, RenewalInfo, retryAtOf } from './answers.js';
import { externalBinding } from './jws.js';
import { Session } from './session.js';

export class AcmeClient implements Authority {
  readonly #settings: AcmeSettings;
  readonly #clock: Clock;
  readonly #session: Session;

  constructor(settings: AcmeSettings, clock: Clock, signal: AbortSignal) {
    this.#settings = settings;
    this.#clock = clock;
    this.#session = new Session(settings, clock, signal);
  }

  async register(account: Account): Promise<string> {
    const { email, eab_id: id, eab_key: key } = this.#settings;
    const contact = email === '' ? [] : [`mailto:${email}`];
    if (account.account_url !== '') {
      try {
        await this.#session.post(account, account.account_url, { contact });
        return account.account_url;
      } catch (error) {
        if (!(error instanceof AuthorityFailure) || error.kind !== 'refused') throw error;
        // Not every authority lets accounts change. It still finds this account by its key.
        return this.register({ ...account, account_url: '' });
      }
    }
    const { newAccount, meta } = await this.#session.directory();
    if (meta?.externalAccountRequired && id === '')
      throw new AuthorityFailure('refused', 'the authority needs an external account binding: see "swarm update -h"');
    const binding = id !== '' && { externalAccountBinding: externalBinding(account.key, newAccount, { id, key }) };
    return locationOf(
      await this.#session.post(account, newAccount, { termsOfServiceAgreed: true, contact, ...binding }),
    );
  }

  async place(account: Account, order: { host: string; profile: string; replaces: string }): Promise<string> {
    const { host, profile, replaces } = order;
    const { newOrder, renewalInfo } = await this.#session.directory();
    const content = {
      identifiers: [{ type: 'dns', value: host }],
      ...(profile && { profile }),
      ...(renewalInfo && replaces && { replaces }),
    };
    return locationOf(await this.#session.post(account, newOrder, content));
  }

  async read(account: Account, url: string, type: ChallengeType): Promise<OrderState> {
    const reply = await this.#session.post(account, url);
    const { status, authorizations, finalize, certificate, error } = contentOf(Order, reply);
    if (status === 'valid' && certificate) return { is: 'valid', url: certificate };
    if (status === 'ready' && finalize) return { is: 'ready', url: finalize };
    if (status === 'processing') return { is: 'busy', pollAt: retryAtOf(reply, this.#clock.now()) };
    const [authorization] = authorizations;
    const state = authorization === undefined ? undefined : await this.#readAuthorization(account, authorization, type);
    if (state && (status === 'pending' || state.is === 'invalid')) return state;
    return { is: 'invalid', problem: `the authority has ended the order${error ? `: ${problemText(error)}` : ''}` };
  }

  async #readAuthorization(account: Account, url: string, wanted: ChallengeType): Promise<OrderState> {
    const reply = await this.#session.post(account, url);
    const { status, challenges } = contentOf(Authorization, reply);
    const challenge = challenges.find(({ type }) => type === wanted);
    const busy = { is: 'busy', pollAt: retryAtOf(reply, this.#clock.now()) } as const;
    if (status === 'valid') return busy;
    if (status === 'pending') {
      const way = wanted === 'dns-01' ? 'DNS' : 'HTTP';
      if (!challenge) return { is: 'invalid', problem: `the authority does not validate this name by ${way}` };
      return challenge.status === 'pending' ? { is: 'challenged', url: challenge.url, token: challenge.token } : busy;
    }
    const address = challenge?.validationRecord.at(-1)?.addressUsed;
    const why = challenge?.error ? problemText(challenge.error) : 'it has given no reason';
    return {
      is: 'invalid',
      problem: `the authority could not validate the name${address ? ` at ${address}` : ''}: ${why}`,
    };
  }

  async validate(account: Account, url: string): Promise<Millis | undefined> {
    return retryAtOf(await this.#session.post(account, url, {}), this.#clock.now());
  }

  async finalize(account: Account, url: string, csr: Uint8Array): Promise<Millis | undefined> {
    const reply = await this.#session.post(account, url, { csr: Buffer.from(csr).toString('base64url') });
    return retryAtOf(reply, this.#clock.now());
  }

  async download(account: Account, url: string): Promise<string> {
    return (await this.#session.post(account, url)).text;
  }

  async advise(renewalId: string): Promise<Advice | undefined> {
    const { renewalInfo } = await this.#session.directory();
    if (!renewalInfo) return undefined;
    const reply = await this.#session.get(`${renewalInfo.replace(/\/$/, '')}/${renewalId}`);
    return { ...contentOf(RenewalInfo, reply).suggestedWindow, askAt: retryAtOf(reply, this.#clock.now()) };
  }
}
