/**
 * Sign-ins to the web UI that are valid on every manager, since they are grants in the store. Redeeming a one-time link
 * turns the link's grant into a sign-in with a new token.
 */
import { nanosToMillis, rfc3339, type Cancel } from '../../../lib/clock.js';
import type { Random } from '../../../lib/random.js';
import { hashOf } from '../../../model/access/grants.js';
import { linkRefused, newToken, signInRefused, type SignIns } from '../../../model/access/sign-ins.js';
import type { Holder } from '../../../proto/rpc/caller.js';
import type { Grant } from '../../../proto/types.js';
import { StoredGrants, type GrantOptions } from './stored-grants.js';

interface Options extends GrantOptions {
  random: Random;
}

export class StoredSignIns implements SignIns {
  readonly #options: Options;
  readonly #grants: StoredGrants;

  constructor(options: Options) {
    this.#options = options;
    this.#grants = new StoredGrants(options);
  }

  /**
   * Returns the token of the new sign-in. If two managers redeem a link at once, the store rejects the second write,
   * whose retry then finds no link.
   */
  async redeem(linkToken: string): Promise<string> {
    const { store, clock, random } = this.#options;
    await this.#grants.catchUp();
    const token = newToken(random);
    const linkOf = (): Grant => {
      const link = this.#grants.get('link', linkToken);
      if (!link) throw linkRefused();
      return link;
    };
    await store.update(
      () => {
        const link = linkOf();
        const until = rfc3339(clock.now() + nanosToMillis(link.lifetime));
        const object: Grant = { ...link, credential: 'sign_in', hash: hashOf(token), until };
        return [{ action: 'update', kind: 'grant', object }];
      },
      { author: linkOf().name },
    );
    return token;
  }

  async find(token: string): Promise<Holder> {
    const holder = await this.#grants.find('sign_in', token);
    if (!holder) throw signInRefused();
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
