import { SystemClock } from '../../../../lib/clock.js';
import { SystemRandom } from '../../../../lib/random.js';
import { createCluster, getClusterRoot } from '../../../access/ca/cluster.js';
import { forge } from '../../../testing/ca.js';

/** Returns the certificate of a server with this name, its key, and its private authority. */
export async function serverCertificate(host: string): Promise<{ cert: string; key: string; ca: string }> {
  const now = new SystemClock().now();
  const root = getClusterRoot(await createCluster({ spec: {}, now, random: new SystemRandom() }));
  const own = await forge(root, { nodeId: host, clusterId: 'receiver', role: 'worker' }, { now, lifetime: 3_600_000 });
  return { cert: own.certificatePem, key: own.keyPem, ca: own.rootPem };
}
