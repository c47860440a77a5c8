// Tier: promises
// Software: current
// Promise: The swarm survives the loss of a host
// Failure: two of three managers are lost for good, and then the state of the third
import assert from 'node:assert/strict';
import test from 'node:test';
import { until } from '../../lab/run.js';
import { loadProbeImage } from '../../load/probe-image.js';
import { chapters } from '../chapters.js';
import { Cluster, type ContainerFacts } from '../cluster.js';
import { ask, createProbe, hostOf, HTTP } from '../probe.js';

const FILE = '/var/lib/swarm-backup'; // on the host's own disk

/** Asserts that each container of `before` still runs and was not restarted. */
function assertUntouched(before: readonly ContainerFacts[], now: readonly ContainerFacts[]): void {
  for (const container of before) {
    assert.deepEqual(
      now.find(({ id }) => id === container.id),
      container,
    );
  }
}

test('recovery: force-new-cluster after the loss of two of three managers; backup, leave and restore', async (t) => {
  const cluster = await Cluster.up(t, 4, 4, 3);
  await loadProbeImage(cluster.lab, ['h3', 'h4']);
  await cluster.swarm('service', 'create', '--name', 'web', '--replicas', '8', 'busybox', 'sleep', '100000');
  const before = { h3: await cluster.containers('h3', 'web'), h4: await cluster.containers('h4', 'web') };
  assert.deepEqual([before.h3.length, before.h4.length], [2, 2]);
  await cluster.swarm('network', 'create', '-d', 'overlay', 'net');
  const site = ['--network', 'net', '--publish', `8080:${HTTP}`, '--constraint', 'node.hostname==h4'];
  await createProbe(cluster, 'site', site);
  const [{ id: server = '' } = {}] = cluster.running('site');
  /**
   * Asserts that the same task answers at both addresses, and that the networks on both nodes match the stored state.
   */
  const assertReached = async (): Promise<void> => {
    for (const host of ['h3', 'h4'])
      assert.equal((await ask(cluster, 'h3', `http://${cluster.address(host)}:8080/`)).server, server);
    await until('what is stored is in force on both', async () => {
      const { stdout } = await cluster.tryOn('h3', 'network', 'verify');
      return ['h3', 'h4'].every((host) => stdout.includes(`${host}: ok,`));
    });
  };
  // On a busy machine, h3 may still be setting up the new network when the task on h4 runs.
  const request = ['curl', '--silent', '--fail', '--max-time', '4', `http://${cluster.address('h3')}:8080/`];
  await until('h3 reaches the site', async () => (await cluster.lab.exec('h3', request)).code === 0);
  await assertReached();
  const chapter = chapters(t);

  await chapter('two of three managers are lost for good: the last one goes on alone', async () => {
    await Promise.all([cluster.lab.powerOff('h1'), cluster.lab.powerOff('h2')]);
    const refused = await cluster.tryOn('h3', 'service', 'scale', '-d', 'web=9');
    assert.equal(refused.code, 1);
    assert.match(
      refused.stderr,
      /1 of 3 managers answer and 2 are needed; missing: (h1, h2|h2, h1)\..*--force-new-cluster/,
    );
    assertUntouched(before.h4, await cluster.containers('h4', 'web'));

    const { stdout, stderr, code } = await cluster.tryOn('h3', 'init', '--force-new-cluster');
    assert.equal(code, 0, stderr);
    assert.match(stdout, /^Swarm rebuilt: current node \(\w+\) is its only manager now, at 10\.77\.0\.3:2377\./);
    assert.match(stderr, / {2}h1 \(10\.77\.0\.1:2377\)\n {2}h2 \(10\.77\.0\.2:2377\)\n/);
    assert.deepEqual(await cluster.managers('h3'), { h3: 'Leader' });
    await cluster.on('h3', 'service', 'scale', 'web=10');
    assertUntouched(before.h3, await cluster.containers('h3', 'web'));
    assertUntouched(before.h4, await cluster.containers('h4', 'web'));

    await assertReached();
  });

  await chapter('a backup is restored after the manager has left', async () => {
    const backup = await cluster.on('h3', 'manager', 'backup', FILE);
    assert.match(backup, /Contents: 4 nodes, 2 services, \d+ tasks, .*\nsha256:[0-9a-f]{64}\n$/);
    assert.equal((await cluster.lab.exec('h3', ['stat', '-c', '%a', FILE])).stdout.trim(), '600');
    assert.match(await cluster.on('h3', 'manager', 'restore', '--verify', FILE), /is a complete backup/);
    const workers = await cluster.containers('h4', 'web');
    await cluster.on('h3', 'leave', '--force');
    const restored = await cluster.on('h3', 'manager', 'restore', '--advertise-addr', cluster.address('h3'), FILE);
    assert.match(restored, /The nodes know that address and reconnect by themselves\./);
    await cluster.on('h3', 'service', 'scale', 'web=12');
    assertUntouched(workers, await cluster.containers('h4', 'web'));
    await assertReached();
    // New tasks can use the existing networks, even on the manager that has lost its state.
    await cluster.on('h3', 'service', 'update', '--constraint-rm', 'node.hostname==h4', '--replicas', '4', 'site');
    for (const host of ['h3', 'h4']) await ask(cluster, 'h3', `http://${cluster.address(host)}:8080/`);
  });

  await chapter('a manager of before that is found again has no majority, and becomes a worker', async () => {
    await cluster.lab.boot('h1');
    await cluster.lab.startSwarmd('h1');
    await cluster.until('h1 is a worker that is ready', () => {
      const { spec, status, manager_status } = cluster.node('h1');
      return spec.role === 'worker' && status.state === 'ready' && manager_status === null;
    });
    assert.deepEqual(await cluster.managers('h3'), { h3: 'Leader' });
    await cluster.on('h3', 'node', 'promote', 'h1');
    await cluster.agreed(['h1', 'h3']);
  });
});

test('recovery: tasks bound to managers stay with their data on nodes that were managers', async (t) => {
  const cluster = await Cluster.up(t, 3, 3, 3);
  const bound = ['--constraint', 'node.role==manager', '--constraint', 'node.hostname!=h1'];
  const volume = ['--mount', 'type=volume,source=data,target=/data'];
  await cluster.swarm('service', 'create', '--name', 'db', ...bound, ...volume, 'busybox', 'sleep', '100000');
  const [task] = cluster.running('db');
  const home = task && hostOf(cluster, task) === 'h2' ? 'h2' : 'h3';
  const before = await cluster.containers(home, 'db');
  assert.equal(before.length, 1);
  await cluster.lab.powerOff(home === 'h2' ? 'h3' : 'h2');
  await cluster.lab.kill(home, 'swarmd');

  await cluster.on('h1', 'init', '--force-new-cluster');
  await cluster.swarm('service', 'update', '--constraint-rm', 'node.hostname!=h1', '--detach', 'db');
  await cluster.lab.startSwarmd(home);
  const isReady = (role: 'worker' | 'manager') => () => {
    const { spec, status, manager_status: manager } = cluster.node(home);
    return spec.role === role && status.state === 'ready' && (role === 'worker') === (manager === null);
  };
  await cluster.until(`${home} is a worker that is ready`, isReady('worker'));
  assertUntouched(before, await cluster.containers(home, 'db'));
  await cluster.on('h1', 'node', 'promote', home);
  await cluster.until(`${home} is a manager again`, isReady('manager'));
  assertUntouched(before, await cluster.containers(home, 'db'));
  assert.equal(cluster.running('db').length, 1);
});
