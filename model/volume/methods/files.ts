/**
 * The two backup methods that copy a volume's files as they are, without a database's own tools: `stop` and `live`.
 * `summary` describes a method to users.
 */
import type { BackupMethod } from './method.js';

export const stopMethod: BackupMethod = {
  summary: 'stops the tasks for a short time, and suits all data',
  stopsTasks: true,
};

export const liveMethod: BackupMethod = {
  summary: 'reads the files while they change, which damages the backup of a database',
};
