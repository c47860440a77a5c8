/**
 * Sign-ins to the web UI. The token in a sign-in link works once, and is exchanged for a token that the browser keeps.
 */
import type { Cancel } from '../../lib/clock.js';
import { swarmError, type SwarmError } from '../../lib/errors.js';
import type { Random } from '../../lib/random.js';
import type { GrantHolder } from '../../proto/rpc/caller.js';

export interface SignInService {
  /** Exchanges a link's token for the browser's token. Throws SIGN_IN_REFUSED. */
  redeem(linkToken: string): Promise<string>;
  /**
   * Returns the user who is signed in with this token: the holder of a grant, which is a name with a role and an
   * expiry. Throws SIGN_IN_REFUSED.
   */
  find(token: string): Promise<GrantHolder>;
  /** Signs the user out. */
  end(id: string): Promise<void>;
  /** Calls `listener` once when the sign-in ends for any reason, or immediately if it has already ended. */
  onEnd(id: string, listener: () => void): Cancel;
}

export const generateToken = (random: Random): string => Buffer.from(random.bytes(32)).toString('base64url');

export const linkRefusedError = (): SwarmError =>
  swarmError('SIGN_IN_REFUSED', { why: 'this link has been used, or is too old' });
export const signInRefusedError = (): SwarmError => swarmError('SIGN_IN_REFUSED', { why: 'this sign-in has ended' });
