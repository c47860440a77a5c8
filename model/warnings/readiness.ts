/** Says which tasks of a list fail their readiness check. The list itself has too little room for the reason. */
import { groupBy } from '../../lib/group-by.js';
import type { Task } from '../../proto/types.js';
import { taskReason } from '../reasons.js';
import { runsReady } from '../task/readiness.js';
import { isWanted } from '../task/state.js';

/** Returns one line for each service with such tasks, and another if none is ready. `isAll`: no task is left out. */
export function readinessWarnings(tasks: readonly Task[], isAll: boolean): string[] {
  const wanted = tasks.filter(isWanted).sort((a, b) => a.slot - b.slot);
  return [...groupBy(wanted, (task) => task.service_name)].flatMap(([name, own]) => {
    const [first, ...others] = own.filter(({ status }) => taskReason(status) === 'not_ready');
    if (!first) return [];
    const more = others.length === 0 ? '' : ` (and ${others.length} more)`;
    const why = `${name}.${first.slot || first.node_id}${more} is ${first.status.err}`;
    return isAll && !own.some(runsReady) ? [why, `no task of ${name} is ready, so it gets no connections`] : [why];
  });
}
