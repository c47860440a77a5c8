import { MINUTE } from '../../lib/clock.js';
import { hasCode } from '../../lib/errors.js';
import type { ControlClient } from '../../proto/gen/swarm/v1/Control.js';
import { makeCluster } from '../../proto/objects.js';
import { unary, type RpcRequest } from '../../proto/rpc/client.js';
import type { Cluster } from '../../proto/types.js';

const PATIENT = { timeoutMs: 5 * MINUTE };

/** For tests: retries after a conflict, since the loops of a new leader change the cluster too. */
export async function updateCluster(
  control: ControlClient,
  change: (cluster: Cluster) => RpcRequest<ControlClient, 'UpdateCluster'>,
): Promise<Cluster> {
  for (;;) {
    const cluster = makeCluster(await unary(control, 'GetCluster', {}, PATIENT));
    try {
      const request = { version: cluster.version.index, ...change(cluster) };
      return makeCluster(await unary(control, 'UpdateCluster', request, PATIENT));
    } catch (error) {
      if (!hasCode(error, 'OUT_OF_DATE')) throw error;
    }
  }
}
