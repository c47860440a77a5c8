/** The first requests of every client: which daemon answers, in which version, and whether there is a swarm. */
import { sleep, type Clock, type Millis } from '../../lib/clock.js';
import { messageOf } from '../../lib/errors.js';
import { collect } from '../../lib/listing.js';
import { parseAddr } from '../../proto/rpc/address.js';
import type { LocalStatusInput } from '../../proto/gen/swarm/v1/LocalStatus.js';
import type { Call } from '../../model/cluster-api.js';
import type { EngineProxy } from '../../engine/proxy/proxy.js';
import { inDocker } from '../../engine/http/docker-words.js';
import type { Exchange, Route } from '../exchange.js';
import { ok } from '../../engine/http/answer.js';
import { clusterInfoJson } from '../../model/json/swarm.js';
import type { EngineContainer } from '../../engine/overlays.js';
import { clearLogs } from '../../engine/log-files.js';
import { pass, translated } from '../../engine/proxy/translated.js';
import { NEWEST, OLDEST, versionText } from '../../engine/versions.js';
import { clusterOf } from './swarm.js';

/** The docker command times out a ping after two seconds. Its other requests have no timeout. */
const PING_WITHIN: Millis = 1_000;

export const ping: Route = async ({ engine, nodeStatus, request, response, clock, call }) => {
  response.writeHead(200, {
    'Api-Version': versionText(engine.versions.lastNewest ?? (await firstNewest(engine, clock, call))),
    'Docker-Experimental': 'false',
    Ostype: 'linux',
    Swarm: swarmHeader(nodeStatus()),
    'Cache-Control': 'no-cache, no-store, must-revalidate',
    Pragma: 'no-cache',
    'Content-Type': 'text/plain; charset=utf-8',
    'Content-Length': request.method === 'HEAD' ? 0 : 2,
  });
  response.end(request.method === 'HEAD' ? undefined : 'OK');
  void newestOf(engine); // for later pings: the engine may have been upgraded
  return undefined;
};

/**
 * Returns the newest API version that the engine supports, or the last known version if the engine does not respond.
 */
const newestOf = ({ versions }: EngineProxy): Promise<number> =>
  versions.newest().catch(() => versions.lastNewest ?? NEWEST);

/**
 * Like `fetchNewestVersion`, with a timeout. Every docker command begins with a ping, so only the first ping waits for
 * the engine, and only briefly: the swarm's API must also work while the engine is down.
 */
const firstNewest = (engine: EngineProxy, clock: Clock, { signal }: Call): Promise<number> =>
  Promise.race([newestOf(engine), sleep(clock, PING_WITHIN, signal).then(() => NEWEST)]);

/** The docker command uses the `Swarm` header to decide which swarm commands it shows. */
function swarmHeader({ state = 'inactive', manager }: LocalStatusInput): string {
  if (state !== 'active') return String(state);
  return manager ? 'active/manager' : 'active/worker';
}

interface Version {
  ApiVersion?: string;
  Components?: { Details?: { ApiVersion?: string } | null }[];
}

/**
 * Returns the engine's version information, with the range of API versions that we accept. That range includes older
 * versions, so that old clients work with new engines.
 */
export const version: Route = async (exchange) => {
  const { engine, asked, version: own, call } = exchange;
  const answer = await engine.client.ask('GET', '/version', { asked, signal: call.signal });
  if (answer.status !== 200) return pass(exchange, answer);
  const body = JSON.parse(answer.bytes.toString()) as Version;
  const newest = await engine.versions.newest();
  const spoken = { ApiVersion: versionText(newest), MinAPIVersion: versionText(OLDEST) };
  const components = (body.Components ?? []).map(({ Details, ...rest }) =>
    Details?.ApiVersion ? { ...rest, Details: { ...Details, ...spoken } } : { ...rest, Details },
  );
  return ok({ ...body, ...spoken, Components: [...components, { Name: 'swarmd', Version: own, Details: {} }] });
};

export const info: Route = async (exchange) => {
  const { engine, asked, call } = exchange;
  const answer = await engine.client.ask('GET', '/info', { asked, signal: call.signal });
  if (answer.status !== 200) return pass(exchange, answer);
  return ok({ ...(JSON.parse(answer.bytes.toString()) as object), Swarm: await swarmInfo(exchange) });
};

interface DiskUsage {
  Containers?: EngineContainer[] | null;
  ContainerUsage?: { Items?: EngineContainer[] | null } | null;
}

export const diskUsage: Route = (exchange) =>
  translated(exchange, (body) => {
    const { Containers, ContainerUsage } = body as DiskUsage;
    return exchange.overlays.translate([...(Containers ?? []), ...(ContainerUsage?.Items ?? [])]);
  });

async function swarmInfo(exchange: Exchange): Promise<object> {
  const { nodeStatus, cluster, call } = exchange;
  const { state, node_id, advertise_addr = '', managers = [], manager, error = '' } = nodeStatus();
  const base = {
    NodeID: node_id ?? '',
    NodeAddr: advertise_addr && parseAddr(advertise_addr).host,
    LocalNodeState: state ?? 'inactive',
    ControlAvailable: Boolean(manager),
    Error: inDocker(error),
    RemoteManagers: state === 'active' ? managers.map((Addr) => ({ NodeID: '', Addr })) : null,
  };
  if (!manager) return base;
  try {
    const nodes = await collect((await cluster().listNodes({ filters: {} }, call)).nodes);
    const leading = nodes.filter(({ manager_status: status }) => status);
    return {
      ...base,
      RemoteManagers: leading.map(({ id, manager_status: status }) => ({ NodeID: id, Addr: status?.addr ?? '' })),
      Nodes: nodes.length,
      Managers: leading.length,
      Cluster: clusterInfoJson(await clusterOf(exchange)),
    };
  } catch (failure) {
    return { ...base, Error: inDocker(messageOf(failure)) }; // the engine's part of the answer is still useful
  }
}

/** Works without a manager, since a full disk stops the manager. */
export const clearTaskLogs: Route = async ({ engine, query }) =>
  ok(await clearLogs(engine.client, query.getAll('service')));
