/** The placement requirement that keeps a task from starting on older data than its service last wrote. Pure. */
import { getStartEpoch, hasSameDirectories } from '../../../model/directories/write-records.js';
import type { TaskError } from '../../../model/reasons.js';
import type { Node, Service, Task } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { describeUnacceptedData, findUnacceptedData } from '../directories/older-data.js';
import { formatNodeCount, type PlacementRequirement } from './filters/filter.js';

/**
 * Returns the task's service, unless the task is exempt. A one-off command works beside its service, and the
 * orchestrator has chosen the directories of an earlier version on purpose.
 */
function findCheckedService(task: Task, view: StoreView): Service | undefined {
  const service =
    task.run || task.spec.container_spec.mounts.length === 0 ? undefined : view.services.get(task.service_id);
  return service && hasSameDirectories(service.spec, { ...service.spec, task_template: task.spec })
    ? service
    : undefined;
}

export function findOlderDataError(task: Task, view: StoreView): TaskError | undefined {
  const service = findCheckedService(task, view);
  const [olderData] = service ? findUnacceptedData(view, service) : [];
  return service && olderData && { err: describeUnacceptedData(olderData, service.spec), reason_code: 'older_data' };
}

export function requireCurrentData(task: Task, view: StoreView): PlacementRequirement | undefined {
  const error = findOlderDataError(task, view);
  return (
    error && {
      key: error.err,
      dependsOnNodeOnly: false,
      fits: () => false,
      listRejections: () => [error.err],
      explain: (count) => `older data on ${formatNodeCount(count)}`,
    }
  );
}

/**
 * Returns what the node needs to record the task's writes, and to check its start. The epoch is at least that of each
 * record that the managers have seen there, so that it orders the task after them.
 */
export function getDataSwitchFields(task: Task, node: Node, view: StoreView): Pick<Task, 'data_epoch' | 'data_switch'> {
  if (task.run || task.spec.container_spec.mounts.every(({ read_only }) => read_only))
    return { data_epoch: 0, data_switch: null };
  const records = (node.description?.write_records ?? []).filter(({ service }) => service === task.service_name);
  return {
    data_epoch: Math.max(view.services.get(task.service_id)?.data_epoch ?? 0, ...records.map(getStartEpoch)),
    data_switch: findCheckedService(task, view)?.data_switch ?? null,
  };
}
