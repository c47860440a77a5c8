/** The interface through which the leader uses an ACME certificate authority. */
import type { Millis } from '../../../lib/clock.js';
import type { AcmeSettings } from '../../../proto/gen/swarm/v1/AcmeSettings.js';
import type { Issuer } from '../../../proto/types.js';

export type Account = Pick<Issuer, 'key' | 'account_url'>;

export type ChallengeType = 'http-01' | 'dns-01';

/** `url` is where the next request goes. */
export type OrderState =
  | { is: 'challenged'; url: string; token: string }
  | { is: 'ready'; url: string }
  | { is: 'valid'; url: string }
  | { is: 'busy'; pollAt: Millis | undefined }
  | { is: 'invalid'; problem: string };

export interface Advice {
  /** The window in which the authority suggests a renewal (RFC 9773). */
  start: Millis;
  end: Millis;
  askAt: Millis | undefined;
}

/** Every method throws AuthorityFailure. */
export interface Authority {
  /** Registers the key, or updates its account. Returns the account's URL. */
  register(account: Account): Promise<string>;
  /** Returns the URL of a new order. */
  place(account: Account, order: { host: string; profile: string; replaces: string }): Promise<string>;
  read(account: Account, url: string, type: ChallengeType): Promise<OrderState>;
  /** Like `finalize`, returns the time before which the order must not be polled. */
  validate(account: Account, url: string): Promise<Millis | undefined>;
  finalize(account: Account, url: string, csr: Uint8Array): Promise<Millis | undefined>;
  /** Returns the chain as PEM. */
  download(account: Account, url: string): Promise<string>;
  /** Returns undefined if this authority gives no advice. */
  advise(renewalId: string): Promise<Advice | undefined>;
}

export type Connect = (settings: AcmeSettings, signal: AbortSignal) => Promise<Authority>;

/**
 * - `unavailable`, `no_account`: no name can get a certificate now.
 * - `postponed`: a rate limit, or a fault of the authority. The same request may succeed later.
 * - `refused`: the same request would fail again.
 */
export type FailureKind = 'unavailable' | 'no_account' | 'postponed' | 'refused';

export class AuthorityFailure extends Error {
  readonly kind: FailureKind;
  /** From the header Retry-After. */
  readonly retryAt: Millis | undefined;

  constructor(kind: FailureKind, message: string, retryAt?: Millis) {
    super(message);
    this.kind = kind;
    this.retryAt = retryAt;
  }
}
