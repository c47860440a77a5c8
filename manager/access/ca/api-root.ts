/** The root of the API over the network. It is created when somebody first needs it. */
import type { Clock, Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import type { Random } from '../../../lib/random.js';
import type { ApiCa } from '../../../proto/gen/swarm/v1/ApiCa.js';
import { makeCluster } from '../../../proto/objects.js';
import type { Cluster } from '../../../proto/types.js';
import type { Store, StoreView } from '../../store/types.js';
import { createRoot, issueForApi } from './issue.js';

const ROOT_NAME = 'swarm-api-ca';

interface Options {
  store: Store;
  clock: Clock;
  random: Random;
}

/** `isReplaced`: a new root takes the place of the stored one, which ends all certificates. */
export async function apiRoot({ store, clock, random }: Options, isReplaced = false): Promise<ApiCa> {
  const stored = clusterIn(store.view);
  if (stored.api_ca && !isReplaced) return stored.api_ca;
  const root = await createRoot(stored.id, clock.now(), random, ROOT_NAME);
  const api_ca = { certificate: Buffer.from(root.certificatePem), key: Buffer.from(root.keyPem) };
  await store.update((view) => {
    const cluster = clusterIn(view);
    if (cluster.api_ca && !isReplaced) return []; // another manager was faster
    return [{ action: 'update', kind: 'cluster', object: makeCluster({ ...cluster, api_ca }) }];
  });
  return clusterIn(store.view).api_ca ?? api_ca;
}

/**
 * Returns a client's certificate that only its grant makes valid. Versions before 0.7.0 give root to whatever the root
 * has signed, so the key that signs here is thrown away. The issuer has the root's name anyway: Docker's clients
 * present no certificate of an issuer that the server has not named.
 */
export async function issueUnvouched(
  view: StoreView,
  csr: Uint8Array,
  name: string,
  validity: { now: Millis; lifetime: Millis },
  random: Random,
): Promise<string> {
  const issuer = await createRoot(clusterIn(view).id, validity.now, random, ROOT_NAME);
  return issueForApi(issuer, csr, { name, hosts: [] }, validity, random);
}

function clusterIn(view: StoreView): Cluster {
  const cluster = view.cluster();
  if (!cluster) throw swarmError('NOT_FOUND', { kind: 'cluster', ref: 'default' });
  return cluster;
}
