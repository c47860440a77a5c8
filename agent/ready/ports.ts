/**
 * Probes which of a task's routed ports accept connections, and explains why the others do not. Routed ports are the
 * ports to which the reverse proxy sends requests.
 */
import type { Millis } from '../../lib/clock.js';
import { addressPart, isEveryAddress } from '../../lib/ip.js';
import { limits } from '../../lib/limits.js';
import { inTime } from '../../lib/within.js';
import type { HostPort } from '../../proto/rpc/address.js';
import type { Task } from '../../proto/types.js';
import type { CheckerDeps } from './checker.js';

/**
 * Returns the `ports` that accept a connection on the task's address in the ingress network, which is where the proxies
 * connect.
 */
export async function openPorts(
  { probes, clock }: CheckerDeps,
  { networks }: Task,
  ports: readonly number[],
  signal: AbortSignal,
): Promise<number[]> {
  const [address] = networks.at(-1)?.addresses ?? [];
  if (address === undefined) return [];
  const limit = { ms: limits.port_probe_ms, signal };
  const answers = await Promise.all(
    ports.map((port) => inTime(clock, limit, (late) => probes.accepts({ host: addressPart(address), port }, late))),
  );
  return ports.filter((_, at) => answers[at]);
}

/**
 * Returns the delay before the next probe of a container of this age. A young container is probed more often, since
 * requests may be waiting for it.
 */
export const portPause = (age: Millis): Millis => Math.min(Math.max(age / 300, 100), 2_000);

const PORTS_NAMED_MAX = 5;

export function whyClosed(port: number, listeners: readonly HostPort[]): string {
  const closed = `routed port ${port} accepts no connections`;
  const hosts = listeners.filter((one) => one.port === port).map(({ host }) => host);
  if (listeners.length === 0 || hosts.some(isEveryAddress)) return closed;
  if (hosts.length > 0) return `${closed}: the task listens only on ${hosts.sort()[0]}, and must listen on 0.0.0.0`;
  const others = [...new Set(listeners.map((one) => one.port))].sort((a, b) => a - b);
  return `${closed}: the task listens on ${others.slice(0, PORTS_NAMED_MAX).join(', ')}`;
}
