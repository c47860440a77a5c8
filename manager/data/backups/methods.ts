/**
 * The leader's implementation ("driver") of each method of backing up a volume: copying its files with the tasks
 * stopped (`stop`) or running (`live`), storing the output of a command (`dump`), or PostgreSQL's base backup with WAL
 * archiving (`postgres`). A driver says what the node must store. model/volume/methods/ has the user-facing side of
 * each method.
 */
import { must } from '../../../lib/assert.js';
import type { BackupMethodName } from '../../../model/volume/methods/method.js';
import type { BackupPolicy } from '../../../proto/types.js';
import type { WalArchiver, BackupMethodDriver } from './driver.js';
import { withPipefail } from './pipefail.js';
import { POSTGRES_DRIVER } from './postgres/driver.js';

/**
 * Stores the volume's files. `step` is the text that a backup shows as its progress. `atRest` would say that no task
 * uses the volume. It is false even for the method `stop`, whose first pass reads the files while the tasks still run.
 * `mark` is an id stored beside the data, by which the node verifies that it has the true copy of the volume.
 */
const FILES_DRIVER: BackupMethodDriver = {
  step: 'storing the files',
  getSource: ({ volume: { name, mark } }) => ({ kind: 'files', volume: name, atRest: false, mark }),
};

/**
 * Stores the output of the policy's `dump` command. `inTask` makes the command run in the container of the service's
 * task.
 */
const DUMP_DRIVER: BackupMethodDriver = {
  step: 'storing the dump',
  getSource: ({ policy, inTask }) => ({ kind: 'dump', ...inTask(withPipefail(policy.dump)) }),
};

const DRIVERS: Record<BackupMethodName, BackupMethodDriver> = {
  stop: FILES_DRIVER,
  freeze: FILES_DRIVER,
  live: FILES_DRIVER,
  dump: DUMP_DRIVER,
  postgres: POSTGRES_DRIVER,
};

export const getMethodDriver = ({ method }: Pick<BackupPolicy, 'method'>): BackupMethodDriver =>
  method === 'unset' ? FILES_DRIVER : DRIVERS[method];

export const getArchiver = (policy: Pick<BackupPolicy, 'method'>): WalArchiver =>
  must(getMethodDriver(policy).archiver, 'the archiver of a method that keeps a WAL');
