/**
 * Decides how to drain a closed server: an HAProxy server that gets no new requests, because its task is about to stop
 * or is lost. The task may stop once the server has no open requests, or has been released. Pure.
 */
import type { Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { drainIn } from '../../model/route/drain.js';
import type { ProxyRecords } from './records.js';
import { backendOf, type Server } from './setup.js';

export interface ClosedServer {
  backend: string;
  server: Server;
  since: Millis;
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
/** `gaps` has the services that are waiting for a serving task, and `lost` the tasks whose nodes are down. */
export type DrainRecords = Pick<ProxyRecords, 'services' | 'gaps' | 'lost'>;

/** The time that HAProxy has to move requests to other tasks, after their connections were reset. */
const AFTER_LOSS: Millis = 1_000;

export function drainAction(closed: ClosedServer, { services, gaps, lost }: DrainRecords, now: Millis): DrainAction {
  const { since, open, streams, resetAt } = closed;
  const after = (start: Millis, time: Millis, action: DrainAction): DrainAction =>
    now >= start + time ? action : 'wait';
  // The deletion is delayed so that the server's counters get into a metrics sample first.
  if (open === 0) return after(since, limits.route_drain_ms, 'delete');
  const { serviceId, protocol } = backendOf(closed.backend);
  const drain = drainIn(services.get(serviceId) ?? { drain: 0 });
  const isLost = lost.has(closed.server.taskId);
  // Some kernels cannot reset connections. A stopping task closes its connections within its grace period.
  if (resetAt !== undefined) return after(resetAt, isLost ? AFTER_LOSS : drain, 'shutdown');
  if (isLost) return 'reset';
  // While the service has no serving task, all clients are waiting for this task to exit.
  const isInGap = gaps.has(serviceId);
  if (open <= (streams ?? 0)) return after(since, isInGap ? 0 : limits.route_drain_ms, 'shutdown');
  if (!isInGap || now >= since + drain) return after(since, drain, 'reset');
  // The task's program decides whether to spend its grace period on an open request, unless the request may never end.
  const mayBeEndless = protocol === 'h2c' || streams === undefined;
  return after(since, limits.route_drain_ms, mayBeEndless ? 'reset' : 'release');
}
