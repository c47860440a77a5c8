/**
 * The leader's implementation ("driver") of each backup method, which says what a node must store.
 * model/volume/methods/ has the user-facing side of each method.
 */
import { must } from '../../../lib/assert.js';
import type { BackupMethodName } from '../../../model/volume/methods/method.js';
import type { BackupPolicy } from '../../../proto/types.js';
import type { WalArchiver, BackupMethodDriver } from './driver.js';
import { POSTGRES_DRIVER } from './postgres/driver.js';

/**
 * Stores the volume's files. `atRest` is false because the tasks still run, and `mark` is the id by which the node
 * recognizes the right copy of the volume.
 */
const FILES_DRIVER: BackupMethodDriver = {
  step: 'storing the files',
  getSource: ({ volume: { name, mark } }) => ({ kind: 'files', volume: name, atRest: false, mark }),
};

const DUMP_DRIVER: BackupMethodDriver = {
  step: 'storing the dump',
  getSource: ({ policy, inTask }) => ({ kind: 'dump', ...inTask(policy.dump) }),
};

const DRIVERS: Record<BackupMethodName, BackupMethodDriver> = {
  stop: FILES_DRIVER,
  live: FILES_DRIVER,
  dump: DUMP_DRIVER,
  postgres: POSTGRES_DRIVER,
};

export const getMethodDriver = ({ method }: Pick<BackupPolicy, 'method'>): BackupMethodDriver =>
  method === 'unset' ? FILES_DRIVER : DRIVERS[method];

export const getArchiver = (policy: Pick<BackupPolicy, 'method'>): WalArchiver =>
  must(getMethodDriver(policy).archiver, 'the archiver of a method that keeps a WAL');
