/** `/swarm`: creates, joins and leaves a swarm, and manages its settings and keys. */
import { hasCode, swarmError } from '../../lib/errors.js';
import { fromApiJson } from '../../proto/api-json-read.js';
import type { ClusterSpecInput } from '../../proto/gen/swarm/v1/ClusterSpec.js';
import type { InitRequest } from '../../proto/gen/swarm/v1/InitRequest.js';
import type { JoinRequest } from '../../proto/gen/swarm/v1/JoinRequest.js';
import type { NewRoot } from '../../proto/gen/swarm/v1/NewRoot.js';
import type { UpdateClusterRequest } from '../../proto/gen/swarm/v1/UpdateClusterRequest.js';
import { getCodec } from '../../proto/messages.js';
import { makeCluster } from '../../proto/objects.js';
import { splitCertificates } from '../../proto/rpc/roots.js';
import type { Cluster } from '../../proto/types.js';
import { readBody, type ApiExchange, type RouteHandler } from '../exchange.js';
import { createOkResponse } from '../../engine/http/response.js';
import { ANY_OBJECT, parseWithShape } from '../../model/json/shape.js';
import { parseSigningCa, parseSwarmSpec, toSwarmJson } from '../../model/json/swarm.js';
import { parseFlag, parseObjectVersion } from '../../engine/http/query.js';

const initRequestCodec = getCodec<Partial<InitRequest>, InitRequest>('InitRequest');
const updateRequestCodec = getCodec<Partial<UpdateClusterRequest>, UpdateClusterRequest>('UpdateClusterRequest');
const joinRequestCodec = getCodec<Partial<JoinRequest>, JoinRequest>('JoinRequest');

/** Whether this host is in a swarm, even if it cannot work there now. */
const isMember = ({ host }: ApiExchange): boolean => (host.status().state ?? 'inactive') !== 'inactive';

export const inspectSwarm: RouteHandler = async ({ cluster, call }) =>
  createOkResponse(toSwarmJson(await cluster().getCluster({}, call)));

export const initSwarm: RouteHandler = async (exchange) => {
  const body = parseWithShape<Record<string, unknown>>(ANY_OBJECT, await readBody(exchange));
  const { DefaultAddrPool: pool, SubnetSize: size, Spec: spec, AutoLockManagers: autoLock, ...rest } = body;
  const requested = fromApiJson<Partial<InitRequest>>('InitRequest', {
    ...rest,
    DefaultAddrPool: pool,
    DefaultAddrPoolMaskLength: size,
  });
  const settings = parseSwarmSpec(spec);
  if (autoLock === true) settings.encryption_config = { auto_lock_managers: true };
  // Honour ForceNewCluster only on a member, because Docker's clients set it even if the host is in no swarm.
  const force_new_cluster = requested.force_new_cluster === true && isMember(exchange);
  const request = initRequestCodec.canonical({
    ...requested,
    force_new_cluster,
    spec: makeCluster({ spec: settings }).spec,
  });
  const { node_id } = await exchange.host.init(request);
  if (force_new_cluster) await applySettings(exchange, settings);
  return createOkResponse(node_id);
};

/** Applies the settings that a client sends with ForceNewCluster. All other settings keep their values. */
async function applySettings({ cluster, call }: ApiExchange, requested: ClusterSpecInput): Promise<void> {
  const explicit = pickNonEmptySettings(requested);
  if (Object.keys(explicit).length === 0) return;
  const { version, spec: stored } = await cluster().getCluster({}, call);
  const { spec } = makeCluster({ spec: { ...stored, ...explicit } });
  await cluster().updateCluster(updateRequestCodec.canonical({ version: version.index, spec }), call);
}

/** Returns the settings that the client has really set. Docker's clients send all fields, most of them empty. */
function pickNonEmptySettings(requested: ClusterSpecInput): ClusterSpecInput {
  const { heartbeat_period, node_cert_expiry, task_history_retention_limit, labels, external_cas } = requested;
  return {
    ...(heartbeat_period && { heartbeat_period }),
    ...(node_cert_expiry && { node_cert_expiry }),
    ...(task_history_retention_limit !== undefined && { task_history_retention_limit }),
    ...(labels && Object.keys(labels).length > 0 && { labels }),
    ...(external_cas && external_cas.length > 0 && { external_cas }),
    ...(requested.encryption_config?.auto_lock_managers && { encryption_config: requested.encryption_config }),
  };
}

export const joinSwarm: RouteHandler = async (exchange) => {
  // Docker's clients may not join twice. Only our `swarm` CLI may, to give a node that is already a member the
  // addresses of more managers.
  if (isMember(exchange)) throw swarmError('ALREADY_IN_SWARM', {});
  const body = parseWithShape<Record<string, unknown>>(ANY_OBJECT, await readBody(exchange));
  const addrs = body.RemoteAddrs;
  const joinThrough = async ([addr, ...others]: readonly unknown[]): Promise<void> => {
    const requested = { ...body, RemoteAddr: addr, Token: body.JoinToken };
    try {
      await exchange.host.join(joinRequestCodec.canonical(fromApiJson<Partial<JoinRequest>>('JoinRequest', requested)));
    } catch (error) {
      if (others.length === 0 || !hasCode(error, 'UNREACHABLE')) throw error;
      await joinThrough(others); // clients name several managers, since one may be down
    }
  };
  await joinThrough(Array.isArray(addrs) ? addrs : [addrs]);
  return createOkResponse();
};

export const leaveSwarm: RouteHandler = async ({ host, query }) => {
  await host.leave({ force: parseFlag(query, 'force') });
  return createOkResponse();
};

export const updateSwarm: RouteHandler = async (exchange) => {
  const { query, call } = exchange;
  const version = parseObjectVersion(query);
  const cluster = exchange.cluster();
  const { spec: stored, root_ca: ca } = await cluster.getCluster({}, call);
  const body = await readBody(exchange);
  const requested = parseSwarmSpec(body, ca.certificate);
  // Settings that a client leaves out keep their stored values. A heartbeat period or certificate expiry of zero counts
  // as left out, since zero would be refused or turn something off.
  const spec = makeCluster({ spec: { ...stored, ...withoutZeros(requested) } }).spec;
  await cluster.updateCluster(
    {
      version,
      spec,
      address_pools: null,
      rotate_worker_token: parseFlag(query, 'rotateWorkerToken'),
      rotate_manager_token: parseFlag(query, 'rotateManagerToken'),
      rotate_unlock_key: parseFlag(query, 'rotateManagerUnlockKey'),
      rotate_root: findNewRoot(body, ca, (spec.force_rotate ?? 0) > stored.force_rotate),
    },
    call,
  );
  return createOkResponse();
};

/**
 * Returns the root CA for a new rotation, or null if none is requested. `docker swarm ca --rotate` raises the counter
 * `force_rotate`, or sends its own root certificate. Some tools send their root certificate with every update. So a
 * certificate starts no rotation if it is already the current root, or the target of a running rotation.
 */
function findNewRoot(body: unknown, ca: Cluster['root_ca'], isCounterRaised: boolean): NewRoot | null {
  const { certificate, key } = parseSigningCa(body);
  const latestCertificate = (ca.rotation ?? ca).certificate.toString();
  const isDifferentRoot =
    certificate === '' ? key !== '' : normalizePem(certificate) !== normalizePem(latestCertificate);
  return isCounterRaised || isDifferentRoot ? { certificate: Buffer.from(certificate), key: Buffer.from(key) } : null;
}
const normalizePem = (pem: string): string => splitCertificates(pem).join('').replace(/\s/g, '');

function withoutZeros(spec: ClusterSpecInput): ClusterSpecInput {
  const { heartbeat_period: heartbeat, node_cert_expiry: expiry, ...rest } = spec;
  return { ...rest, ...(heartbeat && { heartbeat_period: heartbeat }), ...(expiry && { node_cert_expiry: expiry }) };
}

export const getUnlockKey: RouteHandler = async ({ cluster, call }) => {
  const { unlock_key: UnlockKey } = await cluster().getUnlockKey({}, call);
  return createOkResponse({ UnlockKey });
};

export const unlockSwarm: RouteHandler = async (exchange) => {
  const { UnlockKey: unlock_key = '' } = ((await readBody(exchange)) ?? {}) as { UnlockKey?: string };
  if (typeof unlock_key !== 'string')
    throw swarmError('MISSING_FIELD', { field: 'UnlockKey', expected: 'SWMKEY-1-...' });
  await exchange.host.unlock({ unlock_key });
  return createOkResponse();
};

/**
 * Returns the cluster object, which all responses about the swarm need. `reads()` is the read-only part of the
 * cluster's API, which some workers serve too.
 */
export const fetchCluster = ({ reads, call }: ApiExchange) => reads().getCluster({}, call);
