/** Converts the agent's stored records when they are read. Pure. */
import { convertTask, SERVICE_MIGRATIONS } from '../../model/migrations/services.js';
import type { Task, WriteRecord } from '../../proto/types.js';

/** A migration with a level is left to the managers, which know when it is due, and send the task again. */
export const migrateStoredTask = (task: Task): Task =>
  SERVICE_MIGRATIONS.filter(({ level }) => level === undefined).reduce(
    (result, each) => convertTask(each, result),
    task,
  );

/** Before 0.23.0, a record of the write journal had one epoch, and only the name of its directory. */
export const migrateJournalRecord = <Stored extends object>(record: Stored): Stored => ({
  ...{ former_name: '', device: '', data_folder: '', database: '' },
  ...{ start_epoch: 0, change_epoch: 0, ready_epoch: 0, unverified_since: 0 },
  ...record,
});

/**
 * Returns the stored record that a version before 0.23.0 has made for the same mount. Only the next task tells the
 * device and the data folder of such a record.
 */
export function findRecordWithoutDevice<Entry extends WriteRecord>(
  record: WriteRecord,
  find: (record: WriteRecord) => Entry | undefined,
): Entry | undefined {
  const entry = find({ ...record, device: '', data_folder: '' });
  return entry?.start_epoch === 0 ? entry : undefined;
}
