/**
 * Provides proxies to the cluster's engines: to this host's engine directly, and to other nodes' engines through
 * tunnels.
 */
import { throughTunnel } from '../../engine/dialing-agent.js';
import { EngineProxy } from '../../engine/proxy/proxy.js';
import type { Clock } from '../../lib/clock.js';
import type { ClusterApi, TaskContainers } from '../../model/cluster-api.js';
import type { HostApi } from '../host.js';
import type { NamedNode } from './destination.js';

export interface EnginesOptions {
  /** Returns the cluster's API. Throws an error with the reason if this host cannot serve it. */
  cluster: () => ClusterApi;
  host: Pick<HostApi, 'status'>;
  /** This host's engine. */
  engine: EngineProxy;
  clock: Clock;
}

/** Connecting is never cancelled. If the client has stopped waiting, the connection serves the next request. */
const NEVER = new AbortController().signal;

export class Engines {
  readonly own: EngineProxy;
  readonly #options: EnginesOptions;
  /**
   * Keyed by node id. A proxy keeps idle connections briefly, since a client needs several requests to run a program.
   */
  readonly #tunnels = new Map<string, EngineProxy>();

  constructor(options: EnginesOptions) {
    this.own = options.engine;
    this.#options = options;
  }

  /** Returns the proxy to a node's engine, or to this host's engine if `node` is undefined. */
  of(node: NamedNode | undefined): EngineProxy {
    if (!node) return this.own;
    const known = this.#tunnels.get(node.id);
    if (known) return known;
    const { cluster, clock } = this.#options;
    const way = throughTunnel(() => cluster().containers.dial(node.id, NEVER));
    const proxy = new EngineProxy(`node ${node.name}`, clock, way);
    this.#tunnels.set(node.id, proxy);
    return proxy;
  }

  /** Undefined or "" if this host is in no swarm. */
  get ownNodeId(): string | undefined {
    return this.#options.host.status().node_id;
  }

  /** The containers of all tasks. Undefined if this host is not a manager, and only knows its own engine. */
  get containers(): TaskContainers | undefined {
    try {
      return this.#options.cluster().containers;
    } catch {
      return undefined;
    }
  }

  close(): void {
    for (const proxy of this.#tunnels.values()) proxy.close();
  }
}
