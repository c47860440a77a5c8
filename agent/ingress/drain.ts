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
  /** When data last moved on a connection to the task. Known only for a draining task. */
  progressAt?: Millis;
  /** Since when the task may stop although it has open requests. */
  releasedAt?: Millis;
  /** Set when its requests have run out of time. */
  isCut?: true;
  /** When the server's connections were reset. */
  resetAt?: Millis;
}

/**
 * - `release` lets the task stop.
 * - `abandon` does the same when the requests have run out of time.
 * - `reset` also resets the server's connections in the kernel, so clients get 502.
 * - `shutdown` closes the connections in HAProxy, which makes clients repeat the requests that have no response yet.
 * - `delete` removes the server from HAProxy.
 */
export type DrainAction = 'wait' | 'release' | 'abandon' | 'reset' | 'shutdown' | 'delete';
/**
 * The state that the managers send to the proxy. `gaps` has the ids of the services that have no task to serve
 * requests, and are waiting for one. `lost` has the ids of the tasks whose nodes are down, and `stopping` the tasks
 * that get their signal once they are released.
 */
export type DrainRecords = Pick<ProxyRecords, 'services' | 'gaps' | 'lost' | 'stopping'>;

/** The time that HAProxy has to move requests to other tasks, after their connections were reset. */
const LOST_TASK_GRACE: Millis = 1_000;

/**
 * The time in which a released task gets its signal and closes its streams, while clients wait for its successor. A
 * program that waits for its streams to end would otherwise use up its whole grace period.
 */
const STREAM_CLOSE_TIME: Millis = 5_000;
/** Nearly all requests end within this time. The others are reported, so that a deploy need not wait for them. */
const LONG_REQUEST_TIME: Millis = 3_000;

/** Returns what to do now with a closed server. */
export function decideDrainAction(closed: ClosedServer, records: DrainRecords, now: Millis): DrainAction {
  const { closedAt, open: openRequests, streams: openStreams, releasedAt, resetAt } = closed;
  const actAfter = (start: Millis, delay: Millis, action: DrainAction): DrainAction =>
    now >= start + delay ? action : 'wait';
  // The deletion is delayed so that the server's counters get into a metrics sample first.
  if (openRequests === 0) return actAfter(closedAt, limits.route_drain_ms, 'delete');
  const { serviceId, protocol } = parseBackendName(closed.backend);
  /** How long the service's tasks may work on their open requests. `drain: 0` selects the default. */
  const drainTimeout = decodeDrainTimeout(records.services.get(serviceId) ?? { drain: 0 });
  const isLost = records.lost.has(closed.server.taskId);
  // The connections were reset, but some are still open: some kernels cannot reset connections. HAProxy closes them
  // after a delay, in which a stopping task may close them itself.
  if (resetAt !== undefined) return actAfter(resetAt, isLost ? LOST_TASK_GRACE : drainTimeout, 'shutdown');
  if (isLost) return 'reset';
  const stopping = records.stopping.get(closed.server.taskId);
  /** Whether the service has no serving task, and all its clients wait for this one to exit and be replaced. */
  const isAwaited = records.gaps.has(serviceId) && !stopping?.is_draining;
  // Streams may never end, so they do not get the drain timeout. A task that will get a signal closes them itself.
  if (openRequests <= (openStreams ?? 0)) {
    if (!stopping || releasedAt === undefined)
      return actAfter(closedAt, isAwaited ? 0 : limits.route_drain_ms, stopping ? 'release' : 'shutdown');
    return isAwaited ? actAfter(releasedAt, STREAM_CLOSE_TIME, 'shutdown') : 'wait';
  }
  /** Whether the requests may never end: they use HTTP/2, or may be streams that cannot be counted. */
  const mayBeEndless = protocol === 'h2c' || openStreams === undefined;
  // The task is released early. Its program then decides whether to spend its stop grace period on the open requests.
  if (isAwaited && now < closedAt + drainTimeout)
    return actAfter(closedAt, limits.route_drain_ms, mayBeEndless ? 'reset' : 'release');
  const idleSince = stopping?.is_draining ? Math.max(closedAt, closed.progressAt ?? closedAt) : closedAt;
  // A reset would hit the streams too.
  const hasStreamsToClose = stopping !== undefined && !mayBeEndless && openStreams > 0;
  return actAfter(idleSince, drainTimeout, hasStreamsToClose ? 'abandon' : 'reset');
}

/** Whether the server belongs to a draining task, and would be given up now unless its requests have made progress. */
export function needsProgressCheck(closed: ClosedServer, records: DrainRecords, now: Millis): boolean {
  if (closed.isCut || !records.stopping.get(closed.server.taskId)?.is_draining) return false;
  const action = decideDrainAction(closed, records, now);
  return action === 'reset' || action === 'abandon';
}

/** Whether the stop of the server's task has to wait for its open requests. */
export const delaysStop = ({ open, releasedAt }: ClosedServer): boolean => open > 0 && releasedAt === undefined;

export const hasLongRequests = (closed: ClosedServer, now: Millis): boolean =>
  delaysStop(closed) && now >= closed.closedAt + LONG_REQUEST_TIME;
