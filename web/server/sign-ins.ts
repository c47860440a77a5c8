/** Who may use the page. A link's token works once, and is exchanged for a token that the browser keeps. */
import { createHash } from 'node:crypto';
import type { Cancel } from '../../lib/clock.js';
import type { Random } from '../../lib/random.js';
import type { User } from './context.js';

export interface SignIn extends User {
  id: string;
}

export interface SignIns {
  /** Returns the token for the browser. Throws SIGN_IN_REFUSED. */
  redeem(linkToken: string): Promise<string>;
  /** Throws SIGN_IN_REFUSED. */
  find(token: string): Promise<SignIn>;
  end(id: string): Promise<void>;
  /** Calls `listener` once when the sign-in is over, for whatever reason. */
  onEnd(id: string, listener: () => void): Cancel;
}

export const newToken = (random: Random): string => Buffer.from(random.bytes(32)).toString('base64url');

/** Tokens are looked up by their hashes, so neither a stored value nor the time of a comparison reveals one. */
export const hashOf = (token: string): string => createHash('sha256').update(token).digest('hex');
