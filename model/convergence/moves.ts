/** Sorts the requested moves of tasks to other nodes by their outcome. */
import type { TaskMove } from '../../proto/gen/swarm/v1/TaskMove.js';
import { isDesiredToRun } from '../task/state.js';
import type { Task } from '../../proto/types.js';

export interface MovesByOutcome {
  moved: TaskMove[];
  /** Moves that the managers abandoned: the new node has no room any more, or the replacement failed there. */
  abandoned: TaskMove[];
  waiting: TaskMove[];
}

/**
 * A move is done once the old task is gone or told to stop. It is pending while the task still has its request to move
 * (`relocation`).
 */
export function classifyMoves(moves: readonly TaskMove[], tasks: readonly Task[]): MovesByOutcome {
  const byId = new Map(tasks.map((task) => [task.id, task]));
  const outcomes: MovesByOutcome = { moved: [], abandoned: [], waiting: [] };
  for (const move of moves) {
    const task = byId.get(move.task_id);
    const list =
      !task || !isDesiredToRun(task) ? outcomes.moved : task.relocation ? outcomes.waiting : outcomes.abandoned;
    list.push(move);
  }
  return outcomes;
}
