import { FEATURE_LEVEL } from '../../../lib/version.js';
import { until } from '../../lab/run.js';
import type { Cluster } from '../cluster.js';

/** Takes a swarm of any earlier version to this one: stops all its daemons, and starts the new ones. */
export async function upgradeAllDaemons(cluster: Cluster): Promise<void> {
  const { lab } = cluster;
  const hosts = lab.hosts.map(({ name }) => name).filter((host) => lab.isRunning(host, 'swarmd'));
  await Promise.all(hosts.map((host) => lab.kill(host, 'swarmd', 'SIGTERM')));
  for (const host of hosts) lab.install(host);
  await Promise.all(hosts.map((host) => lab.startSwarmd(host)));
  await cluster.until('all nodes are upgraded', () =>
    cluster.nodes.every(({ status, description }) => !status.message && description?.feature_level === FEATURE_LEVEL),
  );
  await until('the level has risen', async () =>
    (await cluster.trySwarm('info')).stdout.includes(`Feature Level: ${FEATURE_LEVEL}`),
  );
}
