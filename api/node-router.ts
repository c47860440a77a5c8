/**
 * Routes each Docker API request to the node that answers it, in four steps: find the node, authorize, audit, forward.
 * The first three are in routing/. A request for another node goes through a tunnel, a connection from this manager to
 * that node's engine. `subject` is the container, exec instance or volume that a request accesses. A "holder" is a user
 * who holds a client certificate or a sign-in, with their role. A "restricted" one has a role below `admin`, gets
 * redacted responses, and is confined to the tasks and images that the role allows. `isReader` marks a caller on the
 * read-only socket.
 *
 * Owns: the tunnels to other nodes, and the node of each exec instance that was created through this host. Never:
 * forwards a request before it is authorized and audited.
 */
import type { ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { parseForEngine, readRequestBody } from '../engine/http/body.js';
import type { RequestTarget } from '../engine/http/target.js';
import { forwardRedactedLogs } from '../engine/proxy/redacted-logs.js';
import { sendEngineReply, forwardTranslated, type EngineResponseRedactor } from '../engine/proxy/translate.js';
import { formatApiVersion } from '../engine/versions.js';
import type { Log } from '../lib/log.js';
import { findRestrictedHolder } from '../model/access/roles.js';
import type { TaskContainer } from '../model/cluster-api.js';
import type { LocalStatusInput } from '../proto/gen/swarm/v1/LocalStatus.js';
import { formatAddr } from '../proto/rpc/address.js';
import type { Node } from '../proto/types.js';
import type { EventFeed } from './events.js';
import type { ApiBackend } from './exchange.js';
import type { HostApi } from './host.js';
import { authorizeEndpoint, adminOnlyError } from './roles.js';
import { Auditor, parseExecCommand } from './routing/audit.js';
import { enforceExecPolicy } from './routing/authorize.js';
import { enforceConfinement, sanitizeExecBody } from './routing/confine.js';
import { toNamedNode, getContainerNode, type ApiRequest, type RequestDestination } from './routing/destination.js';
import { EnginePool, type EnginePoolOptions } from './routing/engines.js';
import { ExecNodeTracker } from './routing/exec-nodes.js';
import { DestinationFinder } from './routing/find.js';
import { forwardNonAdminLoad, isImageLoad, forwardAdminLoad } from './routing/image-loads.js';
import { RESTRICTED_HANDLERS } from './routing/restricted-handlers.js';
import { findLocalLogRedaction, findResponseRedactor, relayRedactedEvents } from './sealed-values.js';

interface Options extends EnginePoolOptions {
  host: HostApi;
  events: EventFeed;
  log: Log;
}

/**
 * Handles a request with this host's routes and engine. If `node` is given, the routes use its status and engine, to
 * describe another node.
 */
export type LocalHandler = (
  target: RequestTarget,
  node?: Pick<ApiBackend, 'engine' | 'nodeStatus'>,
  redact?: EngineResponseRedactor,
) => Promise<void>;

/**
 * The only requests that a role below `admin` may upgrade from HTTP to another protocol. Nothing is checked after an
 * upgrade.
 */
const NON_ADMIN_UPGRADE_PATHS = /^\/(exec\/[^/]+\/start|containers\/[^/]+\/(attach|port\/\d+))$/;

/**
 * `handleRequest` and `handleUpgrade` throw the errors of role checks, ENGINE_UNREACHABLE, NOT_FOUND for a node, and
 * CONTAINER_CLOSED or VOLUME_CLOSED if a service forbids access to its containers and volumes (`exec=off`).
 */
export class NodeRouter {
  readonly #cluster: Options['cluster'];
  readonly #host: HostApi;
  readonly #engines: EnginePool;
  readonly #execNodes: ExecNodeTracker;
  readonly #finder: DestinationFinder;
  readonly #auditor: Auditor;

  constructor(options: Options) {
    this.#cluster = options.cluster;
    this.#host = options.host;
    this.#engines = new EnginePool(options);
    this.#execNodes = new ExecNodeTracker(this.#engines, options.events);
    this.#finder = new DestinationFinder(options.cluster, this.#engines, this.#execNodes);
    this.#auditor = new Auditor(options.events, options.log);
  }

  async handleRequest(incoming: ApiRequest, response: ServerResponse, handleLocally: LocalHandler): Promise<void> {
    const destination = await this.#findAndAuthorize(incoming);
    const { target, tunnel, subject, onBehalfOf: describedNode } = destination;
    if (subject?.kind === 'container' && subject.call.action === 'exec')
      return this.#createExec(incoming, response, destination, subject.container);
    if (isImageLoad(incoming)) return this.#loadImages(incoming, response, destination);
    const restrictedUser = findRestrictedHolder(incoming.call.caller);
    const restrictedHandler = RESTRICTED_HANDLERS.get(target.path);
    if (restrictedUser && restrictedHandler) {
      const engine = this.#engines.getProxy(tunnel).client;
      return sendEngineReply({ response }, await restrictedHandler(incoming, { engine }));
    }
    this.#auditor.record(incoming, subject);
    const { request, call } = incoming;
    const engine = this.#engines.getProxy(tunnel ?? (describedNode && toNamedNode(describedNode)));
    const isRestrictedOrReadOnly =
      restrictedUser !== undefined || (call.caller.kind === 'local' && call.caller.isReader);
    const needsRedaction = isRestrictedOrReadOnly && request.method === 'GET';
    const redact = needsRedaction ? findResponseRedactor(target.path, engine.client, call) : undefined;
    // Another node redacts its logs itself.
    const redaction = !tunnel && (await findLocalLogRedaction(incoming, engine.client, this.#host));
    if (redaction) return forwardRedactedLogs(engine.client, redaction, target, response);
    if (!tunnel)
      return handleLocally(
        target,
        describedNode && { engine, nodeStatus: () => toManagerStatus(describedNode) },
        redact,
      );
    const url = await this.#buildUrl(destination);
    if (needsRedaction && target.path === '/events') return relayRedactedEvents(engine.client, { url, response, call });
    return redact
      ? forwardTranslated({ engine, response, url, apiVersion: undefined, call, redact })
      : engine.forward(request, response, url);
  }

  /** Forwards a connection that its client wants to upgrade from HTTP to another protocol. */
  async handleUpgrade(incoming: ApiRequest, client: Duplex, head: Buffer): Promise<void> {
    const restrictedUser = findRestrictedHolder(incoming.call.caller);
    if (restrictedUser && !NON_ADMIN_UPGRADE_PATHS.test(incoming.target.path))
      throw adminOnlyError(restrictedUser, `${incoming.request.method} ${incoming.target.path} with an upgrade`);
    const destination = await this.#findAndAuthorize(incoming);
    this.#auditor.record(incoming, destination.subject);
    await this.#engines
      .getProxy(destination.tunnel)
      .upgrade(incoming.request, client, head, await this.#buildUrl(destination));
  }

  close(): void {
    this.#engines.close();
  }

  async #findAndAuthorize({ request, target, call }: ApiRequest): Promise<RequestDestination> {
    const { method = '' } = request;
    const restrictedUser = findRestrictedHolder(call.caller);
    const endpoint = restrictedUser && authorizeEndpoint(restrictedUser, method, target);
    const destination = await this.#finder.find(method, target, call);
    const { subject, tunnel } = destination;
    if (restrictedUser && endpoint) {
      const engine = this.#engines.getProxy(tunnel).client;
      await enforceConfinement(destination, { holder: restrictedUser, endpoint, cluster: this.#cluster, engine, call });
    }
    if (!subject) return destination;
    // A worker cannot look up the cluster's containers (`containers` is undefined), so it cannot check `exec=off`. It
    // lets the request pass, since it only finds exec instances of its own engine.
    if (subject.kind === 'exec' && !this.#engines.containers) return destination;
    const { containers } = this.#cluster();
    await enforceExecPolicy(subject, { containers, engine: this.#engines.getProxy(tunnel).client, call });
    return destination;
  }

  /**
   * Buffers the request and the response: the audit event needs the command, and later requests need the exec
   * instance's id.
   */
  async #createExec(
    incoming: ApiRequest,
    response: ServerResponse,
    destination: RequestDestination,
    container: TaskContainer,
  ): Promise<void> {
    const { request, call } = incoming;
    const url = await this.#buildUrl(destination);
    const restrictedUser = findRestrictedHolder(call.caller);
    const body = restrictedUser
      ? sanitizeExecBody(restrictedUser, await readRequestBody(request))
      : await readRequestBody(request);
    this.#auditor.record(incoming, destination.subject, parseExecCommand(body));
    const reply = await this.#engines
      .getProxy(destination.tunnel)
      .client.fetch('POST', url, { body, signal: call.signal });
    const { Id: id } = (parseForEngine(reply.bytes) ?? {}) as { Id?: unknown };
    if (typeof id === 'string') this.#execNodes.remember(id, getContainerNode(container));
    sendEngineReply({ response }, reply);
  }

  async #loadImages(incoming: ApiRequest, response: ServerResponse, destination: RequestDestination): Promise<void> {
    const { tunnel } = destination;
    const nodeId = tunnel?.id ?? this.#engines.ownNodeId ?? '';
    const record = (images: string[]): void =>
      this.#auditor.recordLoad(incoming, { images, nodeId }, this.#engines.containers);
    const load = { incoming, response, engine: this.#engines.getProxy(tunnel), record };
    const restrictedUser = findRestrictedHolder(incoming.call.caller);
    if (restrictedUser) return forwardNonAdminLoad(load, restrictedUser, () => this.#cluster().holders);
    return forwardAdminLoad(load, { path: await this.#buildUrl(destination), isForAgent: tunnel !== undefined });
  }

  /** A remote node gets the API version that the client requested, and negotiates a version with its own engine. */
  async #buildUrl({ target: { url, apiVersion }, tunnel }: RequestDestination): Promise<string> {
    if (!tunnel) return this.#engines.local.buildVersionedPath(url, apiVersion);
    return apiVersion === undefined ? url : `/v${formatApiVersion(apiVersion)}${url}`;
  }
}

/**
 * Returns the status with which responses such as `/info` describe another node. It reports the node as an active
 * manager, whatever its role is, since the client can use the swarm's API through this connection.
 */
function toManagerStatus({ id, status }: Node): LocalStatusInput {
  const advertise_addr = status?.addr ? formatAddr({ host: status.addr, port: 0 }) : '';
  return { state: 'active', node_id: id, advertise_addr, manager: {} };
}
