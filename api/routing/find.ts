/**
 * Finds the node that handles a Docker API request, and the object that the request accesses. Authorization and
 * auditing happen elsewhere.
 */
import { PORT } from '../../engine/audited-calls.js';
import type { Target } from '../../engine/http/target.js';
import type { Call, ClusterApi, TaskContainer } from '../../model/cluster-api.js';
import type { Node } from '../../proto/types.js';
import { containerCallOf, REMOVE, withId, type ContainerCall } from '../container-calls.js';
import { namedNode, nodeOf, type Destination, type NamedNode } from './destination.js';
import type { Engines } from './engines.js';
import type { ExecNodes } from './exec-nodes.js';

/** Paths that the cluster answers, with the same result for every node. */
const OF_THE_CLUSTER = /^\/(services|nodes|tasks|secrets|configs|swarm|networks)(\/|$)/;
/**
 * Paths that describe a host. Its engine cannot answer them, since the engine does not know that it is in the swarm.
 */
const OF_THE_HOST = /^\/(_ping|version|info)$/;
const OF_EXEC = /^\/exec\/([^/]+)(?:\/([^/]+))?/;
const VOLUME_ARCHIVE = /^\/volumes\/([^/]+)\/archive$/;
const PING = '/_ping';

export class DestinationFinder {
  readonly #cluster: () => ClusterApi;
  readonly #engines: Engines;
  readonly #execs: ExecNodes;

  constructor(cluster: () => ClusterApi, engines: Engines, execs: ExecNodes) {
    this.#cluster = cluster;
    this.#engines = engines;
    this.#execs = execs;
  }

  /** Throws NOT_FOUND if the request names a node that does not exist. */
  async find(method: string, target: Target, call: Call): Promise<Destination> {
    const { path, node: ref } = target;
    if (ref === undefined) return this.#byObject(method, target, undefined, call);
    if (OF_THE_CLUSTER.test(path)) return { target };
    const named = await this.#node(ref, path, call);
    if (OF_THE_HOST.test(path)) return this.#isOwn(named) ? { target } : { target, onBehalfOf: named };
    const node = namedNode(named);
    const [, name] = VOLUME_ARCHIVE.exec(path) ?? [];
    if (name !== undefined) return { target, tunnel: node, subject: { kind: 'volume', name, node } };
    return this.#byObject(method, target, node, call);
  }

  /**
   * Routes to the node of the exec instance or container that the path names. `node` is the node that the client has
   * named, if any.
   */
  async #byObject(method: string, target: Target, node: NamedNode | undefined, call: Call): Promise<Destination> {
    const [, id, verb] = OF_EXEC.exec(target.path) ?? [];
    if (id !== undefined) {
      const at = node ?? (await this.#execs.find(id, call));
      const tunnel = at && !this.#isOwn(at) ? at : undefined;
      return { target, tunnel, subject: { kind: 'exec', id, isStart: verb === 'start' } };
    }
    const wanted = containerCallOf(method, target);
    const container = wanted && (await this.#container(wanted, node, call));
    if (!wanted || !container) return { target, tunnel: node };
    const at = nodeOf(container);
    // The agent connects to a container's port, not the engine. So port forwarding uses a tunnel even on this host.
    const tunnel = wanted.verb === PORT || !this.#isOwn(at) ? at : undefined;
    const subject = { kind: 'container', container, call: wanted } as const;
    return { target: withId(target, wanted, container.id), tunnel, subject };
  }

  /**
   * Returns the task container that the request targets, by whichever name or id. Returns undefined if the container
   * belongs to no task.
   */
  async #container(wanted: ContainerCall, node: NamedNode | undefined, call: Call): Promise<TaskContainer | undefined> {
    const { ref, verb, isAlwaysAllowed } = wanted;
    const { containers, own } = this.#engines;
    if (!containers) return undefined;
    const found = containers.find(ref);
    const named = found && NOT_BY_SERVICE.includes(verb) && namesTaskOrService(ref, found) ? undefined : found;
    if (node && named?.nodeId !== node.id) return undefined;
    if (!named && isAlwaysAllowed) return undefined; // a lookup would not change the routing
    if (named && (verb === PORT || isIdOf(ref, named) || (node && !this.#isOwn(node)))) return named;
    // A container that this host's engine finds under `ref` takes precedence: a standalone container may have the name
    // of a service, and a single digit may be a unique id prefix.
    const path = `/containers/${encodeURIComponent(ref)}/json`;
    const id = (await own.client.find<{ Id?: string }>(path, { signal: call.signal }))?.Id;
    if (id === undefined) return named;
    const task = containers.find(id);
    return task?.id === id ? task : undefined;
  }

  async #node(ref: string, path: string, call: Call): Promise<Node> {
    const cluster = this.#cluster();
    const id = ref === 'self' ? (this.#engines.ownNodeId ?? ref) : ref;
    // Pings use the locally known node: docker commands ping several times, and each lookup would wait for a leader.
    const known = path === PING ? cluster.containers.node(id) : undefined;
    return known ?? cluster.getNode({ ref: id }, call);
  }

  #isOwn({ id }: { id: string }): boolean {
    return id === this.#engines.ownNodeId;
  }
}

/**
 * Verbs that do not accept a task id or a service name. `docker inspect` searches for a container first, and would
 * never find the service or task that the user means. A user who removes a container by the name of its service has
 * made a mistake.
 */
const NOT_BY_SERVICE: readonly string[] = ['json', REMOVE];
/** Whether `ref` is the id of the task or the name of the service, and not a name of the container. */
const namesTaskOrService = (ref: string, { task, taskId }: TaskContainer): boolean =>
  ref === taskId || task.startsWith(`${ref}.`);

/** Requires 12 hex digits, since a service name such as "db" can also be an id prefix. */
const isIdOf = (ref: string, { id }: TaskContainer): boolean => /^[0-9a-f]{12,}$/.test(ref) && id.startsWith(ref);
