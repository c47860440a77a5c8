/**
 * A backup or restore sends several requests to nodes, and each request runs the backup program restic in a container.
 * Requests that carry the same pool name reuse the container, instead of starting a new one each time.
 */
import type { Clock } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { runWithTimeout } from '../../../lib/timeout.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';

/**
 * Runs `work` with a `callNode` that adds the pool's name to these requests. Afterwards closes the pool on each node
 * that has kept a container, which a node reports with `pooled` in its result. `findNextNode` names the node on which
 * other work continues with this pool, and closes it.
 */
export async function withResticPool<Caller extends { callNode: CallNode; clock: Clock }, Result>(
  caller: Caller,
  pool: string,
  work: (caller: Caller) => Promise<Result>,
  findNextNode?: (result: Result) => string | undefined,
): Promise<Result> {
  const nodeIds = new Set<string>();
  const callNode: CallNode = async (nodeId, name, request, options) => {
    const runsRestic = 'repository' in request || name === 'target-list';
    const result = await caller.callNode(nodeId, name, runsRestic ? { ...request, pool } : request, options);
    if ('pooled' in result) nodeIds.add(nodeId);
    return result;
  };
  const closeOnNode = (nodeId: string, keepsOne: boolean): Promise<object> =>
    runWithTimeout(caller.clock, { ms: limits.restic_pool_close_ms }, (signal) =>
      caller.callNode(nodeId, 'backup-close-pool', { pool, ...(keepsOne && { keepsOne }) }, { signal }),
    );
  // A node that cannot be reached removes its idle containers by itself.
  const close = (nextNodeId?: string): Promise<unknown> =>
    Promise.allSettled([...nodeIds].map((nodeId) => closeOnNode(nodeId, nodeId === nextNodeId)));
  const result = await work({ ...caller, callNode }).catch((error: unknown) => {
    void close(); // not awaited: this would delay the restart of stopped tasks
    throw error;
  });
  await close(findNextNode?.(result));
  return result;
}
