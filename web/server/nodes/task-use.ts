/**
 * Measures the CPU and memory usage of each task on a node. The usage history has only sums, so this queries the node's
 * engine, as `swarm stats` does.
 */
import { setMaxListeners } from 'node:events';
import { json } from 'node:stream/consumers';
import type { StatsAnswer } from '../../../engine/stats.js';
import { usageOf } from '../../../engine/usage.js';
import type { Millis } from '../../../lib/clock.js';
import type { Task } from '../../../proto/types.js';
import type { TaskUse } from '../../protocol/nodes.js';
import type { Context } from '../context.js';

/** Each measurement opens its own tunnel to the node, and takes the engine a second or two. */
const AT_ONCE = 25;
/** An engine never responds for a container that it cannot reach, for example because its disk hangs. */
const SILENCE_MAX: Millis = 10_000;

export async function useOfTasks(nodeId: string, context: Context): Promise<TaskUse[]> {
  const running = [...context.mirror.state.tasks.byNode(nodeId)].filter(({ status }) => status.state === 'running');
  const uses: TaskUse[] = [];
  while (running.length > 0 && !context.call.signal.aborted)
    uses.push(...(await measure(running.splice(0, AT_ONCE), context)));
  return uses;
}

async function measure(tasks: readonly Task[], { docker, clock, call }: Context): Promise<TaskUse[]> {
  const stop = new AbortController();
  const { signal } = stop;
  setMaxListeners(0, signal); // one listener for each task
  const cancel = clock.after(SILENCE_MAX, () => stop.abort());
  call.signal.addEventListener('abort', () => stop.abort(), { signal });
  const ask = async ({ id, node_id, status }: Task): Promise<TaskUse[]> => {
    // The container id is reported by a node, so make sure that it is a single path segment.
    const container = status.container_status?.container_id ?? '';
    if (!/^\w+$/.test(container)) return [];
    const path = `/node/${node_id}/containers/${container}/stats`;
    const answer = await docker.stream('GET', path, { query: { stream: 0 }, signal });
    const { cpuPercent, memory } = usageOf((await json(answer)) as StatsAnswer);
    // A container that has just exited reports only zeros.
    return memory > 0 ? [{ id, cpu: cpuPercent / 100, memory }] : [];
  };
  const outcomes = await Promise.allSettled(tasks.map(ask));
  cancel();
  stop.abort();
  return outcomes.flatMap((outcome) => (outcome.status === 'fulfilled' ? outcome.value : []));
}
