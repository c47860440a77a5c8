/**
 * Warns about tasks that must leave a node on which they have written to bind-mounted host folders. Unlike volumes,
 * such folders are never moved. Each node's record lists such paths (`host_paths`), with the services that have written
 * there. A path is `shared` if it is on a network file system, or a user has declared so by a label. `special` content
 * is a socket, a device or a pipe. Pure.
 */
import { shellQuote } from '../../lib/shell-quote.js';
import { formatShortList } from '../../lib/short-list.js';
import type { Node, ServiceSpec, Task } from '../../proto/types.js';
import { listHostBinds, mustFollowData, isDeclaredShared, listWritableFolders } from '../host-paths/binds.js';
import { cleanPath, getHostPathState, isMissingOrEmpty, mayReachSameData } from '../host-paths/entries.js';
import { formatFolderCopySteps } from '../host-paths/copy-advice.js';
import { getNodeName } from '../node/name.js';
import { formatTaskName } from '../task/name.js';
import { expandForNode } from '../template/context.js';
import { createWarning, type Warning } from './warning.js';

export interface TaskDeparture {
  /** Tasks of one service. */
  tasks: readonly Task[];
  from: Node;
  /** The name of the new node, if it is known. */
  to?: string | undefined;
  /** The service's spec after the change. Defaults to the spec of the tasks. */
  spec?: ServiceSpec;
  /** Whether the task's data at the path is on other nodes than `from`, which has at most an older copy. */
  isDataElsewhere?: ((task: Task, path: string) => boolean) | undefined;
}

/** Returns the paths in which the task leaves data behind. */
export function listPathsLeftBehind(
  task: Task,
  { from, spec, isDataElsewhere }: Omit<TaskDeparture, 'tasks'>,
): string[] {
  const labels = spec?.labels ?? task.service_labels;
  const isLeftBehind = (path: string): boolean => {
    if (isDataElsewhere?.(task, path)) return false;
    const pathState = getHostPathState(from, path);
    return !pathState.shared && pathState.content !== 'special' && !isDeclaredShared({ labels }, path);
  };
  return listWritableFolders(task.spec)
    .filter((source) => !spec || listWritableFolders(spec.task_template).includes(source))
    .map((source) => cleanPath(expandForNode(from, task, source) ?? source))
    .filter(isLeftBehind);
}

/** Returns the warning for tasks that start on another node, if they write to folders of their current node. */
export function listLeftFolderWarnings(departure: TaskDeparture): Warning[] {
  const { tasks, from, to = 'NODE' } = departure;
  const writers = tasks.filter((task) => listPathsLeftBehind(task, departure).length > 0);
  const paths = [...new Set(writers.flatMap((task) => listPathsLeftBehind(task, departure)))];
  const [[first], [path]] = [writers, paths];
  if (!first || path === undefined) return [];
  const [node, service] = [getNodeName(from), shellQuote(first.service_name)];
  const subject = `${formatShortList(writers.map(formatTaskName).sort())} ${writers.length === 1 ? 'moves' : 'move'}`;
  const copy = `rsync -a ${shellQuote(path)} ${shellQuote(`${to}:${path.slice(0, path.lastIndexOf('/') + 1)}`)}`;
  return [
    createWarning(
      'task_leaves_folder',
      `${subject} away from ${node}, but the data in ${formatShortList(paths)} stays on that host. Unless the new node has a current copy, ` +
        `run "swarm service stop ${service}", copy it on ${node}, as with "${copy}", and run "swarm service start ${service}"`,
    ),
  ];
}

interface DepartureContext {
  from: Node;
  /** The other nodes that could run the task. */
  others: readonly Node[];
  /** Whether the service's constraints exclude `from`. In that case, any node with a copy of the data is acceptable. */
  isExcluded: boolean;
}

/**
 * Returns the host paths whose data the task needs in order to start, and that no other node has. If the task must
 * leave its node, it waits until that data has been copied. `spec` is its service's spec.
 */
export function listAwaitedPaths(
  task: Task,
  spec: ServiceSpec,
  { from, others, isExcluded }: DepartureContext,
): string[] {
  const isAvailableElsewhere = (path: string): boolean =>
    others
      .map((node) => getHostPathState(node, path))
      .some(
        (pathState) =>
          mayReachSameData(getHostPathState(from, path), pathState) || (isExcluded && !isMissingOrEmpty(pathState)),
      );
  const bindsWithData = listHostBinds(task).filter((bind) => bind.writes && mustFollowData(spec, bind, task));
  return bindsWithData.map(({ path }) => path).filter((path) => !isAvailableElsewhere(path));
}

/** Returns the warning for a task that stops, and waits for these paths. */
export function formatAwaitedFolderWarning(
  task: Task,
  paths: readonly string[],
  { from, isExcluded }: DepartureContext,
): string {
  const steps = formatFolderCopySteps(task.service_name, formatShortList(paths), { needsConstraint: !isExcluded });
  return `${formatTaskName(task)} ${isExcluded ? 'stops and waits' : 'cannot move'}, since its data in ${formatShortList(paths)} stays on ${getNodeName(from)}. To move it, ${steps}`;
}

/** Returns the warning for a node that is removed, if it has the data of existing services. */
export function listForgottenFolderWarnings(node: Node, specs: readonly ServiceSpec[]): string[] {
  const nonGlobalSpecs = specs.filter(({ mode }) => !mode.global && !mode.global_job);
  const forgottenFolders = node.host_paths.flatMap(({ path, shared, services }) => {
    const writingServices = nonGlobalSpecs.filter(
      (spec) => services.includes(spec.name) && !isDeclaredShared(spec, path),
    );
    return shared || writingServices.length === 0
      ? []
      : [`${path} (${formatShortList(writingServices.map(({ name }) => name))})`];
  });
  if (forgottenFolders.length === 0) return [];
  return [
    `without ${getNodeName(node)}, the swarm forgets that these folders have their data there: ${forgottenFolders.join(', ')}. ` +
      'Tasks then start on any node that has the path or may create it, even if it is empty',
  ];
}
