/** What the agent needs from the node's proxy. */
import type { RequestTotals } from '../../model/route/calls.js';
import type { LogLine } from '../../proto/gen/swarm/v1/LogLine.js';
import type { LogOrigin } from '../../proto/gen/swarm/v1/LogOrigin.js';
import type { NetworkChanges } from '../../proto/gen/swarm/v1/NetworkChanges.js';
import type { PortListener } from '../../proto/gen/swarm/v1/PortListener.js';
import type { ProxyStatus } from '../../proto/gen/swarm/v1/ProxyStatus.js';
import type { RequestSample } from '../../proto/gen/swarm/v1/RequestSample.js';

export interface Proxy {
  /**
   * Call it when the kernel has the endpoints of these changes. Resolves when each task that they remove gets no new
   * requests, or is reported as having open ones. Never rejects, and waits for no container or image.
   */
  update(changes: NetworkChanges, kind: 'full' | 'increment'): Promise<void>;
  /** These tasks get new requests only if no other task of their service can. */
  avoid(taskIds: ReadonlySet<string>): void;
  /** Undefined: the node runs none. */
  readonly status: ProxyStatus | undefined;
  /** Returns what was answered since the last call. */
  sample(): Promise<RequestSample[]>;
  /** Returns what these services have answered since the sample before the last, in their order. Changes no sample. */
  latest(serviceIds: readonly string[]): Promise<RequestTotals[]>;
  /** Whether this listener of the host is the proxy. */
  owns(listener: PortListener): boolean;
  /** Stops all work. The proxy keeps serving. */
  stop(): Promise<void>;
  /** Ends the proxy, and removes its files. Call it after `stop`. */
  remove(): Promise<void>;
}

export interface ProxyEvents {
  /** Called when `status` has changed. */
  onStatus: () => void;
  /** Called when they have changed. See the message OpenRequests. */
  onOpenRequests: (taskIds: readonly string[]) => void;
  /** Called with the requests that the routes of a service have logged. Their timestamps only rise. */
  onRequests: (
    service: Pick<LogOrigin, 'service_id' | 'service_name' | 'stack'>,
    lines: Pick<LogLine, 'timestamp' | 'data'>[],
  ) => void;
}

export type CreateProxy = (events: ProxyEvents) => Proxy;

/** A proxy that follows records which somebody else keeps. */
export interface LoadedProxy extends Omit<Proxy, 'update' | 'avoid' | 'remove'> {
  /** Like `Proxy.update`, after the records have changed. */
  follow(): Promise<void>;
}
