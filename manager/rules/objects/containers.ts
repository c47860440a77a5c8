/**
 * Resolves what users type (a service, task or container) to the containers of tasks, for commands such as `exec` and
 * `cp`, and decides whether access to them is turned off.
 */
import { hasCode, swarmError } from '../../../lib/errors.js';
import { forEachInSteps, type PausableWork } from '../../../lib/slices.js';
import { suggestName } from '../../../lib/suggestion.js';
import type { TaskContainer } from '../../../model/cluster-api.js';
import { EXEC_LABEL, isExecOff } from '../../../model/labels.js';
import { listLocalVolumes, listVolumeNamesOnNode } from '../../../model/service/local-volumes.js';
import { formatContainerName, mayReferToTask, formatTaskName } from '../../../model/task/name.js';
import { isRunningOrWaitingForPort } from '../../../model/task/readiness.js';
import { getSourceServiceId } from '../../../model/task/run.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import type { Node, Service, Task } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { getNodeName, resolveNode, resolveService } from './resolve.js';

/**
 * The minimum length of a container id prefix. A shorter one could by chance also match a container that is no task,
 * such as one started with `docker run` on the machine where the command is typed.
 */
const ID_DIGITS_MIN = 12;

/**
 * Finds a container by its name or id prefix, by the id or name of its task, or by a service with only one running
 * task. Returns undefined if no task has such a container.
 */
export function findContainer(view: StoreView, ref: string): TaskContainer | undefined {
  const service = view.services.byName(ref);
  const found = service
    ? listRunningTasks(view, service.id)
    : [...view.tasks.values()].filter((task) => matchesRef(view, task, ref));
  if (service && found.length > 1) return undefined;
  // Several tasks may match, since the tasks of a slot share their name. Prefer a running task that should also run,
  // because a node that is down may have last reported an old task as running. Among those, prefer one that is not a
  // canary.
  const running = found.filter(isRunning);
  const desired = running.filter(isDesiredToRun);
  const task = desired.findLast(({ canary }) => !canary) ?? desired.at(-1) ?? running.at(-1) ?? found.at(-1);
  return task && toTaskContainer(view, task);
}

/** Resolves a reference to a node, or returns undefined if that fails. */
export function findNode(view: StoreView, ref: string): Node | undefined {
  try {
    return resolveNode(view, ref);
  } catch {
    return undefined; // the caller then asks the leader, which gives the reason
  }
}

/**
 * Returns the containers of the given services, tasks and containers, or of all running tasks if `refs` is empty.
 * Throws NOT_FOUND. This is a generator, so that the caller can pause the work.
 */
export function* listContainers(view: StoreView, refs: readonly string[]): PausableWork<TaskContainer[]> {
  const found = new Map<string, TaskContainer>();
  const add = (container: TaskContainer): unknown => found.set(container.taskId, container);
  if (refs.length > 0) yield* forEachInSteps(refs, (ref) => resolveContainers(view, ref).forEach(add));
  else
    yield* forEachInSteps(
      view.tasks.values(),
      (task) => isRunningOrWaitingForPort(task) && isDesiredToRun(task) && add(toTaskContainer(view, task)),
    );
  return [...found.values()];
}

function resolveContainers(view: StoreView, ref: string): TaskContainer[] {
  const container = findContainer(view, ref);
  if (container) return [container];
  try {
    return listRunningTasks(view, resolveService(view, ref).id).map((task) => toTaskContainer(view, task));
  } catch (error) {
    if (!hasCode(error, 'NOT_FOUND')) throw error;
    const tasks = [...view.tasks.values()];
    if (tasks.some((task) => mayReferToTask(ref, task) && formatTaskDisplayName(view, task) === ref)) return []; // the task has no container yet
    const suggestion = suggestName(ref, listKnownNames(view, tasks));
    throw swarmError('NOT_FOUND', { kind: 'service, task or container', ref }, { suggestion });
  }
}

function* listKnownNames(view: StoreView, tasks: readonly Task[]): Iterable<string> {
  for (const { spec } of view.services.values()) yield spec.name;
  for (const task of tasks) yield formatTaskDisplayName(view, task);
}

const isRunning = ({ status }: Task): boolean => status.state === 'running';

/**
 * Returns the service's running tasks, leaving out those being stopped if there are others. If no task is running,
 * returns those that are not healthy yet, since users need to find out why.
 */
function listRunningTasks(view: StoreView, serviceId: string): Task[] {
  const tasks = [...view.tasks.byService(serviceId)].filter((task) => getContainerId(task) !== '');
  const running = tasks.filter(isRunning);
  const desired = running.filter(isDesiredToRun);
  const starting = tasks.filter(({ status }) => status.state === 'starting');
  return [desired, running].find((found) => found.length > 0) ?? starting;
}

function matchesRef(view: StoreView, task: Task, ref: string): boolean {
  const id = getContainerId(task);
  if (id === '') return false;
  if (ref === id || ref === task.id || (id.startsWith(ref) && isIdPrefix(ref))) return true;
  return (
    mayReferToTask(ref, task) &&
    [formatTaskName(task), formatContainerName(task), formatTaskDisplayName(view, task)].includes(ref)
  );
}

/**
 * Returns a name such as "web.2". For a global service, the node's name replaces the number. A one-off task of `swarm
 * run` (`task.run`) has no slot either, but keeps its own name.
 */
function formatTaskDisplayName(view: StoreView, task: Task): string {
  const node = task.slot > 0 || task.run ? undefined : view.nodes.get(task.node_id);
  return node ? `${task.service_name}.${getNodeName(node)}` : formatTaskName(task);
}

const getContainerId = ({ status }: Task): string => status.container_status?.container_id ?? '';
const isIdPrefix = (ref: string): boolean => ref.length >= ID_DIGITS_MIN && /^[0-9a-f]+$/.test(ref);

function toTaskContainer(view: StoreView, task: Task): TaskContainer {
  const node = view.nodes.get(task.node_id);
  return {
    id: getContainerId(task),
    task: formatTaskDisplayName(view, task),
    taskId: task.id,
    nodeId: task.node_id,
    node: node ? getNodeName(node) : task.node_id,
    refusalReason: explainExecDenial(view, task),
  };
}

/** Returns why access to the task's container is turned off, or undefined if it is allowed. */
export function explainExecDenial(view: StoreView, task: Task): string | undefined {
  // The source service is the one that the task belongs to or, for a one-off task, the one whose settings it copied.
  const labels = view.services.get(getSourceServiceId(task))?.spec.labels ?? task.service_labels;
  return (
    explainClusterExecDenial(view) ??
    (isExecOff(labels) ? `the label ${EXEC_LABEL}=off of its service forbids it` : undefined)
  );
}
const explainClusterExecDenial = (view: StoreView): string | undefined =>
  view.cluster()?.spec.exec_off ? 'it is turned off for this swarm ("swarm update --exec=on" allows it)' : undefined;

/**
 * Returns why a volume with this name may not be copied, or undefined if it may. A volume holds the data of containers,
 * so turning off `exec` also turns off copying.
 */
export function explainVolumeCopyDenial(view: StoreView, name: string): string | undefined {
  const isUsedBy = ({ id, spec }: Service): boolean =>
    listLocalVolumes(spec.task_template).includes(name) ||
    [...view.tasks.byService(id)].some((task) =>
      listVolumeNamesOnNode(view.nodes.get(task.node_id), task).includes(name),
    );
  const restrictedService = [...view.services.values()].find(
    (service) => isExecOff(service.spec.labels) && isUsedBy(service),
  );
  return (
    explainClusterExecDenial(view) ??
    (restrictedService && `the label ${EXEC_LABEL}=off of service ${restrictedService.spec.name} forbids it`)
  );
}
