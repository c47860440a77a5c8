// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { patiently } from '../../lab/patience.js';
import { until } from '../../lab/run.js';
import { Cluster } from '../cluster.js';

test('a worker without systemd restarts its daemon, and later leaves', async (t) => {
  const cluster = await Cluster.up(t, 2, 1);
  const { lab } = cluster;
  await cluster.waitLongForNodes();
  await cluster.join('h2', await cluster.token()); // this starts its daemon in the background
  const deaf = ['--stop-grace-period', '1h', 'busybox', 'sleep', '1d']; // as process 1, it ignores SIGTERM
  await cluster.swarm('service', 'create', '--name', 'db', '--constraint', 'node.hostname==h2', ...deaf);
  await cluster.swarm('service', 'create', '--name', 'agent', '--mode', 'global', '--init', 'busybox', 'sleep', '1d');

  await t.test('restart-daemon replaces the process, and the managers wait for the node', async () => {
    const daemon = () => lab.must('h2', ['pgrep', '--full', 'node/main.js']);
    const before = { daemon: await daemon(), containers: await cluster.containers('h2') };
    const messages = new Set<string>();
    cluster.onEvent(() => messages.add(cluster.node('h2').status.message));
    assert.match(await cluster.on('h2', 'restart-daemon'), /^swarmd \S+ runs\.$/m);
    assert.notEqual(await daemon(), before.daemon);
    assert.ok(messages.has('its daemon restarts'), [...messages].join());
    await cluster.until('h2 is back', () => cluster.node('h2').status.message === '');
    assert.deepEqual(await cluster.containers('h2'), before.containers);
    assert.match((await cluster.tryOn('h1', 'restart-daemon')).stderr, /restart your own service/);
  });

  await t.test('leave names the task that it waits for, and no task of the node stays running', async () => {
    const name = `db.1.${cluster.running('db')[0]?.id}`;
    const leaving = lab.must('h2', ['sh', '-c', 'swarm leave >/run/said 2>&1']);
    await until('it names the task', async () =>
      (await lab.exec('h2', ['cat', '/run/said'])).stdout.includes(`Waiting for ${name} (grace period 1h0m0s) to stop`),
    );
    await lab.must('h2', ['docker', 'kill', name]);
    await patiently('h2 leaves', leaving);
    const { id } = cluster.node('h2');
    const there = () =>
      ['db', 'agent'].flatMap((service) => cluster.tasks(service)).filter((task) => task.node_id === id);
    await cluster.until('its tasks are not wanted', () => there().every((task) => task.desired_state === 'shutdown'));
    const shown = await cluster.swarm('service', 'ps', '--no-trunc', '--filter', 'node=h2', 'db', 'agent');
    assert.equal(shown.match(/Shutdown +Shutdown .* "its node has left the swarm"/g)?.length, 2, shown);
  });
});
