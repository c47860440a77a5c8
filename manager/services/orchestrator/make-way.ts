/**
 * Falls back to stop-first when a start-first update has no room for both the old task and its successor. Otherwise the
 * update would wait forever.
 */
import type { Millis } from '../../../lib/clock.js';
import { taskReason } from '../../../model/reasons.js';
import { isWanted } from '../../../model/task/state.js';
import type { Service, Task } from '../../../proto/types.js';
import { fitsOn } from '../../rules/placement/place.js';
import { STOPPED_FIRST, type Plan } from '../../rules/tasks/plan.js';
import { rulesOf } from '../../rules/tasks/update-rules.js';
import type { StoreView } from '../../store/types.js';
import { stopVoluntarily } from './voluntary-stop.js';

const CHECK_MS: Millis = 10_000; // no event reports that other services have freed resources

/**
 * If the successor fits in the old task's place, lets it take that place: it is prepared there, and then the old task
 * stops. This leaves a gap without a running task, so at most the update's `parallelism` slots do it at once. With
 * unlimited parallelism only one does, since a user who chooses start-first wants no interruption.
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

/** Whether the old task holds what the successor waits for: resources on its node, a port, or addresses. */
function isInTheWay(view: StoreView, old: Task, successor: Task): boolean {
  if (successor.status.state === 'new') return old.networks.length > 0;
  const isOnAnotherNode = successor.node_id !== '' && successor.node_id !== old.node_id;
  return !isOnAnotherNode && fitsOn(view, successor, old.node_id, old);
}

/** Returns how many slots have no running task, or soon will have none, because their old task stops first. */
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
