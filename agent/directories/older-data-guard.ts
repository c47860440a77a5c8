/** Keeps a task from starting on older data than its service has already written on this node. */
import { swarmError } from '../../lib/errors.js';
import { describeOlderData } from '../../model/directories/older-data-text.js';
import { findOlderData, listUnaccepted } from '../../model/directories/older-data.js';
import type { Task, WriteRecord } from '../../proto/types.js';

/**
 * Throws OLDER_DATA if this node has a record of newer data that the task's service has not given up. The managers may
 * have assigned the task without knowing the record.
 */
export function checkNoNewerWrites(task: Task, records: readonly WriteRecord[]): void {
  if (task.run) return;
  const own = records.flatMap((record) => (record.service === task.service_name ? { ...record, node: '' } : []));
  const writes = { own, dataEpoch: task.data_epoch, givenUp: task.data_switch?.given_up };
  const [olderData] = listUnaccepted(findOlderData(task, writes), task);
  if (olderData) throw swarmError('OLDER_DATA', { changes: describeOlderData(olderData) });
}
