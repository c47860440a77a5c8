/** The progress of a stopped service. It has converged when none of its tasks runs, regardless of its update status. */
import type { Service, Task } from '../../proto/types.js';
import { isAtLeast, isTerminal, isWanted } from '../task/state.js';
import { isLost, type Observed, type Verdict } from './observed.js';

export function assessStop(seen: Observed, { id }: Service): Verdict {
  const open = [...(seen.tasks.get(id)?.values() ?? [])].filter(mayRun);
  const running = open.filter((task) => !isLost(seen, task)).length;
  return {
    phase: seen.synced && running === 0 ? 'converged' : 'waiting',
    running,
    wanted: 0,
    rollingBack: false,
    slots: [],
    message: '',
    stopped: { unreachable: open.length - running },
  };
}

const mayRun = (task: Task): boolean =>
  !isTerminal(task.status.state) && (isWanted(task) || isAtLeast(task.status.state, 'assigned'));
