/**
 * The root CA for clients that use the API over the network. It is separate from the root CA of the nodes, and is
 * created on first use.
 */
import type { Clock, Millis } from '../../../lib/clock.js';
import type { Random } from '../../../lib/random.js';
import type { ApiCa } from '../../../proto/gen/swarm/v1/ApiCa.js';
import { makeCluster } from '../../../proto/objects.js';
import { requireCluster } from '../../rules/objects/resolve.js';
import type { Store, StoreView } from '../../store/types.js';
import { createRoot, issueApiTlsCertificate } from './issue.js';

const ROOT_NAME = 'swarm-api-ca';

interface Options {
  store: Store;
  clock: Clock;
  random: Random;
}

/**
 * Returns the API's root CA, and creates it if there is none. If `shouldReplace` is true, a new root replaces the
 * stored one, which revokes all certificates.
 */
export async function ensureApiRoot({ store, clock, random }: Options, shouldReplace = false): Promise<ApiCa> {
  const stored = requireCluster(store.view);
  if (stored.api_ca && !shouldReplace) return stored.api_ca;
  const root = await createRoot(stored.id, clock.now(), random, ROOT_NAME);
  const api_ca = { certificate: Buffer.from(root.certificatePem), key: Buffer.from(root.keyPem) };
  await store.update((view) => {
    const cluster = requireCluster(view);
    if (cluster.api_ca && !shouldReplace) return []; // another manager created it first
    return [{ action: 'update', kind: 'cluster', object: makeCluster({ ...cluster, api_ca }) }];
  });
  return requireCluster(store.view).api_ca ?? api_ca;
}

/**
 * Issues a client certificate for a user with a role. Managers accept it because they store its hash and role (its
 * "grant"), not because of its signature.
 *
 * It is signed by a throwaway key, so that nothing which trusts the API's root CA, such as a downgraded manager, gives
 * it access without its grant. The throwaway issuer still has the root CA's name, because Docker's clients only present a
 * certificate whose issuer the server has named in the TLS handshake.
 */
export async function issueGrantCertificate(
  view: StoreView,
  csr: Uint8Array,
  name: string,
  validity: { now: Millis; lifetime: Millis },
  random: Random,
): Promise<string> {
  const issuer = await createRoot(requireCluster(view).id, validity.now, random, ROOT_NAME);
  return issueApiTlsCertificate(issuer, csr, { name, hosts: [] }, validity, random);
}
