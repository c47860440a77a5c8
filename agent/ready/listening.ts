/**
 * Waits until a container's program listens for connections from other containers. A health check before that can do
 * harm: RabbitMQ's check creates a file that the server then cannot read, and a database's check passes against the
 * temporary server that initializes an empty volume. Such temporary servers listen only on a Unix socket or on the
 * loopback interface.
 */
import { pause } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { listAwaitedPorts } from '../../model/stack/copy-ports.js';
import type { Task } from '../../proto/types.js';
import type { ReadinessCheckerDeps } from './checker.js';
import { findOpenPorts, computePortPollDelay } from './ports.js';

/**
 * Resolves when the program accepts TCP connections from other containers, or when aborted. If the reverse proxy sends
 * requests to the task, one of those ports (`route_ports`) must accept a connection. Otherwise any listening port will
 * do.
 */
export function waitUntilListening(
  deps: ReadinessCheckerDeps,
  task: Task,
  pid: number,
  signal: AbortSignal,
): Promise<void> {
  const ports = listAwaitedPorts(task);
  return ports.length > 0
    ? waitForOpenPorts(deps, task, { ports, count: 1 }, signal)
    : waitForAnyPort(deps, task, pid, signal);
}

/** Resolves when `count` of the `ports` accept connections, or when aborted. */
export async function waitForOpenPorts(
  deps: ReadinessCheckerDeps,
  task: Task,
  { ports, count }: { ports: readonly number[]; count: number },
  signal: AbortSignal,
): Promise<void> {
  const { clock } = deps;
  const startedAt = clock.monotonic();
  const open = new Set<number>();
  while (!signal.aborted) {
    const closed = ports.filter((port) => !open.has(port));
    for (const port of await findOpenPorts(deps, task, closed, signal)) open.add(port);
    if (open.size >= count) return;
    await pause(clock, computePortPollDelay(clock.monotonic() - startedAt), signal);
  }
}

/**
 * Waits until the process listens on an address other than loopback, and then a little longer. The pause between polls
 * grows to a tenth of the time waited so far.
 */
async function waitForAnyPort(
  { probes, clock }: ReadinessCheckerDeps,
  task: Task,
  pid: number,
  signal: AbortSignal,
): Promise<void> {
  const startedAt = clock.monotonic();
  const isListening = async (): Promise<boolean> =>
    !sharesNetworkNamespace(task) && (await probes.listListeners(pid)).some(({ host }) => !isLoopback(host));
  while (!signal.aborted && !(await isListening()))
    await pause(clock, Math.max(limits.listeners_pause_ms_min, (clock.monotonic() - startedAt) / 10), signal);
  await pause(clock, limits.listener_settle_ms, signal);
}

export const isLoopback = (host: string): boolean => host.startsWith('127.') || host === '::1';

/**
 * Whether the task uses the network namespace of another service (`network_owner`) or of the host, whose listeners may
 * belong to other programs.
 */
const sharesNetworkNamespace = ({ spec }: Task): boolean =>
  spec.network_owner !== '' || spec.networks.some(({ target }) => target === 'host');
