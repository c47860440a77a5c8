/**
 * Delays the stop of a task until its program has picked up the connections that were sent to it. The kernel completes
 * handshakes and queues requests for a program that is busy. When the program then closes its listening socket, the
 * kernel resets all queued connections, however gracefully the program finishes the requests that it has seen.
 */
import { nanosToMillis, sleep, type Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import type { Task } from '../../proto/types.js';
import type { ReadinessCheckerDeps } from '../ready/checker.js';

const POLL_PERIOD: Millis = 100;

/**
 * A connection is "queued" while it still waits for the program, even if the program has accepted it.
 *
 * Resolves when no connection is queued, when the program makes no progress, or after the time limit. It does not wait
 * for requests that arrive later on connections that are already accepted, because their clients may never stop
 * sending.
 */
export async function waitForBacklog(
  deps: ReadinessCheckerDeps & { log: Log },
  task: Task,
  pid: number,
): Promise<void> {
  const { probes, clock, log } = deps;
  // A task in the host's network shares its socket table with all programs of the host, so its own queue cannot be told
  // apart.
  if (task.spec.networks.some(({ target }) => target === 'host')) return;
  let queued = await probes.listQueuedConnections(pid);
  if (queued.length === 0) return;
  log.info({ task: task.id, count: queued.length }, 'waiting for a task to read its queued connections');
  const startedAt = clock.monotonic();
  let progressedAt = startedAt;
  const isOverdue = (): boolean =>
    clock.monotonic() >= Math.min(progressedAt + computeStallTimeout(task), startedAt + limits.backlog_wait_ms_max);
  while (queued.length > 0 && !isOverdue()) {
    await sleep(clock, POLL_PERIOD);
    const previous = new Set(queued.map(({ key }) => key));
    const current = await probes.listQueuedConnections(pid);
    if (current.filter(({ key }) => previous.has(key)).length < previous.size) progressedAt = clock.monotonic();
    queued = current.filter(({ key, isAccepted }) => previous.has(key) || !isAccepted);
  }
  if (queued.length > 0) log.warn({ task: task.id, count: queued.length }, 'stopping a task with queued connections');
}

/**
 * Returns how long the program may go without picking up a connection before the wait ends: the task's stop grace
 * period, up to a limit.
 */
function computeStallTimeout(task: Task): Millis {
  const grace = task.stop_grace_period ?? task.spec.container_spec.stop_grace_period;
  return Math.min(grace === undefined ? Infinity : nanosToMillis(grace), limits.backlog_stall_ms);
}
