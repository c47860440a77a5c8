/**
 * Decides how the reverse proxy (HAProxy) drains a backend server. Each server stands for one task. A server is
 * "closed", so that it gets no new requests, when its task is about to stop or is lost (its node is down).
 *
 * The agent delays stopping the task until the server has no open requests, or until the proxy "releases" the task,
 * that is, allows it to stop with requests still open. Pure.
 */
import type { Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { decodeDrainTimeout } from '../../model/route/drain.js';
import type { ProxyRecords } from './records.js';
import { parseBackendName, type BackendServer } from './setup.js';

export interface ClosedServer {
  backend: string;
  server: BackendServer;
  closedAt: Millis;
  /** The number of open requests. */
  open: number;
  /**
   * How many of the open requests are WebSockets or event streams. Undefined if this version of HAProxy cannot tell.
   */
  streams: number | undefined;
  /** Set when the task may stop although it has open requests. */
  isReleased?: true;
  /** When the server's connections were reset. */
  resetAt?: Millis;
}

/**
 * - `release` lets the task stop.
 * - `reset` also resets the server's connections in the kernel, so clients get 502.
 * - `shutdown` closes the connections in HAProxy, which makes clients repeat the requests that have no response yet.
 * - `delete` removes the server from HAProxy.
 */
export type DrainAction = 'wait' | 'release' | 'reset' | 'shutdown' | 'delete';
/**
 * The state that the managers send to the proxy. `gaps` has the ids of the services that have no task to serve
 * requests, and are waiting for one. `lost` has the ids of the tasks whose nodes are down.
 */
export type DrainRecords = Pick<ProxyRecords, 'services' | 'gaps' | 'lost'>;

/** The time that HAProxy has to move requests to other tasks, after their connections were reset. */
const LOST_TASK_GRACE: Millis = 1_000;

/**
 * Returns what to do now with a closed server. WebSockets and event streams may never end, so a server that has only
 * those open is shut down without waiting for the drain timeout.
 */
export function decideDrainAction(
  closed: ClosedServer,
  { services, gaps: servicesWithoutTask, lost: lostTaskIds }: DrainRecords,
  now: Millis,
): DrainAction {
  const { closedAt, open: openRequests, streams: openStreams, resetAt } = closed;
  const actAfter = (start: Millis, delay: Millis, action: DrainAction): DrainAction =>
    now >= start + delay ? action : 'wait';
  // The deletion is delayed so that the server's counters get into a metrics sample first.
  if (openRequests === 0) return actAfter(closedAt, limits.route_drain_ms, 'delete');
  const { serviceId, protocol } = parseBackendName(closed.backend);
  /** How long the service's tasks may work on their open requests. `drain: 0` selects the default. */
  const drainTimeout = decodeDrainTimeout(services.get(serviceId) ?? { drain: 0 });
  const isLost = lostTaskIds.has(closed.server.taskId);
  // The connections were reset, but some are still open: some kernels cannot reset connections. HAProxy closes them
  // after a delay, in which a stopping task may close them itself.
  if (resetAt !== undefined) return actAfter(resetAt, isLost ? LOST_TASK_GRACE : drainTimeout, 'shutdown');
  if (isLost) return 'reset';
  // While the service has no serving task, all its clients are waiting for this task to exit and be replaced.
  const isServiceWithoutTask = servicesWithoutTask.has(serviceId);
  if (openRequests <= (openStreams ?? 0))
    return actAfter(closedAt, isServiceWithoutTask ? 0 : limits.route_drain_ms, 'shutdown');
  if (!isServiceWithoutTask || now >= closedAt + drainTimeout) return actAfter(closedAt, drainTimeout, 'reset');
  // The service has no other task, so this task is released early. Its program then decides whether to spend its stop
  // grace period on the open requests. If the requests may never end (HTTP/2, or streams that cannot be counted), they
  // are reset instead.
  const mayBeEndless = protocol === 'h2c' || openStreams === undefined;
  return actAfter(closedAt, limits.route_drain_ms, mayBeEndless ? 'reset' : 'release');
}
