// Tier: rest
/** The firewall rules of a node are flushed, as the service "nftables" does when it restarts. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { until } from '../../lab/run.js';
import { untilStatus } from '../../networks/paths.js';
import { Cluster } from '../cluster.js';

test("flushed: the node reports that its engine's rules are missing, and how to restore them", async (t) => {
  const cluster = await Cluster.up(t, 2);
  const { lab } = cluster;
  await cluster.swarm('service', 'create', '--name', 'web', '--publish', '8080:80', 'busybox', 'sleep', '100000');
  const reachesOut = async (): Promise<boolean> => {
    const connect = `nc -w 3 ${cluster.address('h1')} 2377 < /dev/null`;
    return (await lab.exec('h2', ['docker', 'run', '--rm', 'busybox', 'sh', '-c', connect])).code === 0;
  };
  assert.ok(await reachesOut());

  await lab.must('h2', ['nft', 'flush', 'ruleset']);
  const shortcomings = () => cluster.swarm('node', 'inspect', '--pretty', 'h2');
  await until('the managers know', async () => /engine: rules: .*systemctl restart docker/.test(await shortcomings()));
  assert.match((await lab.exec('h2', ['swarm', 'check'])).stdout, /engine: rules +WARNING/);
  assert.equal(await reachesOut(), false);
  await untilStatus(cluster, /engine of node h2 has lost its firewall rules.*systemctl restart docker/);

  await lab.kill('h2', 'engine', 'SIGTERM');
  await lab.startEngine('h2');
  await until('the managers know that they are back', async () => !(await shortcomings()).includes('engine: rules'));
  await untilStatus(cluster, /All is well/);
  assert.ok(await reachesOut());
});
