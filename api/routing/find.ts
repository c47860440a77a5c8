/**
 * Finds the node that handles a Docker API request. A client may name a node with the URL prefix `/node/REF`. Otherwise
 * the container or exec instance in the URL decides. Authorization and auditing happen elsewhere.
 *
 * In the result, `subject` is the object that the request accesses, and `tunnel` is the node to forward the request to
 * (undefined if this host answers). `onBehalfOf` is set if this host answers in the name of that other node.
 */
import { PORT_FORWARD_ACTION } from '../../engine/audited-calls.js';
import type { RequestTarget } from '../../engine/http/target.js';
import type { ClusterCall, ClusterApi, TaskContainer } from '../../model/cluster-api.js';
import type { Node } from '../../proto/types.js';
import { parseContainerCall, REMOVE_VERB, withContainerId, type ContainerCall } from '../container-calls.js';
import { toNamedNode, getContainerNode, type RequestDestination, type NamedNode } from './destination.js';
import type { EnginePool } from './engines.js';
import type { ExecNodeTracker } from './exec-nodes.js';

/** URL paths that the cluster answers, with the same result for every node. */
const CLUSTER_PATHS = /^\/(services|nodes|tasks|secrets|configs|swarm|networks)(\/|$)/;
/**
 * URL paths that describe a host. The host's engine cannot answer them, since it does not know that it is in the swarm.
 */
const HOST_PATHS = /^\/(_ping|version|info)$/;
const EXEC_PATH = /^\/exec\/([^/]+)(?:\/([^/]+))?/;
const VOLUME_ARCHIVE_PATH = /^\/volumes\/([^/]+)\/archive$/;
const PING_PATH = '/_ping';

export class DestinationFinder {
  readonly #cluster: () => ClusterApi;
  readonly #engines: EnginePool;
  readonly #execNodes: ExecNodeTracker;

  constructor(cluster: () => ClusterApi, engines: EnginePool, execNodes: ExecNodeTracker) {
    this.#cluster = cluster;
    this.#engines = engines;
    this.#execNodes = execNodes;
  }

  /** Throws NOT_FOUND if the request names a node that does not exist. */
  async find(method: string, target: RequestTarget, call: ClusterCall): Promise<RequestDestination> {
    const { path, node: ref } = target;
    if (ref === undefined) return this.#findByObject(method, target, undefined, call);
    if (CLUSTER_PATHS.test(path)) return { target };
    const requestedNode = await this.#resolveNode(ref, path, call);
    if (HOST_PATHS.test(path))
      return this.#isLocalNode(requestedNode) ? { target } : { target, onBehalfOf: requestedNode };
    const node = toNamedNode(requestedNode);
    const [, name] = VOLUME_ARCHIVE_PATH.exec(path) ?? [];
    if (name !== undefined) return { target, tunnel: node, subject: { kind: 'volume', name, node } };
    return this.#findByObject(method, target, node, call);
  }

  /**
   * Routes to the node of the exec instance or container that the path names. `node` is the node that the client has
   * named, if any.
   */
  async #findByObject(
    method: string,
    target: RequestTarget,
    node: NamedNode | undefined,
    call: ClusterCall,
  ): Promise<RequestDestination> {
    const [, id, verb] = EXEC_PATH.exec(target.path) ?? [];
    if (id !== undefined) {
      const ownerNode = node ?? (await this.#execNodes.find(id, call));
      const tunnel = ownerNode && !this.#isLocalNode(ownerNode) ? ownerNode : undefined;
      return { target, tunnel, subject: { kind: 'exec', id, isStart: verb === 'start' } };
    }
    const containerCall = parseContainerCall(method, target);
    const container = containerCall && (await this.#findTaskContainer(containerCall, node, call));
    if (!containerCall || !container) return { target, tunnel: node };
    const ownerNode = getContainerNode(container);
    // Port forwarding is done by the node's agent, not by its engine. So it goes through a tunnel to the agent even on
    // this host.
    const tunnel = containerCall.verb === PORT_FORWARD_ACTION || !this.#isLocalNode(ownerNode) ? ownerNode : undefined;
    const subject = { kind: 'container', container, call: containerCall } as const;
    return { target: withContainerId(target, containerCall, container.id), tunnel, subject };
  }

  /**
   * Returns the task container that the request targets (its `task` field is the task's name). `ref` may be the name or
   * id of the container, or name its task or service. Returns undefined if the container belongs to no task, or if this
   * host is no manager, and so does not know the tasks' containers.
   */
  async #findTaskContainer(
    containerCall: ContainerCall,
    node: NamedNode | undefined,
    call: ClusterCall,
  ): Promise<TaskContainer | undefined> {
    const { ref, verb, isAlwaysAllowed } = containerCall;
    const { containers, local } = this.#engines;
    if (!containers) return undefined;
    const matchedContainer = containers.find(ref);
    const candidate =
      matchedContainer && VERBS_NEEDING_CONTAINER_REF.includes(verb) && isTaskOrServiceRef(ref, matchedContainer)
        ? undefined
        : matchedContainer;
    if (node && candidate?.nodeId !== node.id) return undefined;
    if (!candidate && isAlwaysAllowed) return undefined; // this call's permission does not depend on the task
    if (
      candidate &&
      (verb === PORT_FORWARD_ACTION || isContainerIdPrefix(ref, candidate) || (node && !this.#isLocalNode(node)))
    )
      return candidate;
    // A container that this host's engine finds under `ref` takes precedence: a standalone container may have the name
    // of a service, and a single digit may be a unique id prefix.
    const path = `/containers/${encodeURIComponent(ref)}/json`;
    const id = (await local.client.find<{ Id?: string }>(path, { signal: call.signal }))?.Id;
    if (id === undefined) return candidate;
    const task = containers.find(id);
    return task?.id === id ? task : undefined;
  }

  async #resolveNode(ref: string, path: string, call: ClusterCall): Promise<Node> {
    const cluster = this.#cluster();
    const id = ref === 'self' ? (this.#engines.ownNodeId ?? ref) : ref;
    // Pings use the locally known node: docker commands ping several times, and each lookup would wait for a leader.
    const cached = path === PING_PATH ? cluster.containers.findNode(id) : undefined;
    return cached ?? cluster.getNode({ ref: id }, call);
  }

  #isLocalNode({ id }: { id: string }): boolean {
    return id === this.#engines.ownNodeId;
  }
}

/**
 * The container operations that do not accept a task id or a service name in place of the container: inspect (`json`)
 * and remove. `docker inspect` searches for a container first, so if one matched, the user would never see the service
 * or task. And a user who removes a container by the name of its service has made a mistake.
 */
const VERBS_NEEDING_CONTAINER_REF: readonly string[] = ['json', REMOVE_VERB];
/** Whether `ref` is the id of the task or the name of the service, and not a name of the container. */
const isTaskOrServiceRef = (ref: string, { task, taskId }: TaskContainer): boolean =>
  ref === taskId || task.startsWith(`${ref}.`);

/** Requires 12 hex digits, since a service name such as "db" can also be an id prefix. */
const isContainerIdPrefix = (ref: string, { id }: TaskContainer): boolean =>
  /^[0-9a-f]{12,}$/.test(ref) && id.startsWith(ref);
