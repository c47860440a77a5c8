/** What each method of backups does on the leader. model/volume/methods/ has what it is to users. */
import type { MethodName } from '../../model/volume/methods/method.js';
import type { BackupPolicy } from '../../proto/types.js';
import type { MethodDriver } from './driver.js';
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
