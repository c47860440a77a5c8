/**
 * Warns about tasks that must leave a node on which they have written to bind-mounted host folders. Unlike volumes,
 * such folders are never moved. Pure.
 */
import { shellQuote } from '../../lib/shell-quote.js';
import { someOf } from '../../lib/some-of.js';
import type { Cluster, Node, ServiceSpec, Task } from '../../proto/types.js';
import { bindsOf, followsData, isDeclaredShared, writtenFolders } from '../host-paths/binds.js';
import { cleanPath, findingOn, isBare, reachesData, tracksHostPaths } from '../host-paths/entries.js';
import { copySteps } from '../host-paths/words.js';
import { nodeName } from '../node/name.js';
import { taskName } from '../task/name.js';
import { expandedOn } from '../template/context.js';

export interface Departure {
  /** Tasks of one service. */
  tasks: readonly Task[];
  from: Node;
  /** The name of the new node, if it is known. */
  to?: string | undefined;
  /** The service's spec after the change. Defaults to the spec of the tasks. */
  spec?: ServiceSpec;
}

/** Returns the paths in which the task leaves data behind. */
export function pathsLeftBy(task: Task, { from, spec }: Pick<Departure, 'from' | 'spec'>): string[] {
  const labels = spec?.labels ?? task.service_labels;
  const isLeft = (path: string): boolean => {
    const found = findingOn(from, path);
    return !found.shared && found.content !== 'special' && !isDeclaredShared({ labels }, path);
  };
  return writtenFolders(task.spec)
    .filter((source) => !spec || writtenFolders(spec.task_template).includes(source))
    .map((source) => cleanPath(expandedOn(from, task, source) ?? source))
    .filter(isLeft);
}

/** Returns the warning for tasks that start on another node, if they write to folders of their current node. */
export function leftFolderWarnings(departure: Departure): string[] {
  const { tasks, from, to = 'NODE' } = departure;
  const writers = tasks.filter((task) => pathsLeftBy(task, departure).length > 0);
  const paths = [...new Set(writers.flatMap((task) => pathsLeftBy(task, departure)))];
  const [[first], [path]] = [writers, paths];
  if (!first || path === undefined) return [];
  const [node, service] = [nodeName(from), shellQuote(first.service_name)];
  const who = `${someOf(writers.map(taskName).sort())} ${writers.length === 1 ? 'moves' : 'move'}`;
  const copy = `rsync -a ${shellQuote(path)} ${shellQuote(`${to}:${path.slice(0, path.lastIndexOf('/') + 1)}`)}`;
  return [
    `${who} away from ${node}, but the data in ${someOf(paths)} stays on that host. Unless the new node has a current copy, ` +
      `run "swarm service stop ${service}", copy it on ${node}, as with "${copy}", and run "swarm service start ${service}"`,
  ];
}

interface Setting {
  cluster: Cluster;
  from: Node;
  /** The other nodes that could run the task. */
  others: readonly Node[];
  /** Whether the service's constraints exclude `from`. In that case, any node with a copy of the data is acceptable. */
  isExcluded: boolean;
}

/** Returns the paths for which the task waits if it must leave its node. `spec` is its service's spec. */
export function awaitedPaths(task: Task, spec: ServiceSpec, { cluster, from, others, isExcluded }: Setting): string[] {
  if (!tracksHostPaths(cluster)) return [];
  const isReached = (path: string): boolean =>
    others
      .map((node) => findingOn(node, path))
      .some((found) => reachesData(findingOn(from, path), found) || (isExcluded && !isBare(found)));
  const followed = bindsOf(task).filter((bind) => bind.writes && followsData(spec, bind, task));
  return followed.map(({ path }) => path).filter((path) => !isReached(path));
}

/** Returns the warning for a task that stops, and waits for these paths. */
export function awaitedFolderWarning(task: Task, paths: readonly string[], { from, isExcluded }: Setting): string {
  const steps = copySteps(task.service_name, someOf(paths), { needsConstraint: !isExcluded });
  return `${taskName(task)} ${isExcluded ? 'stops and waits' : 'cannot move'}, since its data in ${someOf(paths)} stays on ${nodeName(from)}. To move it, ${steps}`;
}

/** Returns the warning for a node that is removed, if it has the data of existing services. */
export function forgottenFolderWarnings(node: Node, specs: readonly ServiceSpec[]): string[] {
  const bound = specs.filter(({ mode }) => !mode.global && !mode.global_job);
  const lost = node.host_paths.flatMap(({ path, shared, services }) => {
    const users = bound.filter((spec) => services.includes(spec.name) && !isDeclaredShared(spec, path));
    return shared || users.length === 0 ? [] : [`${path} (${someOf(users.map(({ name }) => name))})`];
  });
  if (lost.length === 0) return [];
  return [
    `without ${nodeName(node)}, the swarm forgets that these folders have their data there: ${lost.join(', ')}. ` +
      'Tasks then start on any node that has the path or may create it, even if it is empty',
  ];
}
