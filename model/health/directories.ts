/**
 * Health rules that report two dangers to a service's data directories (volumes and host folders): a second server,
 * such as a database, on a directory that another one already uses, and a task that would start on older data than its
 * service last wrote. Each rule returns a finding for users, or undefined. `isUnrelatedToChange` says that the
 * service's last update is not to blame.
 */
import { parseTime } from '../../lib/clock.js';
import type { Node, Service, Task } from '../../proto/types.js';
import { findObstacle } from '../advice/trials.js';
import type { WriterView } from '../dataset/writers.js';
import { formatDirectory, isOnSharedStorage } from '../directories/directory.js';
import {
  adviseOnConflict,
  toWorkload,
  findMountOverlaps,
  hasServerData,
  isConflict,
  isSharedStorage,
  type Workload,
} from '../directories/sharing.js';
import { getNodeName } from '../node/name.js';
import { getTaskReason, type TaskReason } from '../reasons.js';
import { formatTaskName } from '../task/name.js';
import { isDesiredToRun } from '../task/state.js';
import { mayStillWrite } from '../task/writing.js';
import type { HealthContext, HealthFinding, HealthView } from './problem.js';
import type { ServiceHealth } from './slots.js';

/** The last sentence of the task's error offers to go on without the newer data. */
export function findOlderDataWait(state: ServiceHealth, context: HealthContext): HealthFinding | undefined {
  const finding = findWaitingTask(state, 'older_data', 'would start on older data');
  if (!finding) return undefined;
  const service = state.service.spec.name;
  const consent = { kind: 'service update', service, accept: ['OLDER_DATA'] } as const;
  const obstacle = findObstacle(context, [consent], { services: [service] });
  if (obstacle === undefined) return finding;
  const others = finding.advice.split('. ').slice(0, -1);
  return { ...finding, advice: [...others, `A start without it would not help: ${obstacle}`].join('. ') };
}

export const findDirectoryConflict = (state: ServiceHealth, context: HealthContext): HealthFinding | undefined =>
  findSecondServer(state.service, context.view) ??
  findWaitingTask(state, 'directory_in_use', 'waits for a directory that another server uses');

/**
 * Finds a task that may not start for `reason`. Its error has the cause in the first sentence, followed by the
 * remedies.
 */
function findWaitingTask(
  { service, slots }: ServiceHealth,
  reason: TaskReason,
  description: string,
): HealthFinding | undefined {
  const task = slots
    .flatMap(({ tasks }) => tasks)
    .find((candidate) => isDesiredToRun(candidate) && getTaskReason(candidate.status) === reason);
  if (!task) return undefined;
  const title = `${service.spec.name} ${description}`;
  const [text = '', ...advice] = task.status.err.split('. ');
  return { title, text, since: parseTime(task.updated_at), advice: advice.join('. '), isUnrelatedToChange: true };
}

interface RunningTaskView extends Pick<HealthView, 'tasks'>, WriterView {
  nodes: { get(id: string): Node | undefined; values(): Iterable<Node> };
  services: { get(id: string): Service | undefined; byName(name: string): Service | undefined };
}

/**
 * Finds two servers that already run on one directory, on one host or on shared storage. The scheduler starts
 * no such task, but one that runs is not stopped. The service of the newer task gets the finding.
 */
function findSecondServer(service: Service, view: RunningTaskView): HealthFinding | undefined {
  if (service.spec.task_template.container_spec.mounts.length === 0) return undefined;
  const isLost = ({ node_id }: Task): boolean => view.nodes.get(node_id)?.status.state === 'down';
  const isWriter = (task: Task): boolean =>
    task.spec.container_spec.mounts.length > 0 &&
    task.status.state === 'running' &&
    (isDesiredToRun(task) || isLost(task)) &&
    mayStillWrite(task, view.nodes.get(task.node_id));
  const toTaskWorkload = (task: Task): Workload => toWorkload(task, view.services.get(task.service_id));
  for (const task of [...view.tasks.byService(service.id)].filter(isWriter)) {
    const [own, node] = [toTaskWorkload(task), view.nodes.get(task.node_id)];
    if (!node || !hasServerData(own, [node], view) || isLost(task)) continue;
    const nodes = own.mounts.some((mount) => isOnSharedStorage(mount, [node])) ? view.nodes.values() : [node];
    for (const otherNode of nodes) {
      for (const earlier of view.tasks.byNode(otherNode.id)) {
        if (!isWriter(earlier) || `${earlier.created_at} ${earlier.id}` >= `${task.created_at} ${task.id}`) continue;
        const earlierWorkload = toTaskWorkload(earlier);
        const overlap = findMountOverlaps(own, earlierWorkload, otherNode, view).find(
          (each) => isConflict(each) && (otherNode === node || isSharedStorage(each, [node], [otherNode])),
        );
        if (!overlap) continue;
        const directory = formatDirectory(overlap.own.named);
        const formatPlace = (each: Task, host: Node): string =>
          otherNode === node ? formatTaskName(each) : `${formatTaskName(each)} on ${getNodeName(host)}`;
        const remedy = isLost(earlier)
          ? `Then stop the container on ${getNodeName(otherNode)}, as by a restart of swarmd there`
          : adviseOnConflict(own, earlierWorkload, overlap, true);
        return {
          title: `${service.spec.name} is a second server on the ${directory}`,
          text: `${formatPlace(task, node)} and ${formatPlace(earlier, otherNode)} both run on the ${directory}, which can destroy its files`,
          since: parseTime(task.running_since || task.updated_at),
          advice: `First take a dump from each server, since each may have writes that the other lacks. ${remedy}`,
          isUnrelatedToChange: true,
        };
      }
    }
  }
  return undefined;
}
