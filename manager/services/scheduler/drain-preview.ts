/** Predicts where the tasks of a node would go if it were drained. */
import type { Millis } from '../../../lib/clock.js';
import { groupBy } from '../../../lib/group-by.js';
import { type PausableWork } from '../../../lib/slices.js';
import { getNodeName } from '../../../model/node/name.js';
import { getTaskReason } from '../../../model/reasons.js';
import { isGlobal } from '../../../model/service/job-runs.js';
import { formatTaskName } from '../../../model/task/name.js';
import { isStandby } from '../../../model/volume/standby.js';
import type { DrainPreview } from '../../../proto/gen/swarm/v1/DrainPreview.js';
import type { DrainedTask } from '../../../proto/gen/swarm/v1/DrainedTask.js';
import type { Node, Service, Task } from '../../../proto/types.js';
import { resolveSlotVersion } from '../../rules/tasks/slot-version.js';
import { movesWithVolume } from '../../rules/volumes/slot-volumes.js';
import { createStoreDraft } from '../../store/draft.js';
import type { StoreView } from '../../store/types.js';
import { ClusterState } from './cluster-state.js';
import { predictDrainDowntimes } from './drain-downtime.js';
import { scheduleForPreview, addDraftVolumes } from './preview.js';
import type { SchedulingDecision } from './schedule.js';
import { createPreviewTask, isLive } from './task-changes.js';

/**
 * Places all successors at once. A real drain moves them a few at a time, so among equally good nodes the result may
 * differ. `drainTime` is the time until the drain's deadline.
 */
export function* previewDrain(
  view: StoreView,
  node: Node,
  now: Millis,
  drainTime: Millis = Infinity,
): PausableWork<DrainPreview> {
  const draft = createStoreDraft(view);
  draft.nodes.put({ ...node, spec: { ...node.spec, availability: 'drain' } });
  const state = yield* ClusterState.load(draft, { now: () => now });
  // A database's standby is omitted, since the leader replaces it separately.
  const live = [...view.tasks.byNode(node.id)].filter((task) => isLive(task) && !isStandby(task.service_labels));
  const successors = new Map<Task, Task>();
  const changes = [...groupBy(live, ({ service_id }) => service_id)].flatMap(([id, tasks]) => {
    const service = view.services.get(id);
    if (!service || isGlobal(service)) return [];
    const leaving = tasks.filter((task) => !task.owner_task && !movesWithVolume(task, view));
    for (const [index, task] of leaving.entries())
      successors.set(task, createSuccessor(task, service, view, now, index));
    const newTasks = leaving.flatMap((task) => successors.get(task) ?? []);
    return [
      { service, succession: { restarted: leaving, stopped: [], leaving, coming: newTasks, created: newTasks.length } },
    ];
  });
  for (const task of successors.keys()) state.resetTask(task.id, undefined);
  for (const task of successors.values()) state.resetTask(task.id, task);
  yield* addDraftVolumes(draft, changes);
  const decisions = yield* scheduleForPreview(state, now);
  const predictFate = (task: Task): Partial<DrainedTask> => {
    const owner = view.tasks.get(task.owner_task?.id ?? '');
    if (owner && task.slot > 0) return predictFate(owner);
    const successor = successors.get(task);
    if (successor) return describePlacement(decisions.get(successor.id));
    return { fate: task.slot > 0 && movesWithVolume(task, view) ? 'follows_volume' : 'stops' };
  };
  return {
    tasks: live
      .filter(({ service_id }) => view.services.get(service_id))
      .map((task) => ({ name: formatTaskName(task), fate: 'moves', to_node: '', reason: '', ...predictFate(task) })),
    downtimes: predictDrainDowntimes(
      view,
      node,
      drainTime,
      groupBy(live, (task) => predictFate(task).fate ?? 'moves'),
    ),
  };
}

function createSuccessor({ slot }: Task, service: Service, view: StoreView, now: Millis, index: number): Task {
  const slotTasks = [...view.tasks.bySlot(service.id, slot)];
  return createPreviewTask(resolveSlotVersion(slotTasks, service, view), view, now, index, { slot }, slotTasks);
}

function describePlacement(decision: SchedulingDecision | undefined): Partial<DrainedTask> {
  if (decision?.node) return { to_node: getNodeName(decision.node) };
  const status = decision?.to.status;
  const isAwaitingVolume = status !== undefined && getTaskReason(status) === 'awaits_volume';
  return { fate: isAwaitingVolume ? 'awaits_volume' : 'no_place', reason: status?.err ?? '' };
}
