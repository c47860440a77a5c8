/**
 * The route table: the Docker API requests that swarmd handles itself. All other requests are forwarded to the engine.
 * `payloads` has the handlers for secrets and configs, and `layers` those for copying image layers to the nodes without
 * a registry.
 */
import { CLEAR_LOGS_PATH } from '../../engine/log-files.js';
import type { RouteHandler } from '../exchange.js';
import { createContainer, locateContainers, startContainer } from './containers.js';
import { inspectContainer, listContainers } from '../../engine/proxy/show-containers.js';
import { streamEvents } from './events.js';
import * as layers from './layers.js';
import { streamServiceLogs, streamTaskLogs } from './logs.js';
import * as networks from './networks.js';
import * as nodes from './nodes.js';
import * as payloads from './payloads.js';
import * as services from './services.js';
import * as swarm from './swarm.js';
import * as system from './system.js';
import * as tasks from './tasks.js';
import * as volumes from './volumes.js';

type RouteEntry = readonly [method: string, pattern: string, route: RouteHandler];

const ROUTE_TABLE: readonly RouteEntry[] = [
  ['GET', '/_ping', system.ping],
  ['HEAD', '/_ping', system.ping],
  ['GET', '/version', system.getVersion],
  ['GET', '/info', system.getInfo],
  ['GET', '/events', streamEvents],
  ['GET', '/system/df', system.getDiskUsage],
  ['POST', CLEAR_LOGS_PATH, system.clearTaskLogs],

  ['GET', '/swarm', swarm.inspectSwarm],
  ['POST', '/swarm/init', swarm.initSwarm],
  ['POST', '/swarm/join', swarm.joinSwarm],
  ['POST', '/swarm/leave', swarm.leaveSwarm],
  ['POST', '/swarm/update', swarm.updateSwarm],
  ['GET', '/swarm/unlockkey', swarm.getUnlockKey],
  ['POST', '/swarm/unlock', swarm.unlockSwarm],

  ['POST', '/swarm/layers/missing', layers.listMissingLayers],
  ['PUT', '/swarm/layers/{id}', layers.receiveLayer],
  ['POST', '/swarm/layers/preload', layers.preloadLayers],
  ['POST', '/swarm/layers/load', layers.loadLayers],

  ['GET', '/nodes', nodes.listNodes],
  ['GET', '/nodes/{id}', nodes.inspectNode],
  ['DELETE', '/nodes/{id}', nodes.removeNode],
  ['POST', '/nodes/{id}/update', nodes.updateNode],

  ['GET', '/services', services.listServices],
  ['POST', '/services/create', services.createService],
  ['GET', '/services/{id}', services.inspectService],
  ['DELETE', '/services/{id}', services.removeService],
  ['POST', '/services/{id}/update', services.updateService],
  ['GET', '/services/{id}/logs', streamServiceLogs],

  ['GET', '/tasks', tasks.listTasks],
  ['GET', '/tasks/{id}', tasks.inspectTask],
  ['GET', '/tasks/{id}/logs', streamTaskLogs],

  ['GET', '/secrets', payloads.listSecrets],
  ['POST', '/secrets/create', payloads.createSecret],
  ['GET', '/secrets/{id}', payloads.inspectSecret],
  ['DELETE', '/secrets/{id}', payloads.removeSecret],
  ['POST', '/secrets/{id}/update', payloads.updateSecret],

  ['GET', '/configs', payloads.listConfigs],
  ['POST', '/configs/create', payloads.createConfig],
  ['GET', '/configs/{id}', payloads.inspectConfig],
  ['DELETE', '/configs/{id}', payloads.removeConfig],
  ['POST', '/configs/{id}/update', payloads.updateConfig],

  ['GET', '/networks', networks.listNetworks],
  ['POST', '/networks/create', networks.createNetwork],
  ['POST', '/networks/prune', networks.pruneNetworks],
  ['GET', '/networks/{id}', networks.inspectNetwork],
  ['DELETE', '/networks/{id}', networks.removeNetwork],
  ['POST', '/networks/{id}/connect', networks.connectContainer],
  ['POST', '/networks/{id}/disconnect', networks.disconnectContainer],

  ['POST', '/volumes/create', volumes.createVolume],
  ['PUT', '/volumes/{name}', volumes.updateVolume],

  ['GET', '/containers/json', listContainers],
  ['GET', '/containers/where', locateContainers],
  ['POST', '/containers/create', createContainer],
  ['GET', '/containers/{id}/json', inspectContainer],
  ['POST', '/containers/{id}/start', startContainer],
];

/** The methods and path patterns of all routes. */
export const routes = ROUTE_TABLE.map(([method, path]) => ({ method, path }));

export interface RouteMatch {
  route: RouteHandler;
  params: Record<string, string>;
}

const COMPILED_ROUTES = ROUTE_TABLE.map(([method, pattern, route]) => {
  const source = pattern.replace(/\{(\w+)\}/g, '(?<$1>[^/]+)');
  return { method, route, path: new RegExp(`^${source}$`) };
});

/**
 * Returns the first route that matches, or undefined if the request is for the engine. `path` is decoded, and has no
 * version prefix.
 */
export function findRoute(method: string, path: string): RouteMatch | undefined {
  for (const row of COMPILED_ROUTES) {
    const match = row.method === method ? row.path.exec(path) : null;
    if (!match) continue;
    return { route: row.route, params: { ...match.groups } };
  }
  return undefined;
}
