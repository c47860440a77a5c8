// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { describe } from '../../load/report.js';
import { Load, PATIENT } from '../../load/load.js';
import { loadProbeImage } from '../../load/probe-image.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { giveIpv6, ipv6Of } from '../ipv6.js';
import { ask, createProbe, differences, HTTP, UDP } from '../probe.js';

test('mesh: published ports also accept IPv6 clients if the ingress network has IPv6', async (t) => {
  // h4 is not a node, but an external client.
  const cluster = await Cluster.up(t, 4, 3);
  const nodes = ['h1', 'h2', 'h3'];
  await giveIpv6(cluster.lab, [...nodes, 'h4']);
  await loadProbeImage(cluster.lab);
  await cluster.lab.must('h1', ['swarm', 'network', 'rm', 'ingress'], { input: 'y\n' });
  await cluster.swarm('network', 'create', '--ingress', '--ipv6', 'ingress');
  const ports = ['--publish', `8000:${HTTP}`, '--publish', `8001:${UDP}/udp`];
  await createProbe(cluster, 'web', ['--replicas', '2', '--constraint', 'node.hostname!=h1', ...ports]);
  const servers = () => cluster.running('web').map(({ id }) => id);

  const chapter = chapters(t);
  for (const node of ['h1', 'h2'])
    for (const url of [`http://[${ipv6Of(node)}]:8000/`, `udp://[${ipv6Of(node)}]:8001`])
      await chapter(`a client from outside, by ${url}`, async () => {
        const load = await Load.start(cluster.lab, 'h4', { ...PATIENT, url, rate: 200, count: 200 });
        const counted = await load.done();
        assert.equal(counted.failed, 0, describe(counted));
        assert.deepEqual(Object.keys(counted.clients), [ipv6Of('h4')], 'the client’s own address');
        assert.deepEqual(Object.keys(counted.servers).sort(), servers().sort(), 'both tasks serve');
      });
  await chapter('from the nodes themselves, and from a container by the address of its own node', async () => {
    for (const node of nodes) {
      for (const address of ['localhost', `[${ipv6Of(node)}]`, `[${ipv6Of('h3')}]`])
        assert.ok(
          servers().includes((await ask(cluster, node, `http://${address}:8000/`)).server),
          `${node}, ${address}`,
        );
    }
    // Some of these requests reach the container itself.
    const [task] = cluster.running('web');
    for (let i = 0; i < 6; i++)
      assert.ok((await ask(cluster, must(task, 'a task'), `http://[${ipv6Of('h1')}]:8000/`)).server);
  });
  await chapter('an update loses no request', async () => {
    const load = await Load.start(cluster.lab, 'h4', {
      ...PATIENT,
      url: `http://[${ipv6Of('h1')}]:8000/`,
      rate: 100,
    });
    await cluster.swarm('service', 'update', '--force', 'web');
    const counted = await load.stop();
    assert.equal(counted.failed, 0, describe(counted));
  });
  await chapter('IPv4 as before, and every node has what it should have', async () => {
    for (const node of nodes)
      assert.equal((await ask(cluster, 'h4', `http://${cluster.address(node)}:8000/`)).client, cluster.address('h4'));
    assert.equal(await differences(cluster), '');
  });
});
