import type { Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { mapLazily } from '../../../lib/listing.js';
import { describeNextRun } from '../../../model/service/schedule.js';
import { formatTaskName } from '../../../model/task/name.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import type { ListRequest } from '../../../proto/gen/swarm/v1/ListRequest.js';
import type { Service, Task } from '../../../proto/types.js';
import { filterTasks } from '../../rules/objects/filters.js';
import { redactTask } from '../../rules/objects/redact.js';
import { resolveNode, resolveService, resolveTask } from '../../rules/objects/resolve.js';
import { exitedOnItsOwn, isTaskOutdated, createTask } from '../../rules/tasks/task.js';
import type { Store, StoreView } from '../../store/types.js';

/**
 * The filter for tasks that match their service's current specification. The docker command uses it to wait after each
 * change of a service.
 */
const UP_TO_DATE_FILTER = '_up-to-date';

/** Serves the users' requests for tasks, which are read-only. */
export class TaskApi {
  readonly #store: Store;

  constructor(store: Store) {
    this.#store = store;
  }

  get(ref: string): Task {
    return redactTask(this.getUnredacted(ref));
  }

  /** Includes the fields that no response may show. */
  getUnredacted(ref: string): Task {
    return resolveTask(this.#store.view, ref);
  }

  /** Returns the stored task with this name or id. For a service, returns the task that most needs an explanation. */
  findTaskToExplain(ref: string, now: Millis): Task {
    const { view } = this.#store;
    const service = view.services.get(ref) ?? view.services.byName(ref);
    if (!service) return this.getUnredacted(ref);
    const newestTasks = [...listNewestTasks(view.tasks.byService(service.id))];
    const first = newestTasks.sort((a, b) => rankUrgency(b) - rankUrgency(a) || a.slot - b.slot)[0];
    if (first) return first;
    const why = explainMissingTasks(service);
    if (why !== undefined) throw swarmError('NO_TASKS', { name: service.spec.name, why });
    // The service has no tasks because no node meets its constraints. Explaining a hypothetical task shows why.
    const task = createTask({ view, newId: () => '', now }, service, {}, { desired_state: 'running' });
    return { ...task, status: { ...task.status, state: 'pending', message: '', reason_code: '' } };
  }

  /**
   * The filters `service` and `node` accept an id, a name or an id prefix. Throws if the object does not exist. The
   * one-off tasks of `swarm run`, which have `task.run` set, are left out.
   */
  list(request: ListRequest): Iterable<Task> {
    const { view } = this.#store;
    const { [UP_TO_DATE_FILTER]: upToDate, ...filters } = request.filters;
    if (filters.service)
      filters.service = { values: filters.service.values.map((ref) => resolveService(view, ref).id) };
    if (filters.node) filters.node = { values: filters.node.values.map((ref) => resolveNode(view, ref).id) };
    const matching = filterTasks(listCandidateTasks(view, filters.service?.values, filters.node?.values), { filters });
    const matchesUpToDate = (task: Task): boolean =>
      upToDate?.values.some((value) => ['true', '1'].includes(value) === isUpToDate(task, view)) ?? true;
    return mapLazily(
      matching.filter((task) => !task.run && matchesUpToDate(task)),
      redactTask,
    );
  }
}

/** Returns undefined if the only explanation is that no node meets the service's constraints. */
function explainMissingTasks({ spec, stopped, schedule_status: status }: Service): string | undefined {
  if (stopped) return 'it is stopped';
  if (status && spec.schedule === status.schedule) return `it ${describeNextRun(status)}`;
  if (spec.mode.global || spec.mode.global_job) return undefined;
  return spec.mode.replicated?.replicas === 0 ? 'it is scaled to 0' : 'they are about to be made';
}

/**
 * Returns the newest task of each slot, or of each node for a global service. Skips tasks that a rolling update has
 * created ahead of their turn (`prepared_ahead`).
 */
function listNewestTasks(tasks: Iterable<Task>): Iterable<Task> {
  const newest = new Map<string, Task>();
  for (const task of tasks) {
    if (task.prepared_ahead) continue;
    const name = formatTaskName(task);
    const other = newest.get(name);
    if (!other || other.created_at <= task.created_at) newest.set(name, task);
  }
  return newest.values();
}

/**
 * Higher is more urgent: first tasks that should run but do not, then tasks that exited without a successor, then
 * running tasks, and last all others.
 */
function rankUrgency(task: Task): number {
  const { state } = task.status;
  if (isDesiredToRun(task)) return state === 'running' ? 1 : 3;
  return exitedOnItsOwn(task) && (task.job_iteration === null || state !== 'complete') ? 2 : 0;
}

/**
 * Whether the task runs its service's current spec. Canaries, tasks created ahead of their turn, and tasks whose engine
 * has not confirmed their health do not count. Otherwise the docker command would report success while old tasks still
 * serve.
 */
function isUpToDate(task: Task, view: StoreView): boolean {
  const service = view.services.get(task.service_id);
  const isUnconfirmed = task.status.unconfirmed && task.status.state === 'running';
  return (
    service !== undefined &&
    !task.canary &&
    !task.prepared_ahead &&
    !isUnconfirmed &&
    !isTaskOutdated(task, service, view)
  );
}

/**
 * Iterates over the smallest set of tasks that an index provides: those of the services, else those of the nodes, else
 * all.
 */
function* listCandidateTasks(
  view: StoreView,
  services: string[] | undefined,
  nodes: string[] | undefined,
): Iterable<Task> {
  if (services) for (const id of new Set(services)) yield* view.tasks.byService(id);
  else if (nodes) for (const id of new Set(nodes)) yield* view.tasks.byNode(id);
  else yield* view.tasks.values();
}
