/**
 * Predicts the downtime of a service during an update, while its old tasks still occupy their resources. "Room" means
 * free resources on a node, and a "successor" is the new task that replaces an old one.
 */
import { mountsOriginal } from '../../../model/host-paths/conversion.js';
import type { ServiceDowntime } from '../../../proto/gen/swarm/v1/ServiceDowntime.js';
import type { Service, Task } from '../../../proto/types.js';
import { predictDowntime, listExpectedTasks } from '../../rules/disruption/downtime.js';
import { TaskRequirements } from '../../rules/placement/task-requirements.js';
import { fitsOnInactiveNode } from '../../rules/placement/inactive-nodes.js';
import { findStopFirstReason } from '../../rules/volumes/task-order.js';
import type { StoreView } from '../../store/types.js';
import type { ClusterState } from './cluster-state.js';
import { isPlaced, type SlotForecast } from './forecast.js';

export interface PredictedTaskChanges {
  /** Running or starting tasks that are replaced. */
  restarted: Task[];
  /** Running or starting tasks without a successor. */
  stopped: Task[];
  /** The new tasks: first the successors of `restarted`, in the same order. */
  added: Task[];
}

export function toTaskChanges(slots: readonly SlotForecast[]): PredictedTaskChanges {
  const replaced = slots.filter(({ before, created }) => created && before.length > 0);
  const filled = slots.filter(({ before, created }) => created && before.length === 0);
  return {
    restarted: replaced.flatMap(({ before }) => before.slice(-1)),
    stopped: slots.flatMap(({ before, after }) => (after.length === 0 ? before : [])),
    added: [...replaced, ...filled].flatMap(({ created }) => created ?? []),
  };
}

export interface PredictedServiceUpdate {
  service: Service;
  taskChanges: PredictedTaskChanges;
}

/** The store and the scheduler's nodes before any task has stopped. */
type StateBefore = Pick<ClusterState, 'view' | 'nodes' | 'resetTask'>;

export type UpdateAction = 'update' | 'rollback';

/**
 * Returns how many old tasks must stop first although the update order is start-first, because their successors do not
 * fit beside them, or write to the same volume.
 */
export function countStopFirstTasks(
  state: StateBefore,
  { service, taskChanges }: PredictedServiceUpdate,
  action: UpdateAction,
): number {
  if (taskChanges.added.length === 0 || service.spec[`${action}_config`]?.order !== 'start_first') return 0;
  const writers = taskChanges.restarted.filter((task) => findStopFirstReason(task, service, state.view));
  return writers.length > 0 ? writers.length : countWithoutRoom(state, taskChanges);
}

/**
 * Returns the downtimes that the update will cause, if any. Tasks without a successor stop at once, so only the other
 * tasks can serve during the update.
 */
export function predictUpdateDowntime(
  state: StateBefore,
  { service, taskChanges }: PredictedServiceUpdate,
  action: UpdateAction,
): ServiceDowntime[] {
  const { restarted, stopped, added } = taskChanges;
  // Canaries start beside the old tasks, and serve while the others are replaced.
  if (added.length === 0 || (action === 'update' && service.spec.canary)) return [];
  const stopping = new Set(stopped.map(({ id }) => id));
  const serving = listExpectedTasks(state.view, service).filter(({ id }) => !stopping.has(id));
  if (serving.length === 0) {
    // No serving task gets a successor, as when a global service moves to other nodes. The counts "1 of 1" stand for
    // all tasks.
    const overrides = { exclusion: { code: 'no_successor' }, servingTasks: 1, affectedTasks: 1 } as const;
    return predictDowntime(state.view, service, action, stopped, overrides);
  }
  const slots = new Set(restarted.map(({ slot, node_id }) => slot || node_id));
  const replaced = serving.filter(({ slot, node_id }) => slots.has(slot || node_id));
  const lacksRoom = countWithoutRoom(state, taskChanges) === restarted.length;
  return predictDowntime(state.view, service, action, replaced, { servingTasks: serving.length, lacksRoom });
}

/** Returns the downtime of a service that mounts one of these folders. Their conversion stops it, whatever its order. */
export function predictConversionDowntime(
  view: StoreView,
  service: Service,
  folders: readonly string[],
): ServiceDowntime[] {
  const stored = view.services.get(service.id);
  const subject = stored && folders.find((path) => mountsOriginal(stored.spec, { path }));
  if (subject === undefined) return [];
  const exclusion = { code: 'conversion', subject } as const;
  return predictDowntime(view, service, 'conversion', listExpectedTasks(view, service), { exclusion, isForced: true });
}

/** Whether the forecast has found no node for the new version, not even an old task's. Such an update stops no task. */
export const fitsNowhere = ({ taskChanges: { stopped, added } }: PredictedServiceUpdate): boolean =>
  stopped.length === 0 && !added.some(isPlaced);

export const waitsForInactiveNode = ({ taskChanges }: PredictedServiceUpdate, view: StoreView): boolean => {
  const [[old], [successor]] = [taskChanges.restarted, taskChanges.added];
  return old !== undefined && successor !== undefined && fitsOnInactiveNode(view, successor, old);
};

const getRequirementsBesideOld = (task: Task, view: StoreView): TaskRequirements =>
  TaskRequirements.forTask({ ...task, follows: '' }, view);

/** Returns for how many restarted tasks a successor does not fit beside them. */
function countWithoutRoom(state: StateBefore, { restarted, added: [first] }: PredictedTaskChanges): number {
  if (!first || restarted.length === 0) return 0;
  const requirements = getRequirementsBesideOld(first, state.view);
  const fitsOnNode = (nodeId: string): boolean => {
    const node = state.nodes.get(nodeId);
    return node !== undefined && requirements.fits(node);
  };
  if (first.node_id !== '') return restarted.filter((task) => !fitsOnNode(task.node_id)).length;
  return [...state.nodes.keys()].some(fitsOnNode) ? 0 : restarted.length;
}

/**
 * Reserves a node for the first task that starts beside the old ones, since the next service of a deploy cannot use
 * those resources. Returns that task, which the caller must later remove from `state`.
 */
export function reserveRoom(
  state: StateBefore,
  { service, taskChanges }: PredictedServiceUpdate,
  action: UpdateAction,
): Task[] {
  const { restarted, added } = taskChanges;
  const first = service.spec[`${action}_config`]?.order === 'start_first' ? added[0] : added[restarted.length];
  if (!first?.spec.resources?.reservations) return [];
  const requirements = getRequirementsBesideOld(first, state.view);
  const node = [...state.nodes.values()].find(
    (candidate) => ['', candidate.id].includes(first.node_id) && requirements.fits(candidate),
  );
  if (!node) return [];
  state.resetTask(first.id, { ...first, node_id: node.id, status: { ...first.status, state: 'assigned' } });
  return [first];
}
