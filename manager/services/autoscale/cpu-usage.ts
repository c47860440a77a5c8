/**
 * Reads the CPU usage of tasks from the samples that their nodes send. For an older agent that sends no samples, it
 * queries the node's engine.
 */
import { ONE_SHOT_QUERY, computeContainerTotals, type StatsResponse } from '../../../engine/stats.js';
import type { Clock } from '../../../lib/clock.js';
import { getErrorMessage } from '../../../lib/errors.js';
import type { Log } from '../../../lib/log.js';
import type { TaskContainerAccess } from '../../../model/cluster-api.js';
import { computeUsageRates, type CounterReading } from '../../../model/usage/use.js';
import type { Task } from '../../../proto/types.js';
import { createNodeEngineClient } from '../../access/tunnels/node-engine.js';
import type { RecentUsage } from '../../monitoring/usage/recent-usage.js';
import { getNodeLevel } from '../../rules/objects/levels.js';
import type { StoreView } from '../../store/types.js';

/** Agents of this feature level and above send samples. */
const SAMPLES_LEVEL = 3;

/** How many CPUs each task keeps busy, by task id. */
export type CpuUsageByTask = ReadonlyMap<string, number>;

interface Options {
  /** The samples that the nodes have sent in the last minutes. */
  recent: Pick<RecentUsage, 'findTaskUsage'>;
  view: StoreView;
  /** Opens a connection to a node's engine. */
  dial: TaskContainerAccess['dial'];
  clock: Clock;
  log: Log;
}

export class CpuUsageReader {
  readonly #options: Options;
  /** The engines' counters from the previous call, by task id. */
  #previousStats = new Map<string, CounterReading>();

  constructor(options: Options) {
    this.#options = options;
  }

  /** Omits tasks that have no measurement yet, and tasks whose engine does not respond before `signal` is aborted. */
  async measure(tasks: readonly Task[], signal: AbortSignal): Promise<CpuUsageByTask> {
    const { recent, view } = this.#options;
    const statsByTask = new Map<string, CounterReading>();
    const legacyNodes = [...Map.groupBy(tasks, ({ node_id }) => node_id)].filter(([nodeId]) => {
      const node = view.nodes.get(nodeId);
      return node && getNodeLevel(node) < SAMPLES_LEVEL;
    });
    await Promise.all(
      legacyNodes.map(([nodeId, nodeTasks]) => this.#fetchNodeStats(nodeId, nodeTasks, statsByTask, signal)),
    );

    const cpuByTask = new Map<string, number>();
    for (const task of tasks) {
      const stats = statsByTask.get(task.id);
      const usage = stats ? computeUsageRates(this.#previousStats.get(task.id), stats) : recent.findTaskUsage(task);
      if (usage?.cpu !== undefined) cpuByTask.set(task.id, usage.cpu);
    }
    this.#previousStats = statsByTask;
    return cpuByTask;
  }

  /** Queries all containers in parallel, since an engine may take a second for each. */
  async #fetchNodeStats(
    nodeId: string,
    tasks: readonly Task[],
    statsByTask: Map<string, CounterReading>,
    signal: AbortSignal,
  ): Promise<void> {
    const { dial, clock, log } = this.#options;
    const { engine, close } = createNodeEngineClient(() => dial(nodeId, signal));
    // A hung engine may accept the request, but never respond.
    signal.addEventListener('abort', close, { once: true });
    const fetchStats = async ({ id, status }: Task): Promise<void> => {
      const path = `/containers/${status.container_status?.container_id ?? ''}/stats`;
      try {
        const totals = computeContainerTotals(await engine.get<StatsResponse>(path, ONE_SHOT_QUERY));
        statsByTask.set(id, { totals, at: clock.monotonic() });
      } catch (error) {
        log.debug({ node: nodeId, task: id, reason: getErrorMessage(error) }, 'the node does not say what a task uses');
      }
    };
    await Promise.all(tasks.map(fetchStats));
    close();
  }
}
