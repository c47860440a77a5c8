/**
 * Reads the CPU usage of tasks from the samples that their nodes send. For an older agent that sends no samples, it
 * queries the node's engine.
 */
import { ONE_SHOT, totalsOf, type StatsAnswer } from '../../../engine/stats.js';
import type { Clock } from '../../../lib/clock.js';
import { messageOf } from '../../../lib/errors.js';
import { groupBy } from '../../../lib/group-by.js';
import type { Log } from '../../../lib/log.js';
import type { TaskContainers } from '../../../model/cluster-api.js';
import { useBetween, type Counted } from '../../../model/usage/use.js';
import type { Task } from '../../../proto/types.js';
import { nodeEngine } from '../../access/tunnels/node-engine.js';
import type { RecentUse } from '../../monitoring/usage/recent-use.js';
import { nodeLevel } from '../../rules/objects/levels.js';
import type { StoreView } from '../../store/types.js';

/** Agents of this feature level and above send samples. */
const SAMPLES_LEVEL = 3;

/** How many CPUs each task keeps busy, by task id. */
export type Processors = ReadonlyMap<string, number>;

interface Options {
  recent: Pick<RecentUse, 'ofTask'>;
  view: StoreView;
  dial: TaskContainers['dial'];
  clock: Clock;
  log: Log;
}

export class CpuUse {
  readonly #options: Options;
  /** The engines' counters from the previous call, by task id. */
  #before = new Map<string, Counted>();

  constructor(options: Options) {
    this.#options = options;
  }

  /** Omits tasks that have no measurement yet, and tasks whose engine does not respond before `signal` is aborted. */
  async of(tasks: readonly Task[], signal: AbortSignal): Promise<Processors> {
    const { recent, view } = this.#options;
    const answers = new Map<string, Counted>();
    const asked = [...groupBy(tasks, ({ node_id }) => node_id)].filter(([nodeId]) => {
      const node = view.nodes.get(nodeId);
      return node && nodeLevel(node) < SAMPLES_LEVEL;
    });
    await Promise.all(asked.map(([nodeId, there]) => this.#ask(nodeId, there, answers, signal)));

    const processors = new Map<string, number>();
    for (const task of tasks) {
      const answer = answers.get(task.id);
      const use = answer ? useBetween(this.#before.get(task.id), answer) : recent.ofTask(task);
      if (use?.cpu !== undefined) processors.set(task.id, use.cpu);
    }
    this.#before = answers;
    return processors;
  }

  /** Queries all containers in parallel, since an engine may take a second for each. */
  async #ask(
    nodeId: string,
    tasks: readonly Task[],
    answers: Map<string, Counted>,
    signal: AbortSignal,
  ): Promise<void> {
    const { dial, clock, log } = this.#options;
    const { engine, close } = nodeEngine(() => dial(nodeId, signal));
    // A hung engine may accept the request, but never respond.
    signal.addEventListener('abort', close, { once: true });
    const ask = async ({ id, status }: Task): Promise<void> => {
      const path = `/containers/${status.container_status?.container_id ?? ''}/stats`;
      try {
        const totals = totalsOf(await engine.get<StatsAnswer>(path, ONE_SHOT));
        answers.set(id, { totals, at: clock.monotonic() });
      } catch (error) {
        log.debug({ node: nodeId, task: id, reason: messageOf(error) }, 'the node does not say what a task uses');
      }
    };
    await Promise.all(tasks.map(ask));
    close();
  }
}
