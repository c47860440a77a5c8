/**
 * Waits until a container's program listens for connections from other containers. A health check before that can do
 * harm: RabbitMQ's check creates a file that the server then cannot read, and a database's check passes against the
 * temporary server that initializes an empty volume. Such temporary servers listen only on a Unix socket or on the
 * loopback interface.
 */
import { pause } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import type { Task } from '../../proto/types.js';
import type { CheckerDeps } from './checker.js';
import { openPorts, portPause } from './ports.js';

/** Resolves when the program accepts TCP connections from other containers, or when aborted. */
export function untilListening(deps: CheckerDeps, task: Task, pid: number, signal: AbortSignal): Promise<void> {
  return task.route_ports.length > 0 ? untilRoutedPort(deps, task, signal) : untilAnyPort(deps, task, pid, signal);
}

async function untilRoutedPort(deps: CheckerDeps, task: Task, signal: AbortSignal): Promise<void> {
  const { clock } = deps;
  const began = clock.monotonic();
  while (!signal.aborted && (await openPorts(deps, task, task.route_ports, signal)).length === 0)
    await pause(clock, portPause(clock.monotonic() - began), signal);
}

async function untilAnyPort(
  { probes, clock }: CheckerDeps,
  task: Task,
  pid: number,
  signal: AbortSignal,
): Promise<void> {
  const began = clock.monotonic();
  const listens = async (): Promise<boolean> =>
    !sharesSockets(task) && (await probes.listeners(pid)).some(({ host }) => !isLoopback(host));
  while (!signal.aborted && !(await listens()))
    await pause(clock, Math.max(limits.listeners_pause_ms_min, (clock.monotonic() - began) / 10), signal);
  await pause(clock, limits.listener_settle_ms, signal);
}

const isLoopback = (host: string): boolean => host.startsWith('127.') || host === '::1';

const sharesSockets = ({ spec }: Task): boolean =>
  spec.network_owner !== '' || spec.networks.some(({ target }) => target === 'host');
