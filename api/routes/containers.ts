/** Creates, starts and locates containers. */
import { swarmError } from '../../lib/errors.js';
import { attachable } from '../attach.js';
import { exactText } from '../../engine/http/exact-json.js';
import { readBytes } from '../../engine/http/body.js';
import type { Exchange, Route } from '../exchange.js';
import { ok } from '../../engine/http/answer.js';
import { refuseServicePorts } from '../host-ports.js';
import { readNewContainer, type NewContainer } from '../json/new-container.js';
import { filters } from '../../engine/http/query.js';
import { isAtDockers, linkSocket, mountApi } from '../socket-mounts.js';
import { pass } from '../../engine/proxy/translated.js';

/** Returns where the containers of services and tasks are, for commands such as `swarm exec`. */
export const locateContainers: Route = async ({ cluster, query, call }) => {
  const containers = await cluster().containers.list(filters(query).ref?.values ?? [], call);
  return ok(
    containers.map(({ id, task, taskId, nodeId, node, closed }) => ({ id, task, taskId, nodeId, node, closed })),
  );
};

/**
 * For `docker run --network NAME`, translates the network's name: the engine has its own name for an overlay once this
 * node has joined it.
 */
export const createContainer: Route = async (exchange) => {
  const { engine, request, response, url, asked, socket, call } = exchange;
  const bytes = await readBytes(request);
  const body = readNewContainer(bytes);
  refuseServicePorts(exchange.host, body.HostConfig?.PortBindings ?? {});
  const changed = await withNetworks(exchange, body);
  const links = body.HostConfig && isAtDockers(engine) ? mountApi(body.HostConfig, socket) : undefined;
  const sent = changed || links ? Buffer.from(exactText(body)) : bytes;
  if (!links?.length) {
    await engine.forward(request, response, await engine.pathOf(url, asked), sent);
    return undefined;
  }
  const answer = await engine.client.ask('POST', url, { asked, body: sent, signal: call.signal });
  return pass(exchange, answer.status === 201 ? await linkSocket(engine.client, answer, links) : answer);
};

/**
 * An engine only notices a missing network when the container starts. Its error is replaced with the longer message
 * that Docker Swarm gives.
 */
export const startContainer: Route = async (exchange) => {
  const { engine, request, host, url, asked, call } = exchange;
  const bytes = await readBytes(request);
  const answer = await engine.client.ask('POST', url, { asked, body: bytes, signal: call.signal });
  const [, name] =
    /"message":"(?:[^"]*: )?network ([^"\\ ]+) not found"/.exec(answer.status === 404 ? answer.bytes.toString() : '') ??
    [];
  if (name === undefined || host.status().state !== 'active') return pass(exchange, answer);
  throw swarmError('NETWORK_NOT_FOUND', { name });
};

/** Replaces the networks' names in the request with their names in the engine. Returns whether any name has changed. */
async function withNetworks(exchange: Exchange, { HostConfig: host, NetworkingConfig: networking }: NewContainer) {
  const endpoints = Object.entries(networking?.EndpointsConfig ?? {});
  const mode = host?.NetworkMode ?? '';
  const names = new Map<string, string>();
  for (const ref of new Set([mode, ...endpoints.map(([name]) => name)]))
    names.set(ref, await attachable(exchange, ref));
  if (host && mode !== '') host.NetworkMode = names.get(mode) ?? mode;
  if (networking && endpoints.length > 0)
    networking.EndpointsConfig = Object.fromEntries(
      endpoints.map(([name, endpoint]) => [names.get(name) ?? name, endpoint]),
    );
  return [...names].some(([ref, name]) => ref !== name);
}
