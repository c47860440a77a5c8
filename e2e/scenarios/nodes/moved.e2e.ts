// Tier: rest
/** Hosts whose address changes while they run, for example by DHCP. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { until } from '../../lab/run.js';
import { loadProbeImage } from '../../load/probe-image.js';
import { Cluster } from '../cluster.js';
import { ask, createProbe, differences, HTTP } from '../probe.js';

test('moved: a worker and a manager get new addresses while they run, and everything continues to work', async (t) => {
  const cluster = await Cluster.up(t, 4, 4, 3);
  const { lab } = cluster;
  await loadProbeImage(lab);
  await createProbe(cluster, 'web', ['--mode', 'global', '--publish', `8080:${HTTP}`]);
  const before = await Promise.all(['h3', 'h4'].map((host) => cluster.containers(host, 'web')));

  for (const host of ['h4', 'h3']) {
    const now = cluster.address(host).replace(/\.\d+$/, (last) => `.1${last.slice(1)}`);
    const move = `ip address flush dev eth0 scope global && ip address add ${now}/24 dev eth0`;
    await lab.must(host, ['sh', '-c', move]);
    await until(`${host} says where it is`, async () =>
      (await lab.swarm(host, ['info'])).includes(`Node Address: ${now}:2377`),
    );
    await until('the managers know it', async () => {
      const format = '{{.Status.Addr}} {{.Status.State}}';
      return (await cluster.swarm('node', 'inspect', '--format', format, host)).trim() === `${now} ready`;
    });
    const { id } = cluster.node(host);
    const task = cluster.running('web').find(({ node_id }) => node_id === id);
    await until(`h1 leads to its task`, async () => {
      const { server } = await ask(cluster, 'h1', `http://${cluster.address('h1')}:8080/`);
      return server === task?.id;
    });
  }
  await until('all managers are reachable', async () => {
    const ls = await cluster.swarm('node', 'ls', '--format', '{{.ManagerStatus}}');
    return ls.match(/Leader|Reachable/g)?.length === 3;
  });
  assert.equal(await differences(cluster), '');
  assert.deepEqual(await Promise.all(['h3', 'h4'].map((host) => cluster.containers(host, 'web'))), before);
});
