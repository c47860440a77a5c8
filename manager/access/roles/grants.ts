/**
 * Handles the API requests that list, create and revoke grants. A grant is the stored name, role and expiry of a
 * credential: a client certificate, a sign-in link, or a sign-in to the web UI.
 */
import { X509Certificate } from 'node:crypto';
import { DAY, millisToNanos, nanosToMillis, formatRfc3339, type Clock, type Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { generateId } from '../../../lib/id.js';
import { limits } from '../../../lib/limits.js';
import type { Random } from '../../../lib/random.js';
import { formatDuration } from '../../../lib/units.js';
import {
  validateHolderName,
  validateGrantScope,
  computeGrantEpoch,
  hashCredential,
  listValidGrants,
} from '../../../model/access/grants.js';
import { generateToken } from '../../../model/access/sign-ins.js';
import { makeGrant } from '../../../proto/access-objects.js';
import type { AddGrantRequest } from '../../../proto/gen/swarm/v1/AddGrantRequest.js';
import type { Grant } from '../../../proto/types.js';
import { redactGrant } from '../../rules/objects/redact.js';
import { resolveGrants } from '../../rules/objects/resolve.js';
import type { Store } from '../../store/types.js';
import { ensureApiRoot, issueGrantCertificate } from '../ca/api-root.js';

interface Options {
  store: Store;
  clock: Clock;
  random: Random;
}

/** Without `with_certificates`, only the sign-ins and links of the web UI are selected. */
interface GrantSelection {
  with_certificates?: boolean | undefined;
}

export class GrantApi {
  readonly #options: Options;

  constructor(options: Options) {
    this.#options = options;
  }

  list({ with_certificates }: GrantSelection = {}): Grant[] {
    const { store, clock } = this.#options;
    return listValidGrants(store.view, clock.now())
      .filter(({ credential }) => with_certificates === true || credential !== 'certificate')
      .map(redactGrant);
  }

  /**
   * Creates a one-time link for signing in to the web UI. The grant's `until` is the expiry of the link, and its
   * `lifetime` is how long the resulting sign-in lasts. Its `epoch` identifies the last restore of the cluster from a
   * backup. Another restore changes the epoch, and so invalidates the grant. Otherwise, restoring an old backup could
   * bring back a grant that was revoked.
   */
  async addLink(request: AddGrantRequest, author = ''): Promise<{ grant: Grant; token: string }> {
    const { store, clock, random } = this.#options;
    const validated = validateGrantRequest(request, limits.sign_in_ms, limits.sign_in_ms_max);
    const token = generateToken(random);
    const until = formatRfc3339(clock.now() + limits.page_link_ms);
    const epoch = computeGrantEpoch(store.view, 'link');
    const grant = await this.#add({
      ...validated,
      credential: 'link',
      hash: hashCredential(token),
      until,
      epoch,
      author,
    });
    return { grant, token };
  }

  /**
   * Issues a client certificate. Its grant's `epoch` is the hash of the API's root CA: the grant ends when that root is
   * replaced.
   */
  async addCertificate(
    request: AddGrantRequest | null,
    csr: Uint8Array,
    author = '',
  ): Promise<{ grant: Grant; certificate: Buffer; root: Buffer }> {
    const { store, clock, random } = this.#options;
    if (!request) throw swarmError('MISSING_FIELD', { field: 'grant', expected: 'a name and a role' });
    const validated = validateGrantRequest(request, limits.certificate_ms, limits.certificate_ms_max);
    const validity = { now: clock.now(), lifetime: nanosToMillis(validated.lifetime) };
    const certificate = await issueGrantCertificate(store.view, csr, validated.name, validity, random);
    const { certificate: root } = await ensureApiRoot(this.#options);
    const grant = await this.#add({
      ...validated,
      credential: 'certificate',
      hash: hashCredential(new X509Certificate(certificate).raw),
      until: formatRfc3339(validity.now + validity.lifetime),
      epoch: hashCredential(root),
      author,
    });
    return { grant, certificate: Buffer.from(certificate), root };
  }

  /**
   * Removes the grant with the id `ref`, or all grants of the user with that name. 'holder' and 'sign-in' are the nouns
   * that an error uses for what was not found.
   */
  async revoke(request: GrantSelection & { ref: string }): Promise<Grant[]> {
    const revoked = resolveGrants(this.list(request), request.ref, request.with_certificates ? 'holder' : 'sign-in');
    // One transaction for each grant, since a name may have more grants than fit into one.
    for (const { id } of revoked) {
      await this.#options.store.update(({ grants }) => {
        const object = grants.get(id);
        return object ? [{ action: 'remove', kind: 'grant', object }] : [];
      });
    }
    return revoked;
  }

  /** Stores a new grant. */
  async #add(fields: Partial<Grant> & Pick<Grant, 'role'>): Promise<Grant> {
    const { store, random } = this.#options;
    const object = makeGrant({ ...fields, id: generateId(random) });
    await store.update(({ grants }) => {
      if (grants.size < limits.grants_max) return [{ action: 'create', kind: 'grant', object }];
      const what = 'the number of certificates, sign-ins and links';
      throw swarmError('LIMIT_REACHED', { what, limit: limits.grants_max });
    });
    return redactGrant(store.view.grants.get(object.id) ?? object);
  }
}

/** Returns the request with its lifetime filled in. Throws INVALID_FIELD, USAGE, LIMIT_REACHED. */
function validateGrantRequest(request: AddGrantRequest, defaultLifetime: Millis, maxLifetime: Millis): AddGrantRequest {
  validateHolderName(request.name);
  validateGrantScope(request);
  const lifetime = request.lifetime || millisToNanos(defaultLifetime);
  if (lifetime >= 1e9 && nanosToMillis(lifetime) <= maxLifetime) return { ...request, lifetime };
  const expected = `1s to ${maxLifetime / DAY}d`;
  throw swarmError('INVALID_FIELD', { field: '--expires', value: formatDuration(lifetime), expected });
}
