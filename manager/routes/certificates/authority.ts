/** The interface through which the leader uses an ACME certificate authority. */
import type { Millis } from '../../../lib/clock.js';
import type { AcmeSettings } from '../../../proto/gen/swarm/v1/AcmeSettings.js';
import type { Issuer } from '../../../proto/types.js';

export type AcmeAccount = Pick<Issuer, 'key' | 'account_url'>;

export type ChallengeType = 'http-01' | 'dns-01';

/**
 * What an ACME order (the request for one certificate) needs next. `challenged`: the challenge must be answered.
 * `ready`: the CSR must be sent. `valid`: the certificate can be downloaded. `busy`: the authority is working. `url` is
 * where the next request goes.
 */
export type AcmeOrderState =
  | { is: 'challenged'; url: string; token: string }
  | { is: 'ready'; url: string }
  | { is: 'valid'; url: string }
  | { is: 'busy'; pollAt: Millis | undefined }
  | { is: 'invalid'; problem: string };

export interface RenewalAdvice {
  /** The window in which the authority suggests a renewal (RFC 9773). */
  start: Millis;
  end: Millis;
  recheckAt: Millis | undefined;
}

/** Every method throws AuthorityFailure. */
export interface AcmeAuthority {
  /** Registers the key, or updates its account. Returns the account's URL. */
  register(account: AcmeAccount): Promise<string>;
  /** Returns the URL of a new order. `replaces` is the id of the certificate that it renews (RFC 9773), or "". */
  placeOrder(account: AcmeAccount, order: { host: string; profile: string; replaces: string }): Promise<string>;
  readOrder(account: AcmeAccount, url: string, type: ChallengeType): Promise<AcmeOrderState>;
  /**
   * Asks the authority to validate a challenge. Like `finalize`, returns the time before which the order must not be
   * polled.
   */
  validate(account: AcmeAccount, url: string): Promise<Millis | undefined>;
  finalize(account: AcmeAccount, url: string, csr: Uint8Array): Promise<Millis | undefined>;
  /** Returns the chain as PEM. */
  download(account: AcmeAccount, url: string): Promise<string>;
  /** Returns undefined if this authority gives no advice. */
  fetchRenewalAdvice(renewalId: string): Promise<RenewalAdvice | undefined>;
}

export type AcmeConnector = (settings: AcmeSettings, signal: AbortSignal) => Promise<AcmeAuthority>;

/**
 * - `unavailable`, `no_account`: no host name can get a certificate now.
 * - `postponed`: a rate limit, or a fault of the authority. The same request may succeed later.
 * - `refused`: the same request would fail again.
 */
export type AuthorityFailureKind = 'unavailable' | 'no_account' | 'postponed' | 'refused';

export class AuthorityFailure extends Error {
  readonly kind: AuthorityFailureKind;
  /** From the header Retry-After. */
  readonly retryAt: Millis | undefined;

  constructor(kind: AuthorityFailureKind, message: string, retryAt?: Millis) {
    super(message);
    this.kind = kind;
    this.retryAt = retryAt;
  }
}
