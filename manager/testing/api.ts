import { swarmError } from '../../lib/errors.js';
import { silentLog } from '../../lib/log.js';
import type { ClusterApi } from '../../model/cluster-api.js';
import { NO_SAMPLES } from '../../model/health/problem.js';
import { createClusterApi } from '../control/api.js';
import { createTestGroup } from './health.js';

type Options = Parameters<typeof createClusterApi>[0];

/** For tests: the control API of a store, without the parts that need nodes, a registry or other managers. */
export function apiWith(given: Pick<Options, 'store' | 'clock' | 'random'> & Partial<Options>): ClusterApi {
  const usual = {
    log: silentLog,
    identity: { current: { nodeId: 'h1' } },
    barrier: () => Promise.resolve(),
    leaderAddr: () => undefined,
    samples: NO_SAMPLES,
    callNode: (node: string) => Promise.reject(swarmError('NODE_CALL_BROKEN', { node, detail: 'it has no agent' })),
    networkDiagnostics: { findListeners: () => Promise.resolve({ listeners: [] }) },
    group: createTestGroup(given.store),
  };
  return createClusterApi({ ...usual, ...given } as unknown as Options);
}
