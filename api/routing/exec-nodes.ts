/**
 * Tracks which node each exec instance is on. A client starts an instance by its id alone, often on another connection
 * than the one that created it.
 */
import { must } from '../../lib/assert.js';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Call } from '../../model/cluster-api.js';
import type { EventFeed } from '../events.js';
import { nodeOf, type NamedNode } from './destination.js';
import type { Engines } from './engines.js';

/**
 * The most nodes that are searched for an exec instance. Only nodes on which instances were recently created are
 * searched.
 */
const NODES_ASKED_MAX = 20;

export const execPath = (id: string): string => `/exec/${encodeURIComponent(id)}/json`;

export class ExecNodes {
  readonly #engines: Engines;
  readonly #events: EventFeed;
  /** In insertion order, so the oldest entry is evicted first. */
  readonly #nodes = new Map<string, NamedNode>();

  constructor(engines: Engines, events: EventFeed) {
    this.#engines = engines;
    this.#events = events;
  }

  remember(id: string, node: NamedNode): void {
    this.#nodes.set(id, node);
    if (this.#nodes.size > limits.programs_known_max)
      this.#nodes.delete(must(this.#nodes.keys().next().value, 'the oldest'));
  }

  /** Returns undefined if no other node is known to have the instance. */
  async find(id: string, call: Call): Promise<NamedNode | undefined> {
    return this.#nodes.get(id) ?? this.#search(id, call);
  }

  /**
   * Finds an instance that was created through another manager, since one host name may lead a client to several
   * managers. The audit events of all managers name the containers with recent execs, and the nodes of those containers
   * are queried.
   */
  async #search(id: string, { signal }: Call): Promise<NamedNode | undefined> {
    const engines = this.#engines;
    const containers = this.#events.auditedContainers('exec').flatMap((each) => engines.containers?.find(each) ?? []);
    const others = containers.filter(({ nodeId }) => nodeId !== engines.ownNodeId);
    const nodes = new Map(others.map((container) => [container.nodeId, nodeOf(container)]));
    if (nodes.size === 0 || (await engines.own.client.find(execPath(id), { signal }))) return undefined;
    const asked = [...nodes.values()].slice(0, NODES_ASKED_MAX).map(async (node) => {
      if (await engines.of(node).client.find(execPath(id), { signal })) return node;
      throw swarmError('CONTAINER_NOT_FOUND', { id });
    });
    try {
      const found = await Promise.any(asked);
      this.remember(id, found);
      return found;
    } catch {
      return undefined; // not found: this host's engine reports that to the client
    }
  }
}
