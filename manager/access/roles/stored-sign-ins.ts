/**
 * Keeps sign-ins to the web UI in the replicated cluster store, so that they are valid on every manager. Each is stored
 * as a "grant": a record with a token's hash, a user's name and role, and an expiry. A user signs in by opening a
 * one-time link, which has a grant too. Redeeming the link turns that grant into a sign-in with a new token.
 */
import { nanosToMillis, formatRfc3339, type Cancel } from '../../../lib/clock.js';
import type { Random } from '../../../lib/random.js';
import { hashCredential } from '../../../model/access/grants.js';
import {
  linkRefusedError,
  generateToken,
  signInRefusedError,
  type SignInService,
} from '../../../model/access/sign-ins.js';
import type { GrantHolder } from '../../../proto/rpc/caller.js';
import type { Grant } from '../../../proto/types.js';
import { GrantAuthenticator, type GrantAuthenticatorOptions } from './stored-grants.js';

interface Options extends GrantAuthenticatorOptions {
  random: Random;
}

export class ClusterSignInStore implements SignInService {
  readonly #options: Options;
  readonly #grants: GrantAuthenticator;

  constructor(options: Options) {
    this.#options = options;
    this.#grants = new GrantAuthenticator(options);
  }

  /**
   * Returns the token of the new sign-in. If two managers redeem a link at once, the store rejects the second write,
   * whose retry then finds no link.
   */
  async redeem(linkToken: string): Promise<string> {
    const { store, clock, random } = this.#options;
    await this.#grants.catchUp();
    const token = generateToken(random);
    const requireLink = (): Grant => {
      const link = this.#grants.get('link', linkToken);
      if (!link) throw linkRefusedError();
      return link;
    };
    await store.update(
      () => {
        const link = requireLink();
        const until = formatRfc3339(clock.now() + nanosToMillis(link.lifetime));
        const object: Grant = { ...link, credential: 'sign_in', hash: hashCredential(token), until };
        return [{ action: 'update', kind: 'grant', object }];
      },
      { author: requireLink().name },
    );
    return token;
  }

  async find(token: string): Promise<GrantHolder> {
    const holder = await this.#grants.find('sign_in', token);
    if (!holder) throw signInRefusedError();
    return holder;
  }

  async end(id: string): Promise<void> {
    const { store } = this.#options;
    await this.#grants.catchUp();
    await store.update(
      ({ grants }) => {
        const object = grants.get(id);
        return object ? [{ action: 'remove', kind: 'grant', object }] : [];
      },
      { author: store.view.grants.get(id)?.name ?? '' },
    );
  }

  onEnd(id: string, listener: () => void): Cancel {
    return this.#grants.onEnd(id, listener);
  }
}
