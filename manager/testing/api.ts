import { swarmError } from '../../lib/errors.js';
import { silentLog } from '../../lib/log.js';
import type { ClusterApi } from '../../model/cluster-api.js';
import { NOTHING_MEASURED } from '../../model/health/problem.js';
import { clusterApi } from '../control/api.js';

type Options = Parameters<typeof clusterApi>[0];

/** For tests: the control API of a store, without the parts that need nodes, a registry or other managers. */
export function apiWith(given: Pick<Options, 'store' | 'clock' | 'random'> & Partial<Options>): ClusterApi {
  const usual = {
    log: silentLog,
    barrier: () => Promise.resolve(),
    leaderAddr: () => undefined,
    measured: NOTHING_MEASURED,
    callNode: (node: string) => Promise.reject(swarmError('NODE_CALL_BROKEN', { node, detail: 'it has no agent' })),
    group: { status: () => ({ leader: undefined }) },
  };
  return clusterApi({ ...usual, ...given } as unknown as Options);
}
