/** Sorts the requested moves of tasks to other nodes by their outcome. */
import type { TaskMove } from '../../proto/gen/swarm/v1/TaskMove.js';
import { isWanted } from '../task/state.js';
import type { Task } from '../../proto/types.js';

export interface MovesSeen {
  moved: TaskMove[];
  /** Moves that the managers abandoned: the new node has no room any more, or the replacement failed there. */
  stayed: TaskMove[];
  waiting: TaskMove[];
}

export function seeMoves(moves: readonly TaskMove[], tasks: readonly Task[]): MovesSeen {
  const byId = new Map(tasks.map((task) => [task.id, task]));
  const seen: MovesSeen = { moved: [], stayed: [], waiting: [] };
  for (const move of moves) {
    const task = byId.get(move.task_id);
    const list = !task || !isWanted(task) ? seen.moved : task.relocation ? seen.waiting : seen.stayed;
    list.push(move);
  }
  return seen;
}
