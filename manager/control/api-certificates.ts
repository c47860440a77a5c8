import type { Clock, Millis } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import type { Random } from '../../lib/random.js';
import { checkHolder } from '../../model/access/grants.js';
import type { IssueApiCertificateRequest } from '../../proto/gen/swarm/v1/IssueApiCertificateRequest.js';
import type { IssueApiCertificateResponse } from '../../proto/gen/swarm/v1/IssueApiCertificateResponse.js';
import { makeCluster } from '../../proto/objects.js';
import type { Cluster } from '../../proto/types.js';
import { checkRequest, createRoot, issueForApi } from '../ca/issue.js';
import type { Store } from '../store/types.js';

const DAYS_MAX = 3650;
const DAY: Millis = 24 * 3_600_000;

interface Options {
  store: Store;
  clock: Clock;
  random: Random;
  log: Log;
}

/** Throws INVALID_FIELD, LIMIT_REACHED, CSR_INVALID. */
export async function issueApiCertificate(
  { store, clock, random, log }: Options,
  request: IssueApiCertificateRequest,
): Promise<IssueApiCertificateResponse> {
  const { name, csr, days, hosts, revoke } = request;
  if (csr.length > 0) await check(request); // a request that is refused revokes nothing
  const now = clock.now();
  const stored = clusterIn(store);
  if (revoke || !stored.api_ca) {
    const root = await createRoot(stored.id, now, random, 'swarm-api-ca');
    await store.update((view) => {
      const cluster = view.cluster();
      if (!cluster || (cluster.api_ca && !revoke)) return []; // another manager was faster
      const api_ca = { certificate: Buffer.from(root.certificatePem), key: Buffer.from(root.keyPem) };
      return [{ action: 'update', kind: 'cluster', object: makeCluster({ ...cluster, api_ca }) }];
    });
    if (revoke) log.warn({}, 'revoked all certificates for the Docker API');
  }
  const { api_ca: ca } = clusterIn(store);
  if (!ca) throw swarmError('NOT_FOUND', { kind: 'cluster', ref: 'default' });
  if (csr.length === 0) return { certificate: Buffer.alloc(0), root: ca.certificate };
  const root = { certificatePem: ca.certificate.toString(), keyPem: ca.key.toString() };
  const certificate = await issueForApi(root, csr, { name, hosts }, { now, lifetime: days * DAY }, random);
  if (hosts.length === 0) log.info({ name }, 'a certificate for the Docker API was issued');
  return { certificate: Buffer.from(certificate), root: ca.certificate };
}

async function check({ name, csr, days, hosts }: IssueApiCertificateRequest): Promise<void> {
  checkHolder(name);
  if (days < 1 || days > DAYS_MAX)
    throw swarmError('INVALID_FIELD', { field: 'days', value: days, expected: `1 to ${DAYS_MAX}` });
  if (hosts.length > limits.api_hosts_max)
    throw swarmError('LIMIT_REACHED', { what: 'the number of names of a server', limit: limits.api_hosts_max });
  await checkRequest(csr);
}

function clusterIn(store: Store): Cluster {
  const cluster = store.view.cluster();
  if (!cluster) throw swarmError('NOT_FOUND', { kind: 'cluster', ref: 'default' });
  return cluster;
}
