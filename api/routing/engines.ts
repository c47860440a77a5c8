/**
 * Provides HTTP proxies to the Docker engines of the cluster's nodes. This host's engine is reached directly. Another
 * node's engine is reached through a tunnel: a connection that the node opens to this manager on request.
 */
import { createTunnelTransport } from '../../engine/dialing-agent.js';
import { EngineProxy } from '../../engine/proxy/proxy.js';
import type { Clock } from '../../lib/clock.js';
import type { ClusterApi, TaskContainerAccess } from '../../model/cluster-api.js';
import type { HostApi } from '../host.js';
import type { NamedNode } from './destination.js';

export interface EnginePoolOptions {
  /** Returns the cluster's API. Throws an error with the reason if this host cannot serve it. */
  cluster: () => ClusterApi;
  host: Pick<HostApi, 'status'>;
  /** This host's engine. */
  engine: EngineProxy;
  clock: Clock;
}

/** Connecting is never cancelled. If the client has stopped waiting, the connection serves the next request. */
const NEVER_ABORTED = new AbortController().signal;

export class EnginePool {
  readonly local: EngineProxy;
  readonly #options: EnginePoolOptions;
  /**
   * Keyed by node id. A proxy keeps idle connections briefly, since a client needs several requests for one `docker
   * exec`.
   */
  readonly #proxiesByNode = new Map<string, EngineProxy>();

  constructor(options: EnginePoolOptions) {
    this.local = options.engine;
    this.#options = options;
  }

  /** Returns the proxy to a node's engine, or to this host's engine if `node` is undefined. */
  getProxy(node: NamedNode | undefined): EngineProxy {
    if (!node) return this.local;
    const cached = this.#proxiesByNode.get(node.id);
    if (cached) return cached;
    const { cluster, clock } = this.#options;
    const transport = createTunnelTransport(() => cluster().containers.dial(node.id, NEVER_ABORTED));
    const proxy = new EngineProxy(`node ${node.name}`, clock, transport);
    this.#proxiesByNode.set(node.id, proxy);
    return proxy;
  }

  /** Undefined or "" if this host is in no swarm. */
  get ownNodeId(): string | undefined {
    return this.#options.host.status().node_id;
  }

  /**
   * Access to the containers of all tasks in the cluster. Undefined if this host is not a manager, and only knows its
   * own engine.
   */
  get containers(): TaskContainerAccess | undefined {
    try {
      return this.#options.cluster().containers;
    } catch {
      return undefined;
    }
  }

  close(): void {
    for (const proxy of this.#proxiesByNode.values()) proxy.close();
  }
}
