/** Serves the users' requests for grants. manager/access/ serves the browsers that hold them. */
import { millisToNanos, nanosToMillis, rfc3339, type Clock } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { newId } from '../../lib/id.js';
import { limits } from '../../lib/limits.js';
import type { Random } from '../../lib/random.js';
import { formatDuration } from '../../lib/units.js';
import { checkHolder, epochIn, validGrants } from '../../model/access/grants.js';
import { hashOf, newToken } from '../../model/access/sign-ins.js';
import { makeGrant } from '../../proto/access-objects.js';
import type { AddGrantRequest } from '../../proto/gen/swarm/v1/AddGrantRequest.js';
import type { Grant } from '../../proto/types.js';
import { resolveGrants } from '../resolve.js';
import type { Store } from '../store/types.js';
import { shownGrant } from './redact.js';

interface Options {
  store: Store;
  clock: Clock;
  random: Random;
}

export class GrantApi {
  readonly #options: Options;

  constructor(options: Options) {
    this.#options = options;
  }

  list(): Grant[] {
    const { store, clock } = this.#options;
    return validGrants(store.view, clock.now()).map(shownGrant);
  }

  async create(request: AddGrantRequest, author = ''): Promise<{ grant: Grant; token: string }> {
    const { store, clock, random } = this.#options;
    const { name, role } = request;
    checkHolder(name);
    const lifetime = request.lifetime || millisToNanos(limits.sign_in_ms);
    if (lifetime < 1e9 || nanosToMillis(lifetime) > limits.sign_in_ms_max) {
      const expected = `1s to ${limits.sign_in_ms_max / 3_600_000}h`;
      throw swarmError('INVALID_FIELD', { field: '--expires', value: formatDuration(lifetime), expected });
    }
    const token = newToken(random);
    const object = makeGrant({
      id: newId(random),
      name,
      role,
      credential: 'link',
      hash: hashOf(token),
      until: rfc3339(clock.now() + limits.page_link_ms),
      lifetime,
      author,
      epoch: epochIn(store.view),
    });
    await store.update(({ grants }) => {
      if (grants.size >= limits.grants_max)
        throw swarmError('LIMIT_REACHED', { what: 'the number of sign-ins and links', limit: limits.grants_max });
      return [{ action: 'create', kind: 'grant', object }];
    });
    return { grant: shownGrant(store.view.grants.get(object.id) ?? object), token };
  }

  async revoke(ref: string): Promise<Grant[]> {
    const revoked = resolveGrants(this.list(), ref);
    // A name may have more grants than one transaction holds.
    for (const { id } of revoked) {
      await this.#options.store.update(({ grants }) => {
        const object = grants.get(id);
        return object ? [{ action: 'remove', kind: 'grant', object }] : [];
      });
    }
    return revoked;
  }
}
