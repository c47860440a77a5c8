/** `/swarm`: creates, joins and leaves a swarm, and manages its settings and keys. */
import { hasCode, swarmError } from '../../lib/errors.js';
import { fromApiJson } from '../../proto/api-json-read.js';
import type { ClusterSpecInput } from '../../proto/gen/swarm/v1/ClusterSpec.js';
import type { InitRequest } from '../../proto/gen/swarm/v1/InitRequest.js';
import type { JoinRequest } from '../../proto/gen/swarm/v1/JoinRequest.js';
import type { NewRoot } from '../../proto/gen/swarm/v1/NewRoot.js';
import type { UpdateClusterRequest } from '../../proto/gen/swarm/v1/UpdateClusterRequest.js';
import { codec } from '../../proto/messages.js';
import { makeCluster } from '../../proto/objects.js';
import { certificatesIn } from '../../proto/rpc/roots.js';
import type { Cluster } from '../../proto/types.js';
import { readBody, type Exchange, type Route } from '../exchange.js';
import { ok } from '../../engine/http/answer.js';
import { ANY_OBJECT, readShaped } from '../../model/json/shape.js';
import { readSigningCa, readSwarmSpec, swarmJson } from '../../model/json/swarm.js';
import { flag, versionOf } from '../../engine/http/query.js';

const initRequest = codec<Partial<InitRequest>, InitRequest>('InitRequest');
const updateRequest = codec<Partial<UpdateClusterRequest>, UpdateClusterRequest>('UpdateClusterRequest');
const joinRequest = codec<Partial<JoinRequest>, JoinRequest>('JoinRequest');

/** Whether this host is in a swarm, even if it cannot work there now. */
const isMember = ({ host }: Exchange): boolean => (host.status().state ?? 'inactive') !== 'inactive';

export const inspectSwarm: Route = async ({ cluster, call }) => ok(swarmJson(await cluster().getCluster({}, call)));

export const initSwarm: Route = async (exchange) => {
  const body = readShaped<Record<string, unknown>>(ANY_OBJECT, await readBody(exchange));
  const { DefaultAddrPool: pool, SubnetSize: size, Spec: spec, AutoLockManagers: locks, ...rest } = body;
  const asked = fromApiJson<Partial<InitRequest>>('InitRequest', {
    ...rest,
    DefaultAddrPool: pool,
    DefaultAddrPoolMaskLength: size,
  });
  const settings = readSwarmSpec(spec);
  if (locks === true) settings.encryption_config = { auto_lock_managers: true };
  // Docker's clients set ForceNewCluster even if the host is in no swarm.
  const force_new_cluster = asked.force_new_cluster === true && isMember(exchange);
  const request = initRequest.canonical({ ...asked, force_new_cluster, spec: makeCluster({ spec: settings }).spec });
  const { node_id } = await exchange.host.init(request);
  if (force_new_cluster) await changeSettings(exchange, settings);
  return ok(node_id);
};

/** Applies the settings that a client sends with ForceNewCluster. All other settings keep their values. */
async function changeSettings({ cluster, call }: Exchange, asked: ClusterSpecInput): Promise<void> {
  const named = namedIn(asked);
  if (Object.keys(named).length === 0) return;
  const { version, spec: stored } = await cluster().getCluster({}, call);
  const { spec } = makeCluster({ spec: { ...stored, ...named } });
  await cluster().updateCluster(updateRequest.canonical({ version: version.index, spec }), call);
}

/** Clients send all fields, most of them empty. */
function namedIn(asked: ClusterSpecInput): ClusterSpecInput {
  const { heartbeat_period, node_cert_expiry, task_history_retention_limit, labels, external_cas } = asked;
  return {
    ...(heartbeat_period && { heartbeat_period }),
    ...(node_cert_expiry && { node_cert_expiry }),
    ...(task_history_retention_limit !== undefined && { task_history_retention_limit }),
    ...(labels && Object.keys(labels).length > 0 && { labels }),
    ...(external_cas && external_cas.length > 0 && { external_cas }),
    ...(asked.encryption_config?.auto_lock_managers && { encryption_config: asked.encryption_config }),
  };
}

export const joinSwarm: Route = async (exchange) => {
  // Only the `swarm` command may join again, which gives a member the addresses of more managers.
  if (isMember(exchange)) throw swarmError('ALREADY_IN_SWARM', {});
  const body = readShaped<Record<string, unknown>>(ANY_OBJECT, await readBody(exchange));
  const addrs = body.RemoteAddrs;
  const joinBy = async ([addr, ...others]: readonly unknown[]): Promise<void> => {
    const asked = { ...body, RemoteAddr: addr, Token: body.JoinToken };
    try {
      await exchange.host.join(joinRequest.canonical(fromApiJson<Partial<JoinRequest>>('JoinRequest', asked)));
    } catch (error) {
      if (others.length === 0 || !hasCode(error, 'UNREACHABLE')) throw error;
      await joinBy(others); // clients name several managers, since one may be down
    }
  };
  await joinBy(Array.isArray(addrs) ? addrs : [addrs]);
  return ok();
};

export const leaveSwarm: Route = async ({ host, query }) => {
  await host.leave({ force: flag(query, 'force') });
  return ok();
};

export const updateSwarm: Route = async (exchange) => {
  const { query, call } = exchange;
  const version = versionOf(query);
  const cluster = exchange.cluster();
  const { spec: stored, root_ca: ca } = await cluster.getCluster({}, call);
  const body = await readBody(exchange);
  const asked = readSwarmSpec(body, ca.certificate);
  // Settings that a client leaves out stay as they are. Zero would be refused, or turn something off.
  const spec = makeCluster({ spec: { ...stored, ...withoutZeros(asked) } }).spec;
  await cluster.updateCluster(
    {
      version,
      spec,
      address_pools: null,
      rotate_worker_token: flag(query, 'rotateWorkerToken'),
      rotate_manager_token: flag(query, 'rotateManagerToken'),
      rotate_unlock_key: flag(query, 'rotateManagerUnlockKey'),
      rotate_root: newRoot(body, ca, (spec.force_rotate ?? 0) > stored.force_rotate),
    },
    call,
  );
  return ok();
};

/**
 * Returns the root CA for a new rotation, or null if none is requested. `docker swarm ca --rotate` raises a counter, or
 * sends its own root. Tools send their root with every update, so the current root, or the target of a running
 * rotation, starts no rotation.
 */
function newRoot(body: unknown, ca: Cluster['root_ca'], isCountedOn: boolean): NewRoot | null {
  const { certificate, key } = readSigningCa(body);
  const last = (ca.rotation ?? ca).certificate.toString();
  const isOther = certificate === '' ? key !== '' : plain(certificate) !== plain(last);
  return isCountedOn || isOther ? { certificate: Buffer.from(certificate), key: Buffer.from(key) } : null;
}
const plain = (pem: string): string => certificatesIn(pem).join('').replace(/\s/g, '');

function withoutZeros(spec: ClusterSpecInput): ClusterSpecInput {
  const { heartbeat_period: heartbeat, node_cert_expiry: expiry, ...rest } = spec;
  return { ...rest, ...(heartbeat && { heartbeat_period: heartbeat }), ...(expiry && { node_cert_expiry: expiry }) };
}

export const unlockKey: Route = async ({ cluster, call }) => {
  const { unlock_key: UnlockKey } = await cluster().getUnlockKey({}, call);
  return ok({ UnlockKey });
};

export const unlockSwarm: Route = async (exchange) => {
  const { UnlockKey: unlock_key = '' } = ((await readBody(exchange)) ?? {}) as { UnlockKey?: string };
  if (typeof unlock_key !== 'string')
    throw swarmError('MISSING_FIELD', { field: 'UnlockKey', expected: 'SWMKEY-1-...' });
  await exchange.host.unlock({ unlock_key });
  return ok();
};

/** Returns the cluster object, which all responses about the swarm need. */
export const clusterOf = ({ reads, call }: Exchange) => reads().getCluster({}, call);
