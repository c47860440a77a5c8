/**
 * The health rules for data directories (volumes and host folders): a second server on one directory, and a task that
 * would start on older data than its service last wrote.
 */
import { parseTime } from '../../lib/clock.js';
import type { Task } from '../../proto/types.js';
import { formatDirectory } from '../directories/directory.js';
import { adviseOnConflict, describeWorkload, findOverlaps, isConflict, type Workload } from '../directories/sharing.js';
import { taskReason, type TaskReason } from '../reasons.js';
import { taskName } from '../task/name.js';
import { isWanted } from '../task/state.js';
import type { Facts, Finding } from './problem.js';
import { isOnLostNode, type ServiceState } from './slots.js';

export const findOlderDataWait = (state: ServiceState): Finding | undefined =>
  findHeldTask(state, 'older_data', 'would start on older data');

export const findDirectoryConflict = (state: ServiceState, facts: Facts): Finding | undefined =>
  findSecondServer(state, facts) ??
  findHeldTask(state, 'directory_in_use', 'waits for a directory that another server uses');

/**
 * Finds a task that is held back for `reason`. Its error has the cause in the first sentence, followed by the remedies.
 */
function findHeldTask({ service, slots }: ServiceState, reason: TaskReason, words: string): Finding | undefined {
  const task = slots.flatMap(({ tasks }) => tasks).find((one) => isWanted(one) && taskReason(one.status) === reason);
  if (!task) return undefined;
  const title = `${service.spec.name} ${words}`;
  const [text = '', ...advice] = task.status.err.split('. ');
  return { title, text, since: parseTime(task.updated_at), advice: advice.join('. '), clearsChange: true };
}

/**
 * Finds two servers that already run on one directory. An earlier version, or earlier defaults, allowed that. The
 * service of the newer task gets the finding.
 */
function findSecondServer({ service }: ServiceState, facts: Facts): Finding | undefined {
  const { view } = facts;
  const isWriter = (task: Task): boolean =>
    task.spec.container_spec.mounts.length > 0 &&
    task.status.state === 'running' &&
    isWanted(task) &&
    !isOnLostNode(task, facts);
  if (service.spec.task_template.container_spec.mounts.length === 0) return undefined;
  const describe = (task: Task): Workload => describeWorkload(task, view.services.get(task.service_id)?.spec);
  for (const task of [...view.tasks.byService(service.id)].filter(isWriter)) {
    const own = describe(task);
    if (!own.mounts.some(({ mayConflict, isSoleTask }) => mayConflict && (isSoleTask || own.server))) continue;
    for (const earlier of view.tasks.byNode(task.node_id)) {
      if (!isWriter(earlier) || `${earlier.created_at} ${earlier.id}` >= `${task.created_at} ${task.id}`) continue;
      const holder = describe(earlier);
      const overlap = findOverlaps(own, holder, view.nodes.get(task.node_id)).find((one) =>
        isConflict(one, view.cluster()),
      );
      if (!overlap) continue;
      const directory = formatDirectory(overlap.own.named);
      return {
        title: `${service.spec.name} is a second server on the ${directory}`,
        text: `${taskName(task)} and ${taskName(earlier)} both run on the ${directory}, which can destroy its files`,
        since: parseTime(task.running_since || task.updated_at),
        advice: `First take a dump from each server, since each may have writes that the other lacks. ${adviseOnConflict(own, holder, overlap, true)}`,
        clearsChange: true,
      };
    }
  }
  return undefined;
}
