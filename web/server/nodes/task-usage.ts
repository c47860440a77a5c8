/**
 * Measures the CPU and memory usage of each task on a node. The usage history has only sums, so this queries the node's
 * engine, as `swarm stats` does.
 */
import { setMaxListeners } from 'node:events';
import { json } from 'node:stream/consumers';
import type { StatsResponse } from '../../../engine/stats.js';
import { computeContainerUsage } from '../../../engine/usage.js';
import type { Millis } from '../../../lib/clock.js';
import type { Task } from '../../../proto/types.js';
import type { TaskUsageSummary } from '../../protocol/nodes.js';
import type { WebUiCallContext } from '../context.js';

/** Each measurement opens its own connection from a manager to the node, and takes the engine a second or two. */
const CONCURRENCY = 25;
/** An engine never responds for a container that it cannot reach, for example because its disk hangs. */
const MEASURE_TIMEOUT_MS: Millis = 10_000;

export async function measureNodeTasks(nodeId: string, context: WebUiCallContext): Promise<TaskUsageSummary[]> {
  const running = [...context.mirror.state.tasks.byNode(nodeId)].filter(({ status }) => status.state === 'running');
  const usages: TaskUsageSummary[] = [];
  while (running.length > 0 && !context.call.signal.aborted)
    usages.push(...(await measureBatch(running.splice(0, CONCURRENCY), context)));
  return usages;
}

async function measureBatch(
  tasks: readonly Task[],
  { docker, clock, call }: WebUiCallContext,
): Promise<TaskUsageSummary[]> {
  const stop = new AbortController();
  const { signal } = stop;
  setMaxListeners(0, signal); // one listener for each task
  const cancel = clock.after(MEASURE_TIMEOUT_MS, () => stop.abort());
  call.signal.addEventListener('abort', () => stop.abort(), { signal });
  const measureTask = async ({ id, node_id, status }: Task): Promise<TaskUsageSummary[]> => {
    // The container id is reported by a node, so make sure that it is a single path segment.
    const container = status.container_status?.container_id ?? '';
    if (!/^\w+$/.test(container)) return [];
    const path = `/node/${node_id}/containers/${container}/stats`;
    const response = await docker.stream('GET', path, { query: { stream: 0 }, signal });
    const { cpuPercent, memory } = computeContainerUsage((await json(response)) as StatsResponse);
    // A container that has just exited reports only zeros.
    return memory > 0 ? [{ id, cpu: cpuPercent / 100, memory }] : [];
  };
  const results = await Promise.allSettled(tasks.map(measureTask));
  cancel();
  stop.abort();
  return results.flatMap((result) => (result.status === 'fulfilled' ? result.value : []));
}
