/**
 * Tracks which node each exec instance (a command created by `docker exec`) is on. A client starts an instance by its
 * id alone, often on another connection than the one that created it.
 */
import { must } from '../../lib/assert.js';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { ClusterCall } from '../../model/cluster-api.js';
import type { EventFeed } from '../events.js';
import { getContainerNode, type NamedNode } from './destination.js';
import type { EnginePool } from './engines.js';

/**
 * The most nodes that are searched for an exec instance. Only nodes on which instances were recently created are
 * searched.
 */
const NODES_SEARCHED_MAX = 20;

export const getExecPath = (id: string): string => `/exec/${encodeURIComponent(id)}/json`;

export class ExecNodeTracker {
  readonly #engines: EnginePool;
  readonly #events: EventFeed;
  /** The node of each known exec instance. Above the limit `programs_known_max`, the oldest entry is evicted. */
  readonly #nodesByExecId = new Map<string, NamedNode>();

  constructor(engines: EnginePool, events: EventFeed) {
    this.#engines = engines;
    this.#events = events;
  }

  remember(id: string, node: NamedNode): void {
    this.#nodesByExecId.set(id, node);
    if (this.#nodesByExecId.size > limits.programs_known_max)
      this.#nodesByExecId.delete(must(this.#nodesByExecId.keys().next().value, 'the oldest'));
  }

  /**
   * Returns the node of the exec instance. Undefined means that the instance is on this host or unknown, so the request
   * goes to this host's engine.
   */
  async find(id: string, call: ClusterCall): Promise<NamedNode | undefined> {
    return this.#nodesByExecId.get(id) ?? this.#search(id, call);
  }

  /**
   * Finds an instance that was created through another manager, since one host name may lead a client to several
   * managers. The managers' audit log names the containers in which a command was recently executed. This method asks
   * the nodes of those containers for the instance.
   */
  async #search(id: string, { signal }: ClusterCall): Promise<NamedNode | undefined> {
    const engines = this.#engines;
    const containers = this.#events
      .listAuditedContainers('exec')
      .flatMap((containerId) => engines.containers?.find(containerId) ?? []);
    const remoteContainers = containers.filter(({ nodeId }) => nodeId !== engines.ownNodeId);
    const nodes = new Map(remoteContainers.map((container) => [container.nodeId, getContainerNode(container)]));
    if (nodes.size === 0 || (await engines.local.client.find(getExecPath(id), { signal }))) return undefined;
    const probes = [...nodes.values()].slice(0, NODES_SEARCHED_MAX).map(async (node) => {
      if (await engines.getProxy(node).client.find(getExecPath(id), { signal })) return node;
      throw swarmError('CONTAINER_NOT_FOUND', { id });
    });
    try {
      const execNode = await Promise.any(probes);
      this.remember(id, execNode);
      return execNode;
    } catch {
      return undefined; // not found: this host's engine reports that to the client
    }
  }
}
