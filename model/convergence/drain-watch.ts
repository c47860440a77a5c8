/**
 * Decides by polling whether the drain of a node is done, still moving tasks, or blocked. It serves a user who waits to
 * switch the host off.
 */
import type { Millis } from '../../lib/clock.js';
import { groupBy } from '../../lib/group-by.js';
import { limits } from '../../lib/limits.js';
import type { Node, Task } from '../../proto/types.js';
import { hasFailed } from '../health/slots.js';
import { isUp } from '../service/canary.js';
import { taskName } from '../task/name.js';
import { isWanted } from '../task/state.js';
import { isReplacedByDrain, newestInSlot, obstacleTo } from './drain-obstacles.js';
import { leftOn } from './drain.js';

/** How long an obstacle must last to count. It may clear by itself, e.g. when another task frees its resources. */
const PATIENCE: Millis = 10_000;

export type DrainVerdict =
  | { is: 'done' }
  /** `unreplaced`: tasks that have stopped, and whose replacements do not serve yet. */
  | { is: 'moving'; unreplaced: Task[] }
  /** Every task that could move has moved. `reasons`: one for each remaining service. */
  | { is: 'blocked'; reasons: string[] };

export class DrainWatch {
  /** The tasks that were serving on the node before the drain, by task name. */
  readonly #served = new Map<string, Task>();
  /** When each replacement was first seen serving, by task id. */
  readonly #upSince = new Map<string, Millis>();
  #blockedSince: Millis | undefined;

  /** `remaining`: the tasks on the node before the drain. */
  constructor(left: readonly Task[]) {
    for (const task of left) if (isReplacedByDrain(task) && isUp(task)) this.#served.set(taskName(task), task);
  }

  /** `evaluate` needs the tasks of these services, and of the services that still have tasks on the node. */
  get serviceIds(): string[] {
    return [...this.#served.values()].map(({ service_id }) => service_id);
  }

  /** `now`: the monotonic time. */
  judge(node: Node, tasks: readonly Task[], nodes: readonly Node[], now: Millis): DrainVerdict {
    const left = leftOn(node.id, tasks);
    const names = new Set(left.map((task) => taskName(task)));
    // With a deadline, the user has accepted that tasks stop without a replacement.
    if (node.spec.drain_deadline !== '') return left.length === 0 ? { is: 'done' } : { is: 'moving', unreplaced: [] };
    const unreplaced = [...this.#served]
      .filter(([name, task]) => !names.has(name) && !this.#isReplaced(task, tasks, now))
      .map(([, task]): Task => ({ ...task, desired_state: 'shutdown' }));
    if (left.length + unreplaced.length === 0) return { is: 'done' };

    const open = [...left.filter((task) => !task.owner_task), ...unreplaced];
    const services = [...groupBy(open, ({ service_id }) => service_id).values()];
    const reasons = services.flatMap((own) =>
      own
        .filter(isReplacedByDrain)
        .flatMap((task) => {
          const obstacle = obstacleTo(task, tasks, nodes);
          const state = isWanted(task) ? 'stays there' : 'has stopped';
          return obstacle ? [`${taskName(task)} ${state}, and ${obstacle.text}`] : [];
        })
        .slice(0, 1),
    );
    const isBlocked = reasons.length > 0 && reasons.length === services.length;
    this.#blockedSince = isBlocked ? (this.#blockedSince ?? now) : undefined;
    return now - (this.#blockedSince ?? now) >= PATIENCE ? { is: 'blocked', reasons } : { is: 'moving', unreplaced };
  }

  /** Whether the task's replacement has been serving long enough. Also true if the slot no longer needs a task. */
  #isReplaced(task: Task, tasks: readonly Task[], now: Millis): boolean {
    const next = newestInSlot(task, tasks.filter(isWanted)) ?? newestInSlot(task, tasks);
    if (!next || next.desired_state === 'remove') return true;
    if (!isWanted(next)) return !hasFailed(next);
    if (!isUp(next)) return false;
    // If both tasks ran side by side, the managers have already monitored the replacement.
    if (tasks.some(({ id, updated_at }) => id === task.id && updated_at > next.running_since)) return true;
    const since = this.#upSince.get(next.id) ?? now;
    this.#upSince.set(next.id, since);
    return now - since >= limits.move_trial_ms;
  }
}
