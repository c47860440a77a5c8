/**
 * Docker API handlers for `/_ping`, `/version` and `/info`, from which every client first learns which daemon answers,
 * in which version, and whether there is a swarm. This daemon (swarmd) sits in front of the container engine, and adds
 * the swarm's state to the engine's answers. Also handles disk usage, and the clearing of task logs.
 */
import { sleep, type Clock, type Millis } from '../../lib/clock.js';
import { getErrorMessage } from '../../lib/errors.js';
import { collectItems } from '../../lib/listing.js';
import { parseAddr } from '../../proto/rpc/address.js';
import type { LocalStatusInput } from '../../proto/gen/swarm/v1/LocalStatus.js';
import type { ClusterCall } from '../../model/cluster-api.js';
import type { EngineProxy } from '../../engine/proxy/proxy.js';
import { rewriteCommandsForDocker } from '../../engine/http/docker-commands.js';
import type { ApiExchange, RouteHandler } from '../exchange.js';
import { createOkResponse } from '../../engine/http/response.js';
import { toClusterInfoJson } from '../../model/json/swarm.js';
import type { EngineContainer } from '../../engine/overlays.js';
import { clearLogs } from '../../engine/log-files.js';
import { sendEngineReply, forwardTranslated } from '../../engine/proxy/translate.js';
import { NEWEST_API_VERSION, OLDEST_API_VERSION, formatApiVersion } from '../../engine/versions.js';
import { fetchCluster } from './swarm.js';

/** The docker command times out a ping after two seconds. Its other requests have no timeout. */
const PING_TIMEOUT: Millis = 1_000;

export const ping: RouteHandler = async ({ engine, nodeStatus, request, response, clock, call }) => {
  response.writeHead(200, {
    'Api-Version': formatApiVersion(
      engine.versions.lastNewest ?? (await fetchNewestVersionBriefly(engine, clock, call)),
    ),
    'Docker-Experimental': 'false',
    Ostype: 'linux',
    Swarm: formatSwarmHeader(nodeStatus()),
    'Cache-Control': 'no-cache, no-store, must-revalidate',
    Pragma: 'no-cache',
    'Content-Type': 'text/plain; charset=utf-8',
    'Content-Length': request.method === 'HEAD' ? 0 : 2,
  });
  response.end(request.method === 'HEAD' ? undefined : 'OK');
  void fetchNewestVersion(engine); // for later pings: the engine may have been upgraded
  return undefined;
};

/**
 * Returns the newest API version that the engine supports, or the last known version (`lastNewest`) if the engine does
 * not respond.
 */
const fetchNewestVersion = ({ versions }: EngineProxy): Promise<number> =>
  versions.fetchNewest().catch(() => versions.lastNewest ?? NEWEST_API_VERSION);

/**
 * Like `fetchNewestVersion`, with a timeout. Every docker command begins with a ping, so only the first ping waits for
 * the engine, and only briefly: the swarm's API must also work while the engine is down.
 */
const fetchNewestVersionBriefly = (engine: EngineProxy, clock: Clock, { signal }: ClusterCall): Promise<number> =>
  Promise.race([fetchNewestVersion(engine), sleep(clock, PING_TIMEOUT, signal).then(() => NEWEST_API_VERSION)]);

/** The docker command uses the `Swarm` header to decide which swarm commands it shows. */
function formatSwarmHeader({ state = 'inactive', manager }: LocalStatusInput): string {
  if (state !== 'active') return String(state);
  return manager ? 'active/manager' : 'active/worker';
}

interface VersionResponse {
  ApiVersion?: string;
  Components?: { Details?: { ApiVersion?: string } | null }[];
}

/**
 * Returns the engine's version information, with the range of API versions that swarmd accepts. That range includes
 * older versions, so that old clients work with new engines.
 */
export const getVersion: RouteHandler = async (exchange) => {
  const { engine, apiVersion, version: swarmdVersion, call } = exchange;
  const reply = await engine.client.fetch('GET', '/version', { apiVersion, signal: call.signal });
  if (reply.status !== 200) return sendEngineReply(exchange, reply);
  const body = JSON.parse(reply.bytes.toString()) as VersionResponse;
  const newest = await engine.versions.fetchNewest();
  const supportedVersions = {
    ApiVersion: formatApiVersion(newest),
    MinAPIVersion: formatApiVersion(OLDEST_API_VERSION),
  };
  const components = (body.Components ?? []).map(({ Details, ...rest }) =>
    Details?.ApiVersion ? { ...rest, Details: { ...Details, ...supportedVersions } } : { ...rest, Details },
  );
  return createOkResponse({
    ...body,
    ...supportedVersions,
    Components: [...components, { Name: 'swarmd', Version: swarmdVersion, Details: {} }],
  });
};

export const getInfo: RouteHandler = async (exchange) => {
  const { engine, apiVersion, call } = exchange;
  const reply = await engine.client.fetch('GET', '/info', { apiVersion, signal: call.signal });
  if (reply.status !== 200) return sendEngineReply(exchange, reply);
  return createOkResponse({ ...(JSON.parse(reply.bytes.toString()) as object), Swarm: await buildSwarmInfo(exchange) });
};

interface DiskUsage {
  Containers?: EngineContainer[] | null;
  ContainerUsage?: { Items?: EngineContainer[] | null } | null;
}

/**
 * Forwards the request to the engine. The engine knows an overlay network only as a local network with another name, so
 * the response is rewritten to show the network's name in the cluster.
 */
export const getDiskUsage: RouteHandler = (exchange) =>
  forwardTranslated(exchange, (body) => {
    const { Containers, ContainerUsage } = body as DiskUsage;
    return exchange.overlays.translate([...(Containers ?? []), ...(ContainerUsage?.Items ?? [])]);
  });

async function buildSwarmInfo(exchange: ApiExchange): Promise<object> {
  const { nodeStatus, cluster, call } = exchange;
  const { state, node_id, advertise_addr = '', managers = [], manager, error = '' } = nodeStatus();
  const base = {
    NodeID: node_id ?? '',
    NodeAddr: advertise_addr && parseAddr(advertise_addr).host,
    LocalNodeState: state ?? 'inactive',
    ControlAvailable: Boolean(manager),
    Error: rewriteCommandsForDocker(error),
    RemoteManagers: state === 'active' ? managers.map((Addr) => ({ NodeID: '', Addr })) : null,
  };
  if (!manager) return base;
  try {
    const nodes = await collectItems((await cluster().listNodes({ filters: {} }, call)).nodes);
    const managerNodes = nodes.filter(({ manager_status: status }) => status);
    return {
      ...base,
      RemoteManagers: managerNodes.map(({ id, manager_status: status }) => ({ NodeID: id, Addr: status?.addr ?? '' })),
      Nodes: nodes.length,
      Managers: managerNodes.length,
      Cluster: toClusterInfoJson(await fetchCluster(exchange)),
    };
  } catch (failure) {
    return { ...base, Error: rewriteCommandsForDocker(getErrorMessage(failure)) }; // the engine's part of the answer is still useful
  }
}

/** Clears the container logs of tasks on this host. Needs no manager, since a full disk stops the manager. */
export const clearTaskLogs: RouteHandler = async ({ engine, query }) =>
  createOkResponse(await clearLogs(engine.client, query.getAll('service')));
