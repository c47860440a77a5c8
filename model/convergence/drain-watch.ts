/**
 * Decides by polling whether the drain of a node is done, still moving tasks, or blocked. It serves a user who waits to
 * switch the host off.
 */
import type { Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import type { Node, Task } from '../../proto/types.js';
import { hasFailed } from '../health/slots.js';
import { isTaskUp } from '../service/canary.js';
import { formatTaskName } from '../task/name.js';
import { isDesiredToRun } from '../task/state.js';
import { isReplacedByDrain, findNewestSlotTask, findDrainObstacle } from './drain-obstacles.js';
import { listRemainingTasks } from './drain.js';

/** How long an obstacle must last to count. It may clear by itself, e.g. when another task frees its resources. */
const BLOCKED_AFTER_MS: Millis = 10_000;

export type DrainVerdict =
  | { is: 'done' }
  /** `unreplaced`: tasks that have stopped, and whose replacements do not serve yet. */
  | { is: 'moving'; unreplaced: Task[] }
  /** Every task that could move has moved. `reasons`: one for each remaining service. */
  | { is: 'blocked'; reasons: string[] };

export class DrainMonitor {
  /** The tasks that were serving on the node before the drain, by task name. */
  readonly #initiallyServing = new Map<string, Task>();
  /** When each replacement was first seen serving, by task id. */
  readonly #servingSince = new Map<string, Millis>();
  #blockedSince: Millis | undefined;

  /** `remaining`: the tasks on the node before the drain. */
  constructor(remaining: readonly Task[]) {
    for (const task of remaining)
      if (isReplacedByDrain(task) && isTaskUp(task)) this.#initiallyServing.set(formatTaskName(task), task);
  }

  /** `evaluate` needs the tasks of these services, and of the services that still have tasks on the node. */
  get serviceIds(): string[] {
    return [...this.#initiallyServing.values()].map(({ service_id }) => service_id);
  }

  /** `now`: the monotonic time. */
  evaluate(node: Node, tasks: readonly Task[], nodes: readonly Node[], now: Millis): DrainVerdict {
    const remaining = listRemainingTasks(node.id, tasks);
    const remainingNames = new Set(remaining.map((task) => formatTaskName(task)));
    // With a deadline, the user has accepted that tasks stop without a replacement.
    if (node.spec.drain_deadline !== '')
      return remaining.length === 0 ? { is: 'done' } : { is: 'moving', unreplaced: [] };
    /**
     * The tasks that have left the node without a stable replacement. These task objects were saved before the drain,
     * when they were still meant to run. Their desired state is set to `shutdown`, so that they are reported as
     * stopped.
     */
    const unreplaced = [...this.#initiallyServing]
      .filter(([name, task]) => !remainingNames.has(name) && !this.#isReplaced(task, tasks, now))
      .map(([, task]): Task => ({ ...task, desired_state: 'shutdown' }));
    if (remaining.length + unreplaced.length === 0) return { is: 'done' };

    /** A task with an `owner_task` shares that task's network namespace, and just follows it. */
    const pending = [...remaining.filter((task) => !task.owner_task), ...unreplaced];
    const tasksByService = [...Map.groupBy(pending, ({ service_id }) => service_id).values()];
    const reasons = tasksByService.flatMap((serviceTasks) =>
      serviceTasks
        .filter(isReplacedByDrain)
        .flatMap((task) => {
          const obstacle = findDrainObstacle(task, tasks, nodes);
          const state = isDesiredToRun(task) ? 'stays there' : 'has stopped';
          return obstacle ? [`${formatTaskName(task)} ${state}, and ${obstacle.text}`] : [];
        })
        .slice(0, 1),
    );
    const isBlocked = reasons.length > 0 && reasons.length === tasksByService.length;
    this.#blockedSince = isBlocked ? (this.#blockedSince ?? now) : undefined;
    return now - (this.#blockedSince ?? now) >= BLOCKED_AFTER_MS
      ? { is: 'blocked', reasons }
      : { is: 'moving', unreplaced };
  }

  /**
   * Whether the task's replacement has been serving long enough (`move_trial_ms`) to count as stable. Also true if the
   * slot no longer needs a task.
   */
  #isReplaced(task: Task, tasks: readonly Task[], now: Millis): boolean {
    const replacement = findNewestSlotTask(task, tasks.filter(isDesiredToRun)) ?? findNewestSlotTask(task, tasks);
    if (!replacement || replacement.desired_state === 'remove') return true;
    if (!isDesiredToRun(replacement)) return !hasFailed(replacement);
    if (!isTaskUp(replacement)) return false;
    // If the old task's record changed after its replacement began to run, both ran side by side. In that case the
    // managers monitored the replacement before they stopped the old task, so no further wait is needed.
    if (tasks.some(({ id, updated_at }) => id === task.id && updated_at > replacement.running_since)) return true;
    const since = this.#servingSince.getOrInsert(replacement.id, now);
    return now - since >= limits.move_trial_ms;
  }
}
