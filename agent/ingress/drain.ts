/** Decides what happens to a server that gets no new requests. Pure. */
import type { Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { drainIn } from '../../model/route/drain.js';
import type { ProxyRecords } from './records.js';
import { backendOf, type Server } from './setup.js';

export interface ClosedServer {
  backend: string;
  server: Server;
  since: Millis;
  open: number;
  /** Those of the open requests that are WebSockets or event streams. Undefined: this HAProxy cannot tell. */
  streams: number | undefined;
  /** Its task may stop, although it has requests. */
  isReleased?: true;
  /** When its connections were reset.  */
  resetAt?: Millis;
}

/**
 * `release` lets its task stop. `reset` also ends its connections in the kernel, so visitors get 502. `shutdown` ends
 * them in HAProxy, which makes clients repeat the requests that have no answer yet.
 */
export type DrainAction = 'wait' | 'release' | 'reset' | 'shutdown' | 'delete';
export type DrainRecords = Pick<ProxyRecords, 'services' | 'gaps' | 'lost'>;

/** The time that HAProxy has to move requests to other tasks, after their connections were reset. */
const AFTER_LOSS: Millis = 1_000;

export function drainAction(closed: ClosedServer, { services, gaps, lost }: DrainRecords, now: Millis): DrainAction {
  const { since, open, streams, resetAt } = closed;
  const after = (start: Millis, time: Millis, action: DrainAction): DrainAction =>
    now >= start + time ? action : 'wait';
  // Its counts must get into a sample first.
  if (open === 0) return after(since, limits.route_drain_ms, 'delete');
  const { serviceId, protocol } = backendOf(closed.backend);
  const drain = drainIn(services.get(serviceId) ?? { drain: 0 });
  const isLost = lost.has(closed.server.taskId);
  // Some kernels cannot reset. A task that stops ends its connections within its grace period.
  if (resetAt !== undefined) return after(resetAt, isLost ? AFTER_LOSS : drain, 'shutdown');
  if (isLost) return 'reset';
  // In a gap, all visitors wait for this task to end.
  const isInGap = gaps.has(serviceId);
  if (open <= (streams ?? 0)) return after(since, isInGap ? 0 : limits.route_drain_ms, 'shutdown');
  if (!isInGap || now >= since + drain) return after(since, drain, 'reset');
  // The program decides whether a request is worth its grace period, unless that request may never end.
  const mayBeEndless = protocol === 'h2c' || streams === undefined;
  return after(since, limits.route_drain_ms, mayBeEndless ? 'reset' : 'release');
}
