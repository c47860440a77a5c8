/** Resolves a start-first update that has no place for both the old task and the new one. It would wait forever. */
import type { Millis } from '../../../lib/clock.js';
import { taskReason } from '../../../model/reasons.js';
import { isWanted } from '../../../model/task/state.js';
import type { Service, Task } from '../../../proto/types.js';
import { fitsOn } from '../../rules/placement/place.js';
import { STOPPED_FIRST, type Plan } from '../../rules/tasks/plan.js';
import { rulesOf } from '../../rules/tasks/update-rules.js';
import type { StoreView } from '../../store/types.js';
import { stopVoluntarily } from './voluntary-stop.js';

const CHECK_MS: Millis = 10_000; // no event reports that tasks of other services have freed room

/**
 * Lets the successor follow the old task if it fits in that task's place. The successor is prepared there before the
 * old task stops. As many tasks do this at once as the service's updates replace. If they replace all at once, only one
 * does, because a user who chooses start-first wants a service without interruptions.
 */
export function makeWay(plan: Plan, service: Service, old: Task, successor: Task): void {
  const { view } = plan;
  const { parallelism } = rulesOf(service);
  const gapsMax = parallelism === Infinity ? 1 : parallelism;
  if (!isInTheWay(view, old, successor) || gapsOf(service, view) + plan.gaps >= gapsMax)
    return plan.wake(plan.now + CHECK_MS);
  plan.gaps++;
  if (successor.status.state === 'new') stopVoluntarily(plan, old, STOPPED_FIRST);
  else plan.follow(successor, old);
}

/** Whether the old task occupies what the successor waits for: room on its node, a port, or addresses. */
function isInTheWay(view: StoreView, old: Task, successor: Task): boolean {
  if (successor.status.state === 'new') return old.networks.length > 0;
  const isOnAnotherNode = successor.node_id !== '' && successor.node_id !== old.node_id;
  return !isOnAnotherNode && fitsOn(view, successor, old.node_id, old);
}

/** Returns how many slots have no running task because their old one stopped first, or will soon have none. */
function gapsOf(service: Service, view: StoreView): number {
  const open = new Set<number | string>();
  for (const task of view.tasks.byService(service.id)) {
    const slot = task.slot || task.node_id;
    if (task.running_since !== '') open.delete(slot);
    const isStopped = taskReason(task.status) === 'stopped_first' && !isWanted(task) && task.desired_state !== 'remove';
    const follows = isWanted(task) && task.follows !== '' && !task.prepared_ahead && task.running_since === '';
    if (isStopped || follows) open.add(slot);
  }
  return open.size;
}
