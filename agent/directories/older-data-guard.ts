/** Keeps a task from starting on older data than its service has already written on this node. */
import { swarmError } from '../../lib/errors.js';
import { getDataEpoch } from '../../model/dataset/admit.js';
import { formatLocation, isSameLocation, listTrackedMounts } from '../../model/directories/write-records.js';
import type { Task, WriteRecord } from '../../proto/types.js';

/**
 * Throws OLDER_DATA if the service has served with other data in a later epoch than the task's. The managers have then
 * assigned the task without knowing that record, and decide about the next task with it.
 */
export function checkNoNewerWrites(task: Task, records: readonly WriteRecord[]): void {
  const mounts = task.run ? [] : listTrackedMounts(task);
  const isLater = ({ service, epoch }: WriteRecord): boolean =>
    service === task.service_name && epoch > getDataEpoch(task);
  const newer = records.find((record) => isLater(record) && !mounts.some((mount) => isSameLocation(mount, record)));
  if (!newer || !mounts.some(({ isWritable }) => isWritable)) return;
  const changes = `${task.service_name} would get older data: it has since used the ${formatLocation(newer)}`;
  throw swarmError('OLDER_DATA', { changes });
}
