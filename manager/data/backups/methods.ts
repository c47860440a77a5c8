/** The leader's driver for each backup method. model/volume/methods/ has the user-facing side of each method. */
import { must } from '../../../lib/assert.js';
import type { MethodName } from '../../../model/volume/methods/method.js';
import type { BackupPolicy } from '../../../proto/types.js';
import type { Archiver, MethodDriver } from './driver.js';
import { postgres } from './postgres/source.js';

const files: MethodDriver = {
  step: 'storing the files',
  source: ({ volume: { name, mark } }) => ({ kind: 'files', volume: name, atRest: false, mark }),
};

const dump: MethodDriver = {
  step: 'storing the dump',
  source: ({ policy, inTask }) => ({ kind: 'dump', ...inTask(policy.dump) }),
};

const DRIVERS: Record<MethodName, MethodDriver> = { stop: files, live: files, dump, postgres };

export const driverOf = ({ method }: Pick<BackupPolicy, 'method'>): MethodDriver =>
  method === 'unset' ? files : DRIVERS[method];

export const archiverOf = (policy: Pick<BackupPolicy, 'method'>): Archiver =>
  must(driverOf(policy).archiver, 'the archiver of a method that keeps a WAL');
