/** Predicts where the tasks of a node would go if it were drained. */
import type { Millis } from '../../../lib/clock.js';
import { groupBy } from '../../../lib/group-by.js';
import { type Steps } from '../../../lib/slices.js';
import { nodeName } from '../../../model/node/name.js';
import { taskReason } from '../../../model/reasons.js';
import { isGlobal } from '../../../model/service/job-runs.js';
import { taskName } from '../../../model/task/name.js';
import { isStandby } from '../../../model/volume/standby.js';
import type { DrainPreview } from '../../../proto/gen/swarm/v1/DrainPreview.js';
import type { DrainedTask } from '../../../proto/gen/swarm/v1/DrainedTask.js';
import type { Node, Service, Task } from '../../../proto/types.js';
import { versionFor } from '../../rules/tasks/slot-version.js';
import { movesWithVolume } from '../../rules/volumes/slot-volumes.js';
import { draftOf } from '../../store/draft.js';
import type { StoreView } from '../../store/types.js';
import { ClusterState } from './cluster-state.js';
import { predictDrainDowntimes } from './drain-downtime.js';
import { decisionsIn, draftVolumes } from './preview.js';
import type { Decision } from './schedule.js';
import { arriving, isLive } from './succession.js';

/**
 * Places all successors at once. A real drain moves them a few at a time, so among equally good nodes the result may
 * differ. `drainTime` is the time until the drain's deadline.
 */
export function* previewDrain(
  view: StoreView,
  node: Node,
  now: Millis,
  drainTime: Millis = Infinity,
): Steps<DrainPreview> {
  const draft = draftOf(view);
  draft.nodes.put({ ...node, spec: { ...node.spec, availability: 'drain' } });
  const state = yield* ClusterState.of(draft, { now: () => now });
  // A database's standby is omitted, since the leader replaces it separately.
  const live = [...view.tasks.byNode(node.id)].filter((task) => isLive(task) && !isStandby(task.service_labels));
  const successors = new Map<Task, Task>();
  const changes = [...groupBy(live, ({ service_id }) => service_id)].flatMap(([id, tasks]) => {
    const service = view.services.get(id);
    if (!service || isGlobal(service)) return [];
    const leaving = tasks.filter((task) => !task.owner_task && !movesWithVolume(task, view));
    for (const [at, task] of leaving.entries()) successors.set(task, successorOf(task, service, view, now, at));
    const coming = leaving.flatMap((task) => successors.get(task) ?? []);
    return [{ service, succession: { restarted: leaving, stopped: [], leaving, coming, created: coming.length } }];
  });
  for (const task of successors.keys()) state.restore(task.id, undefined);
  for (const task of successors.values()) state.restore(task.id, task);
  yield* draftVolumes(draft, changes);
  const decisions = yield* decisionsIn(state, now);
  const fateOf = (task: Task): Partial<DrainedTask> => {
    const owner = view.tasks.get(task.owner_task?.id ?? '');
    if (owner && task.slot > 0) return fateOf(owner);
    const next = successors.get(task);
    if (next) return placed(decisions.get(next.id));
    return { fate: task.slot > 0 && movesWithVolume(task, view) ? 'follows_volume' : 'stops' };
  };
  return {
    tasks: live
      .filter(({ service_id }) => view.services.get(service_id))
      .map((task) => ({ name: taskName(task), fate: 'moves', to_node: '', reason: '', ...fateOf(task) })),
    downtimes: predictDrainDowntimes(
      view,
      node,
      drainTime,
      groupBy(live, (task) => fateOf(task).fate ?? 'moves'),
    ),
  };
}

function successorOf({ slot }: Task, service: Service, view: StoreView, now: Millis, at: number): Task {
  const before = [...view.tasks.bySlot(service.id, slot)];
  return arriving(versionFor(before, service, view), view, now, at, { slot }, before);
}

function placed(decision: Decision | undefined): Partial<DrainedTask> {
  if (decision?.node) return { to_node: nodeName(decision.node) };
  const status = decision?.to.status;
  const isOfData = status !== undefined && taskReason(status) === 'awaits_volume';
  return { fate: isOfData ? 'awaits_volume' : 'no_place', reason: status?.err ?? '' };
}
