/** Docker API handlers that create, start and locate containers. */
import { swarmError } from '../../lib/errors.js';
import { resolveAttachableNetwork } from '../attach.js';
import { readRequestBody } from '../../engine/http/body.js';
import type { ApiExchange, RouteHandler } from '../exchange.js';
import { createOkResponse } from '../../engine/http/response.js';
import { rejectServicePorts } from '../host-ports.js';
import { readNewContainer, type NewContainer } from '../json/new-container.js';
import { parseFilters } from '../../engine/http/query.js';
import { usesDockerSocket, writeSocketLinks, rewriteSocketMounts } from '../socket-mounts.js';
import { sendEngineReply } from '../../engine/proxy/translate.js';

/**
 * Returns the nodes on which the containers of services and tasks run, for commands such as `swarm exec`. `closed` is
 * the reason why the managers refuse access to a container, if they do.
 */
export const locateContainers: RouteHandler = async ({ cluster, query, call }) => {
  const containers = await cluster().containers.list(parseFilters(query).ref?.values ?? [], call);
  return createOkResponse(
    containers.map(({ id, task, taskId, nodeId, node, refusalReason: closed }) => ({
      id,
      task,
      taskId,
      nodeId,
      node,
      closed,
    })),
  );
};

/**
 * Forwards the creation of a container to the engine, with two changes. First, the names of overlay networks (`docker
 * run --network NAME`) are replaced with the engine's own names for them. Second, a mount of Docker's socket is
 * replaced with a symlink to swarmd's socket, so that the container reaches the swarm's API. The symlink is written
 * into the container after its creation.
 */
export const createContainer: RouteHandler = async (exchange) => {
  const { engine, request, response, url, apiVersion, socket, call } = exchange;
  const bytes = await readRequestBody(request);
  const body = readNewContainer(bytes);
  rejectServicePorts(exchange.host, body.HostConfig?.PortBindings ?? {});
  const hasRenamedNetworks = await rewriteNetworkNames(exchange, body);
  const socketLinks =
    body.HostConfig && usesDockerSocket(engine) ? rewriteSocketMounts(body.HostConfig, socket) : undefined;
  const forwardedBody = hasRenamedNetworks || socketLinks ? Buffer.from(JSON.stringify(body)) : bytes;
  if (!socketLinks?.length) {
    await engine.forward(request, response, await engine.buildVersionedPath(url, apiVersion), forwardedBody);
    return undefined;
  }
  const reply = await engine.client.fetch('POST', url, { apiVersion, body: forwardedBody, signal: call.signal });
  return sendEngineReply(
    exchange,
    reply.status === 201 ? await writeSocketLinks(engine.client, reply, socketLinks) : reply,
  );
};

/**
 * An engine only notices a missing network when the container starts. Its error is replaced with the longer message
 * that Docker Swarm gives.
 */
export const startContainer: RouteHandler = async (exchange) => {
  const { engine, request, host, url, apiVersion, call } = exchange;
  const bytes = await readRequestBody(request);
  const reply = await engine.client.fetch('POST', url, { apiVersion, body: bytes, signal: call.signal });
  const [, name] =
    /"message":"(?:[^"]*: )?network ([^"\\ ]+) not found"/.exec(reply.status === 404 ? reply.bytes.toString() : '') ??
    [];
  if (name === undefined || host.status().state !== 'active') return sendEngineReply(exchange, reply);
  throw swarmError('NETWORK_NOT_FOUND', { name });
};

/** Replaces the networks' names in the request with their names in the engine. Returns whether any name has changed. */
async function rewriteNetworkNames(
  exchange: ApiExchange,
  { HostConfig: hostConfig, NetworkingConfig: networking }: NewContainer,
) {
  const endpoints = Object.entries(networking?.EndpointsConfig ?? {});
  const mode = hostConfig?.NetworkMode ?? '';
  const names = new Map<string, string>();
  for (const ref of new Set([mode, ...endpoints.map(([name]) => name)]))
    names.set(ref, await resolveAttachableNetwork(exchange, ref));
  if (hostConfig && mode !== '') hostConfig.NetworkMode = names.get(mode) ?? mode;
  if (networking && endpoints.length > 0)
    networking.EndpointsConfig = Object.fromEntries(
      endpoints.map(([name, endpoint]) => [names.get(name) ?? name, endpoint]),
    );
  return [...names].some(([ref, name]) => ref !== name);
}
