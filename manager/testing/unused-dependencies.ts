/** Doubles for the dependencies of the leader's loops that a test has no use for. */
import { Readable } from 'node:stream';
import type { CoreLoopOptions } from '../core-loops.js';
import type { StandbyObserverOptions } from '../data/standby/observer.js';
import type { VolumeLoopOptions } from '../volume-loops.js';

/** No task has a pull record. */
export const NO_PULLS: Pick<VolumeLoopOptions, 'pullOrCopy'> = { pullOrCopy: () => Promise.resolve(false) };

/** No route has had a request. */
export const NO_TRAFFIC: Pick<CoreLoopOptions, 'requestStats' | 'askProxies'> = {
  requestStats: { listPeriods: () => [], getPeriodsSinceUpdate: () => [], getCompleteUntil: () => Infinity },
  askProxies: () => Promise.resolve(undefined),
};

/** No node has sent a sample, and no task has a log. */
export const NO_MONITORING: Pick<StandbyObserverOptions, 'samples' | 'logReader'> = {
  samples: { getHostSample: () => undefined },
  logReader: { read: () => Readable.from([]) },
};
