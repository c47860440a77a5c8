/**
 * Probes which of a task's routed ports accept connections, and explains why the others do not. Routed ports are the
 * ports to which the reverse proxy sends requests.
 */
import type { Millis } from '../../lib/clock.js';
import { stripPrefixLength, isWildcardAddress } from '../../lib/ip.js';
import { limits } from '../../lib/limits.js';
import { runWithTimeout } from '../../lib/timeout.js';
import type { HostPort } from '../../proto/rpc/address.js';
import type { Task } from '../../proto/types.js';
import type { ReadinessCheckerDeps } from './checker.js';

/**
 * Returns the `ports` that accept a connection on the task's address in the ingress network, which is where the proxies
 * connect. The ingress network is the last of the task's networks. A copy of a stack uses its own last network.
 */
export async function findOpenPorts(
  { probes, clock }: ReadinessCheckerDeps,
  { networks }: Task,
  ports: readonly number[],
  signal: AbortSignal,
): Promise<number[]> {
  const [address] = networks.at(-1)?.addresses ?? [];
  if (address === undefined) return [];
  const timeout = { ms: limits.port_probe_ms, signal };
  const results = await Promise.all(
    ports.map((port) =>
      runWithTimeout(clock, timeout, (timeoutSignal) =>
        probes.acceptsConnections({ host: stripPrefixLength(address), port }, timeoutSignal),
      ),
    ),
  );
  return ports.filter((_, index) => results[index]);
}

/**
 * Returns the delay before the next probe of a container of this age. A young container is probed more often, since
 * requests may be waiting for it.
 */
export const computePortPollDelay = (age: Millis): Millis => Math.min(Math.max(age / 300, 100), 2_000);

const PORTS_NAMED_MAX = 5;

/**
 * Returns the message for a routed port that accepts no connections. `listeners` are the addresses on which the task
 * listens.
 */
export function explainClosedPort(port: number, listeners: readonly HostPort[]): string {
  const message = `routed port ${port} accepts no connections`;
  const hosts = listeners.filter((listener) => listener.port === port).map(({ host }) => host);
  if (listeners.length === 0 || hosts.some(isWildcardAddress)) return message;
  if (hosts.length > 0) return `${message}: the task listens only on ${hosts.sort()[0]}, and must listen on 0.0.0.0`;
  const otherPorts = [...new Set(listeners.map((listener) => listener.port))].sort((a, b) => a - b);
  return `${message}: the task listens on ${otherPorts.slice(0, PORTS_NAMED_MAX).join(', ')}`;
}
