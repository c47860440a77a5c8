/**
 * Returns the progress of stopping a service, for a client that waits for it. `observed` is the client's copy of the
 * cluster's tasks and nodes, which a watch keeps current. The service has converged when none of its tasks runs,
 * regardless of its update status. `observed.synced` says that the watch has delivered its initial snapshot.
 */
import type { Service, Task } from '../../proto/types.js';
import { isAtLeast, isTerminal, isDesiredToRun } from '../task/state.js';
import { isOnDownNode, type ObservedState, type ConvergenceVerdict } from './observed.js';

export function assessStop(observed: ObservedState, { id }: Service): ConvergenceVerdict {
  const active = [...(observed.tasks.get(id)?.values() ?? [])].filter(mayRun);
  const running = active.filter((task) => !isOnDownNode(observed, task)).length;
  return {
    phase: observed.synced && running === 0 ? 'converged' : 'waiting',
    running,
    wanted: 0,
    rollingBack: false,
    slots: [],
    message: '',
    stopped: { unreachable: active.length - running },
  };
}

const mayRun = (task: Task): boolean =>
  !isTerminal(task.status.state) && (isDesiredToRun(task) || isAtLeast(task.status.state, 'assigned'));
