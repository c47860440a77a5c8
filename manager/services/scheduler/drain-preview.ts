/** Predicts where the tasks of a node would go if it were drained, and which services would be unavailable. */
import type { Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import type { PausableWork } from '../../../lib/slices.js';
import { getNodeName } from '../../../model/node/name.js';
import { getTaskReason } from '../../../model/reasons.js';
import { formatTaskName } from '../../../model/task/name.js';
import { isBeingMoved } from '../../../model/volume/activity.js';
import { listVolumesUsedByTask } from '../../../model/volume/binding.js';
import { isAwaitingStandbySync, isStandby, isStandbyInSync } from '../../../model/volume/standby.js';
import type { DrainPreview } from '../../../proto/gen/swarm/v1/DrainPreview.js';
import type { DrainedTask } from '../../../proto/gen/swarm/v1/DrainedTask.js';
import type { ServiceDowntime } from '../../../proto/gen/swarm/v1/ServiceDowntime.js';
import type { Node, Service, Task } from '../../../proto/types.js';
import { completeDowntimes, predictDowntime } from '../../rules/disruption/downtime.js';
import { fitsOnInactiveNode } from '../../rules/placement/inactive-nodes.js';
import { formatNodeName } from '../../rules/volumes/find.js';
import { awaitsStandby, movesWithVolume } from '../../rules/volumes/slot-volumes.js';
import { createStoreDraft } from '../../store/draft.js';
import type { StoreView } from '../../store/types.js';
import { Forecast, isLive, isPlaced } from './forecast.js';

/**
 * `timeToDeadline` is the time until the drain's deadline. It affects only the downtimes: the tasks' fates are those
 * before the deadline.
 */
export function* previewDrain(
  view: StoreView,
  node: Node,
  now: Millis,
  timeToDeadline: Millis = Infinity,
): PausableWork<DrainPreview> {
  // The tasks that the drain affects. A database's standby server is omitted, since the leader replaces it separately.
  const live = [...view.tasks.byNode(node.id)].filter((task) => isLive(task) && !isStandby(task.service_labels));
  const successors = yield* findSuccessors(view, node, live, now);
  // A deadline may pass before the standby is in sync, which is the longer downtime.
  const mayCatchUp = timeToDeadline === Infinity && node.status.state !== 'down';
  /** Slot 0 is that of a global service's tasks, which simply stop. */
  const predictFate = (task: Task): Partial<DrainedTask> => {
    if (task.slot === 0) return { fate: 'stops' };
    const owner = view.tasks.get(task.owner_task?.id ?? '');
    if (owner) return predictFate(owner);
    if (movesWithVolume(task, view) || (mayCatchUp && awaitsStandby(task, view))) return { fate: 'follows_volume' };
    const successor = successors.get(task.id);
    if (!successor) return { fate: 'stops' };
    if (successor.id !== task.id) return describePlacement(successor, view);
    return awaitsStandby(task, view)
      ? { fate: 'awaits_volume', reason: 'its standby is not in sync' }
      : { fate: 'no_place', reason: successor.move_failure || 'its update has to go on first' };
  };
  const waitsForOtherNode = (task: Task): boolean => {
    const successor = successors.get(task.id);
    return successor !== undefined && !isPlaced(successor) && fitsOnInactiveNode(view, successor, task, node.id);
  };
  const classifyTask = (task: Task): TaskFate => {
    const { fate = 'moves' } = predictFate(task);
    const stays = fate === 'no_place' || fate === 'awaits_volume';
    return stays && timeToDeadline === Infinity && waitsForOtherNode(task) ? 'moves_later' : fate;
  };
  return {
    tasks: live
      .filter(({ service_id }) => view.services.get(service_id))
      .map((task) => ({ name: formatTaskName(task), fate: 'moves', to_node: '', reason: '', ...predictFate(task) })),
    downtimes: predictDrainDowntimes(view, node, timeToDeadline, Map.groupBy(live, classifyTask)),
  };
}

/**
 * Drains the node in a forecast. Returns, by the id of each of `tasks`, the newest task of its slot. That is the task
 * itself if nothing replaces it.
 */
function* findSuccessors(
  view: StoreView,
  node: Node,
  tasks: readonly Task[],
  now: Millis,
): PausableWork<Map<string, Task | undefined>> {
  const draft = createStoreDraft(view);
  draft.nodes.put({ ...node, spec: { ...node.spec, availability: 'drain', drain_deadline: '' } });
  // A new drain tries failed moves again.
  for (const task of tasks) if (task.move_failure !== '') draft.tasks.put({ ...task, move_failure: '' });
  const forecast = yield* Forecast.load(draft, now);
  const services = [...new Set(tasks.flatMap(({ slot, service_id }) => (slot && view.services.get(service_id)) || []))];
  for (const service of services) forecast.putService(service);
  yield* forecast.reconcile();
  const findNewest = ({ service_id, slot, canary }: Task): Task | undefined =>
    draft.tasks.bySlot(service_id, slot).findLast((task) => isLive(task) && task.canary === canary);
  const hasMoved = (task: Task): boolean => {
    const newest = findNewest(task);
    return !newest || (isPlaced(newest) && newest.node_id !== node.id);
  };
  yield* forecast.settle(() => tasks.every(hasMoved));
  return new Map(tasks.map((task) => [task.id, findNewest(task)]));
}

function describePlacement(successor: Task, view: StoreView): Partial<DrainedTask> {
  const { status, node_id } = successor;
  if (isPlaced(successor)) return { to_node: formatNodeName(view, node_id) };
  return { fate: getTaskReason(status) === 'awaits_volume' ? 'awaits_volume' : 'no_place', reason: status.err };
}

/**
 * The node's tasks, by what the drain does to them: a task `moves` to another node, `stops` without a successor, has
 * `no_place` elsewhere, can run only where its data is (`awaits_volume`), or is taken along by the move of its volume
 * (`follows_volume`). A task `moves_later` if its only other place is on a paused or drained node.
 */
type TasksByFate = ReadonlyMap<TaskFate, readonly Task[]>;
type TaskFate = DrainedTask['fate'] | 'moves_later';

const STAYING_REASONS = [
  ['awaits_volume', 'data_on_node'],
  ['no_place', 'no_other_node'],
] as const;
const DEADLINE_REASONS = [...STAYING_REASONS, ['follows_volume', 'data_not_moved']] as const;

/**
 * Predicts which services are unavailable for some time. If `timeToDeadline` is Infinity, tasks that cannot move keep
 * running.
 */
function predictDrainDowntimes(
  view: StoreView,
  node: Node,
  timeToDeadline: Millis,
  tasks: TasksByFate,
): ServiceDowntime[] {
  const ids = new Set([...tasks.values()].flat().map(({ service_id }) => service_id));
  const services = [...ids].flatMap((id) => view.services.get(id) ?? []);
  return completeDowntimes(
    view,
    services.flatMap((service) =>
      [
        ...predictAfterReturn(view, service, node, tasks),
        ...predictForService(view, service, getNodeName(node), timeToDeadline, tasks),
      ].slice(0, 1),
    ),
  );
}

/** A drain gives up the tasks of a node that is down. Those that cannot move would have run again on its return. */
function predictAfterReturn(view: StoreView, service: Service, node: Node, tasks: TasksByFate): ServiceDowntime[] {
  if (node.status.state !== 'down') return [];
  const returned = createStoreDraft(view);
  returned.nodes.put({ ...node, status: { ...node.status, state: 'ready' } });
  for (const task of view.tasks.byNode(node.id))
    if (task.service_id === service.id) returned.tasks.put({ ...task, status: { ...task.status, unheard: false } });
  const mayBeRestored = (task: Task): boolean =>
    listVolumesUsedByTask(task, view).some(({ policy }) => policy.on_loss === 'restore');
  return STAYING_REASONS.flatMap(([fate, code]) => {
    const staying = (tasks.get(fate) ?? []).filter((task) => !mayBeRestored(task));
    return predictDowntime(returned, service, 'drain', staying, { node: getNodeName(node), exclusion: { code } });
  });
}

/** Returns the possible downtimes, the longest first. */
function predictForService(
  view: StoreView,
  service: Service,
  nodeName: string,
  timeToDeadline: Millis,
  tasks: TasksByFate,
): ServiceDowntime[] {
  const select = (...fates: TaskFate[]): Task[] => fates.flatMap((fate) => tasks.get(fate) ?? []);
  const findServiceTask = (fate: TaskFate): Task | undefined =>
    select(fate).find(({ service_id }) => service_id === service.id);
  // A move is finished only after the new task has run for `move_trial_ms`. A shorter deadline passes before that, and
  // so stops the moving tasks too.
  const interrupted = timeToDeadline < limits.move_trial_ms ? select('moves', 'follows_volume') : [];
  const overdue = timeToDeadline === Infinity ? [] : [...select('no_place', 'awaits_volume'), ...interrupted];
  /** Why the tasks that are stopped at the deadline could not move. */
  const reasonCode = DEADLINE_REASONS.find(([fate]) => findServiceTask(fate))?.[1] ?? 'deadline';
  const taskMovingWithVolume = findServiceTask('follows_volume');
  const [volume] = taskMovingWithVolume ? listVolumesUsedByTask(taskMovingWithVolume, view) : [];
  const isSwitchover =
    volume !== undefined && (isStandbyInSync(volume) || (isAwaitingStandbySync(volume) && !isBeingMoved(volume)));
  return [
    ...predictDowntime(view, service, 'drain', select('stops'), { node: nodeName }),
    ...predictDowntime(view, service, 'drain', overdue, {
      node: nodeName,
      exclusion: { code: reasonCode },
      isAtDeadline: true,
    }),
    ...predictDowntime(view, service, 'volume_move', select('follows_volume'), {
      exclusion: { code: isSwitchover ? 'switchover' : 'volume_move', subject: volume?.name ?? '' },
    }),
    ...predictDowntime(view, service, 'move', select('moves')),
    ...predictDowntime(view, service, 'move', select('moves', 'moves_later'), { isDeferred: true }),
  ];
}
