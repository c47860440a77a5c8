/**
 * The agent's interface to the node's reverse proxy (HAProxy), which routes HTTP requests to tasks. The managers
 * configure it with records: its settings, the routes, their tasks and the certificates.
 */
import type { RequestTotals } from '../../model/route/calls.js';
import type { LogLine } from '../../proto/gen/swarm/v1/LogLine.js';
import type { LogOrigin } from '../../proto/gen/swarm/v1/LogOrigin.js';
import type { NetworkChanges } from '../../proto/gen/swarm/v1/NetworkChanges.js';
import type { OpenRequests } from '../../proto/gen/swarm/v1/OpenRequests.js';
import type { PortListener } from '../../proto/gen/swarm/v1/PortListener.js';
import type { ProxyStatus } from '../../proto/gen/swarm/v1/ProxyStatus.js';
import type { RequestSample } from '../../proto/gen/swarm/v1/RequestSample.js';

export interface Proxy {
  /**
   * Applies the records in `changes`, which replace all earlier records if `kind` is 'full'. Call it only after the
   * node's network is set up to reach the tasks in those records. Resolves when each removed task gets no new requests,
   * or has been reported to `onOpenRequests`. Never rejects, and never waits for a container or an image.
   */
  update(changes: NetworkChanges, kind: 'full' | 'increment'): Promise<void>;
  /**
   * Tells the proxy which tasks this node cannot reach. Such a task gets new requests only if no other task of its
   * service can take them.
   */
  setAvoidedTasks(taskIds: ReadonlySet<string>): void;
  /** Undefined if the node runs no proxy. */
  readonly status: ProxyStatus | undefined;
  /** Returns the request counts since the last call, as metrics samples. */
  takeSamples(): Promise<RequestSample[]>;
  /**
   * Returns the request counts of these services, in the order of `serviceIds`. They cover the period of the last
   * metrics sample, and the time since then. Does not affect `takeSamples`.
   */
  getRecentTotals(serviceIds: readonly string[]): Promise<RequestTotals[]>;
  /** Whether this listening socket of the host belongs to the proxy. */
  ownsListener(listener: PortListener): boolean;
  /** Stops managing the proxy. Its container keeps serving. */
  stop(): Promise<void>;
  /** Removes the proxy's containers and files. Call it after `stop`. */
  remove(): Promise<void>;
}

export interface ProxyEvents {
  /** Called when `status` has changed. */
  onStatus: () => void;
  /**
   * Called when the set of removed tasks that still have open requests has changed. The agent reports them to the
   * managers.
   */
  onOpenRequests: (requests: OpenRequests) => void;
  /** Called with the request log lines of a service's routes. Their timestamps only increase. */
  onRequests: (
    service: Pick<LogOrigin, 'service_id' | 'service_name' | 'stack'>,
    lines: Pick<LogLine, 'timestamp' | 'data'>[],
  ) => void;
}

export type CreateProxy = (events: ProxyEvents) => Proxy;

/**
 * The main part of the proxy's implementation, whose code is loaded only when it is needed. The `Proxy` that loads it
 * keeps the managers' records up to date; a `LoadedProxy` only reads them.
 */
export interface LoadedProxy extends Omit<Proxy, 'update' | 'setAvoidedTasks' | 'remove'> {
  /** Like `Proxy.update`, but the caller has already changed the records. */
  sync(): Promise<void>;
}
