/**
 * Routes each Docker API request to the node that answers it, in four steps: find the node, authorize, audit, forward.
 * The first three are in routing/. A "holder" is a user with a grant; a limited holder has a role below `admin`.
 *
 * Owns: the tunnels to other nodes, and the node of each exec instance that was created through this host. Never:
 * forwards a request before it is authorized and audited.
 */
import type { ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { parseForEngine, readBytes } from '../engine/http/body.js';
import type { Target } from '../engine/http/target.js';
import { pass, translated, type Redaction } from '../engine/proxy/translated.js';
import { versionText } from '../engine/versions.js';
import type { Log } from '../lib/log.js';
import { limitedHolder } from '../model/access/roles.js';
import type { TaskContainer } from '../model/cluster-api.js';
import type { LocalStatusInput } from '../proto/gen/swarm/v1/LocalStatus.js';
import { formatAddr } from '../proto/rpc/address.js';
import type { Node } from '../proto/types.js';
import type { EventFeed } from './events.js';
import type { Backend } from './exchange.js';
import { checkedRow, onlyForAdmin } from './roles.js';
import { Auditor, commandIn } from './routing/audit.js';
import { authorize } from './routing/authorize.js';
import { confine, confinedExec } from './routing/confine.js';
import { namedNode, nodeOf, type Asked, type Destination } from './routing/destination.js';
import { Engines, type EnginesOptions } from './routing/engines.js';
import { ExecNodes } from './routing/exec-nodes.js';
import { DestinationFinder } from './routing/find.js';
import { confinedLoad, isImageLoad, passLoad } from './routing/image-loads.js';
import { LIMITED_ANSWERS } from './routing/limited-answers.js';
import { redactionOf, relayRedactedEvents } from './sealed-values.js';

interface Options extends EnginesOptions {
  events: EventFeed;
  log: Log;
}

/**
 * Handles a request with this host's routes and engine. If `node` is given, the routes use its status and engine, to
 * describe another node.
 */
export type LocalAnswer = (
  target: Target,
  node?: Pick<Backend, 'engine' | 'nodeStatus'>,
  redact?: Redaction,
) => Promise<void>;

/**
 * The only requests that a role below `admin` may upgrade from HTTP to another protocol. Nothing is checked after an
 * upgrade.
 */
const LIMITED_UPGRADES = /^\/(exec\/[^/]+\/start|containers\/[^/]+\/(attach|port\/\d+))$/;

/**
 * `handleRequest` and `handleUpgrade` throw the errors of role checks, CONTAINER_CLOSED, VOLUME_CLOSED,
 * ENGINE_UNREACHABLE, and NOT_FOUND for a node.
 */
export class NodeRouter {
  readonly #cluster: Options['cluster'];
  readonly #engines: Engines;
  readonly #execs: ExecNodes;
  readonly #finder: DestinationFinder;
  readonly #auditor: Auditor;

  constructor(options: Options) {
    this.#cluster = options.cluster;
    this.#engines = new Engines(options);
    this.#execs = new ExecNodes(this.#engines, options.events);
    this.#finder = new DestinationFinder(options.cluster, this.#engines, this.#execs);
    this.#auditor = new Auditor(options.events, options.log);
  }

  async answer(asked: Asked, response: ServerResponse, locally: LocalAnswer): Promise<void> {
    const destination = await this.#authorized(asked);
    const { target, tunnel, subject, onBehalfOf: other } = destination;
    if (subject?.kind === 'container' && subject.call.action === 'exec')
      return this.#createExec(asked, response, destination, subject.container);
    if (isImageLoad(asked)) return this.#loadImages(asked, response, destination);
    const holder = limitedHolder(asked.call.caller);
    const limited = LIMITED_ANSWERS.get(target.path);
    if (holder && limited) {
      const engine = this.#engines.of(tunnel).client;
      return pass({ response }, await limited(asked, { engine }));
    }
    this.#auditor.record(asked, subject);
    const { request, call } = asked;
    const engine = this.#engines.of(tunnel ?? (other && namedNode(other)));
    const isLimited = holder !== undefined || (call.caller.kind === 'local' && call.caller.isReader);
    const isLimitedRead = isLimited && request.method === 'GET';
    const redact = isLimitedRead ? redactionOf(target.path, engine.client, call) : undefined;
    if (!tunnel) return locally(target, other && { engine, nodeStatus: () => statusOf(other) }, redact);
    const url = await this.#urlFor(destination);
    if (isLimitedRead && target.path === '/events') return relayRedactedEvents(engine.client, { url, response, call });
    return redact
      ? translated({ engine, response, url, asked: undefined, call, redact })
      : engine.forward(request, response, url);
  }

  /** Forwards a connection that its client wants to upgrade from HTTP to another protocol. */
  async upgrade(asked: Asked, client: Duplex, head: Buffer): Promise<void> {
    const holder = limitedHolder(asked.call.caller);
    if (holder && !LIMITED_UPGRADES.test(asked.target.path))
      throw onlyForAdmin(holder, `${asked.request.method} ${asked.target.path} with an upgrade`);
    const destination = await this.#authorized(asked);
    this.#auditor.record(asked, destination.subject);
    await this.#engines.of(destination.tunnel).upgrade(asked.request, client, head, await this.#urlFor(destination));
  }

  close(): void {
    this.#engines.close();
  }

  async #authorized({ request, target, call }: Asked): Promise<Destination> {
    const { method = '' } = request;
    const holder = limitedHolder(call.caller);
    const row = holder && checkedRow(holder, method, target);
    const destination = await this.#finder.find(method, target, call);
    const { subject, tunnel } = destination;
    if (holder && row) {
      const engine = this.#engines.of(tunnel).client;
      await confine(destination, { holder, row, cluster: this.#cluster, engine, call });
    }
    if (!subject) return destination;
    // A worker does not know which containers have `exec=off`. It only finds exec instances of its own engine.
    if (subject.kind === 'exec' && !this.#engines.containers) return destination;
    const { containers } = this.#cluster();
    await authorize(subject, { containers, engine: this.#engines.of(tunnel).client, call });
    return destination;
  }

  /**
   * Buffers the request and the response: the audit event needs the command, and later requests need the exec
   * instance's id.
   */
  async #createExec(
    asked: Asked,
    response: ServerResponse,
    destination: Destination,
    container: TaskContainer,
  ): Promise<void> {
    const { request, call } = asked;
    const url = await this.#urlFor(destination);
    const holder = limitedHolder(call.caller);
    const body = holder ? confinedExec(holder, await readBytes(request)) : await readBytes(request);
    this.#auditor.record(asked, destination.subject, commandIn(body));
    const answer = await this.#engines.of(destination.tunnel).client.ask('POST', url, { body, signal: call.signal });
    const { Id: id } = (parseForEngine(answer.bytes) ?? {}) as { Id?: unknown };
    if (typeof id === 'string') this.#execs.remember(id, nodeOf(container));
    pass({ response }, answer);
  }

  async #loadImages(asked: Asked, response: ServerResponse, destination: Destination): Promise<void> {
    const { tunnel } = destination;
    const nodeId = tunnel?.id ?? this.#engines.ownNodeId ?? '';
    const record = (images: string[]): void =>
      this.#auditor.recordLoad(asked, { images, nodeId }, this.#engines.containers);
    const load = { asked, response, engine: this.#engines.of(tunnel), record };
    const holder = limitedHolder(asked.call.caller);
    if (holder) return confinedLoad(load, holder, () => this.#cluster().holders);
    return passLoad(load, { path: await this.#urlFor(destination), isForAgent: tunnel !== undefined });
  }

  /** A remote node gets the API version that the client requested, and negotiates a version with its own engine. */
  async #urlFor({ target: { url, asked }, tunnel }: Destination): Promise<string> {
    if (!tunnel) return this.#engines.own.pathOf(url, asked);
    return asked === undefined ? url : `/v${versionText(asked)}${url}`;
  }
}

/**
 * Reports the node as an active manager, whatever its role is, since the client can use the swarm's API through this
 * connection.
 */
function statusOf({ id, status }: Node): LocalStatusInput {
  const advertise_addr = status?.addr ? formatAddr({ host: status.addr, port: 0 }) : '';
  return { state: 'active', node_id: id, advertise_addr, manager: {} };
}
