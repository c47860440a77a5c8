// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { assertEvery } from '../../../lib/testing/every.js';
import { until } from '../../lab/run.js';
import { Load, PATIENT } from '../../load/load.js';
import { loadProbeImage } from '../../load/probe-image.js';
import { describe } from '../../load/report.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { giveIpv6, ipv6Of } from '../ipv6.js';
import { ask, createProbe, differences, hostOf, HTTP, UDP } from '../probe.js';

test('ingress: a full network grows while its published ports serve', async (t) => {
  // h3 joins when the network is full. h4 is not a node, but an external client.
  const cluster = await Cluster.up(t, 4, 2);
  await giveIpv6(cluster.lab, ['h1', 'h2', 'h3', 'h4']);
  await loadProbeImage(cluster.lab);
  await cluster.waitLongForNodes();
  // Five addresses: for two nodes, the service and two tasks.
  await cluster.lab.must('h1', ['swarm', 'network', 'rm', 'ingress'], { input: 'y\n' });
  await cluster.swarm('network', 'create', '--ingress', '--ipv6', '--subnet', '10.0.0.0/29', 'ingress');
  await createProbe(cluster, 'web', ['--replicas', '2', '--publish', `8000:${HTTP}`, '--publish', `8001:${UDP}/udp`]);
  const servers = (): string[] =>
    cluster
      .running('web')
      .map(({ id }) => id)
      .sort();
  const first = servers();
  const urlAt = (host: string): string => `http://${cluster.address(host)}:8000/`;
  const noneFailsDuring = async (hosts: readonly string[], change: () => Promise<void>): Promise<void> => {
    const kinds = hosts.flatMap((host) => [0, 4].map((kept) => ({ ...PATIENT, url: urlAt(host), rate: 25, kept })));
    const loads = await Promise.all(kinds.map((options) => Load.start(cluster.lab, 'h4', options)));
    await change();
    for (const counted of await Promise.all(loads.map((load) => load.stop()))) {
      t.diagnostic(describe(counted));
      assert.equal(counted.failed, 0, describe(counted));
    }
  };
  /** Returns the client's addresses, as the tasks see them. */
  const reachesAll = async (host: string, url: string, container?: string): Promise<string[]> => {
    const counted = await (
      await Load.start(cluster.lab, host, { ...PATIENT, url, rate: 100, count: 20 }, container)
    ).done();
    assert.equal(counted.failed, 0, describe(counted));
    assert.deepEqual(Object.keys(counted.servers).sort(), servers(), `${url} from ${container ?? host}`);
    return Object.keys(counted.clients);
  };
  const inForce = (): Promise<unknown> =>
    until('every node has what it should have', async () => (await differences(cluster)) === '');

  const chapter = chapters(t);
  await chapter('waiting tasks and the status name the remedy', async () => {
    await cluster.join('h3', await cluster.token());
    await cluster.swarm('service', 'scale', '--detach', 'web=5');
    const reason = 'network ingress: 5 of 5 addresses in use. Add addresses with "swarm network grow ingress"';
    await cluster.until('a task tells why it waits', () =>
      cluster.tasks('web').some(({ status }) => status.err === reason),
    );
    assert.match((await cluster.trySwarm('status')).stdout, /network ingress is full[^]*swarm network grow ingress/i);
  });
  await chapter('it grows: no request fails, and no task restarts', async () => {
    await noneFailsDuring(['h1', 'h2'], async () => {
      assert.equal(await cluster.swarm('network', 'grow', 'ingress'), 'ingress-2\n');
      await cluster.until('all tasks run', () => servers().length === 5);
      await inForce();
    });
    assert.equal(cluster.tasks('web').length, 5);
    assertEvery(first, (id) => servers().includes(id));
    assert.doesNotMatch((await cluster.trySwarm('status')).stdout, /full/);
  });
  await chapter('old and new nodes lead clients to old and new tasks', async () => {
    for (const node of ['h1', 'h3'])
      for (const [url, client] of [
        [urlAt(node), cluster.address('h4')],
        [`udp://${cluster.address(node)}:8001`, cluster.address('h4')],
        [`http://[${ipv6Of(node)}]:8000/`, ipv6Of('h4')],
      ] as const)
        assert.deepEqual(await reachesAll('h4', url), [client], 'the client’s own address');
  });
  await chapter('so they do for themselves and their containers, with their one address in both subnets', async () => {
    for (const node of ['h1', 'h3'])
      for (const at of ['127.0.0.1', `[${ipv6Of(node)}]`]) await reachesAll(node, `http://${at}:8000/`);
    const oldAndNew = [true, false].map((isOld) =>
      must(
        cluster.running('web').find(({ id }) => first.includes(id) === isOld),
        'a task',
      ),
    );
    for (const task of oldAndNew) {
      const host = hostOf(cluster, task);
      for (const url of [urlAt(host), `http://[${ipv6Of(host)}]:8000/`])
        await reachesAll(host, url, task.status.container_status?.container_id);
    }
  });
  await chapter('a restart of a daemon loses no request', () =>
    noneFailsDuring(['h2'], async () => {
      await cluster.lab.kill('h2', 'swarmd', 'SIGTERM');
      await cluster.lab.startSwarmd('h2');
      await inForce();
    }),
  );
  await chapter('an extension is removed with its last task', async () => {
    await noneFailsDuring(['h1'], async () => {
      assert.equal(await cluster.swarm('network', 'grow', '--subnet', '10.200.0.0/24', 'ingress'), 'ingress-3\n');
      await cluster.swarm('network', 'rm', 'ingress-2');
      await cluster.swarm('service', 'update', '--force', '--update-parallelism', '3', 'web');
      await until('it is gone', async () => !(await cluster.swarm('network', 'ls')).includes('ingress-2'));
      await inForce();
    });
    assert.ok(servers().includes((await ask(cluster, 'h4', urlAt('h3'))).server));
  });
});
