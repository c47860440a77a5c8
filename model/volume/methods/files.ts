/** The backup methods that store the files of a volume. */
import type { BackupMethod } from './method.js';

export const stopMethod: BackupMethod = {
  summary: 'stops the tasks for a short time, and suits all data',
  stopsTasks: true,
};

export const liveMethod: BackupMethod = {
  summary: 'reads the files while they change, which damages the backup of a database',
};
