// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { until } from '../../lab/run.js';
import { loadProbeImage } from '../../load/probe-image.js';
import { Cluster } from '../cluster.js';
import { ask, createProbe, differences, HTTP } from '../probe.js';

const LOOP = ['sh', '-c', 'trap "exit 0" TERM; sleep 100000 & wait'];

test('engine: after it was killed and restarted, its tasks run again', async (t) => {
  const cluster = await Cluster.up(t, 2);
  await cluster.swarm('service', 'create', '--name', 'web', '--replicas', '4', 'busybox', ...LOOP);
  await cluster.lab.kill('h2', 'engine');
  await cluster.lab.startEngine('h2');
  await cluster.until('h2 is ready', () => cluster.node('h2').status.state === 'ready');
  await cluster.swarm('service', 'scale', 'web=6');
  // Until now, tasks that ended with the engine may have counted as running.
  await until('six containers run, some of them on h2', async () => {
    const lists = await Promise.all(['h1', 'h2'].map((host) => cluster.containers(host, 'web')));
    const [first = 0, second = 0] = lists.map((list) => list.filter(({ running }) => running).length);
    return first + second === 6 && second > 0;
  });
});

test('engine: after a restart of the engine or the host, services with any restart policy start again', async (t) => {
  const cluster = await Cluster.up(t, 1);
  const conditions = ['any', 'on-failure', 'none'];
  for (const condition of conditions) {
    const policy = ['--restart-condition', condition, '--restart-max-attempts', '1'];
    await cluster.swarm('service', 'create', '--name', condition, ...policy, 'busybox', ...LOOP);
  }
  // The engine stops its containers together, and waits for the last one.
  const slow = ['--stop-grace-period', '4s', 'busybox', 'sleep', '100000'];
  await cluster.swarm('service', 'create', '--name', 'slow', ...slow);
  const before = new Set<string>();
  const allHaveNewTasks = async (): Promise<void> => {
    await cluster.until('each service has a new running task', () =>
      conditions.every((name) => cluster.running(name).some(({ id }) => !before.has(id))),
    );
    for (const name of conditions) for (const { id } of cluster.running(name)) before.add(id);
  };
  await allHaveNewTasks();
  for (let round = 0; round < 2; round++) {
    await cluster.lab.kill('h1', 'engine', 'SIGTERM');
    await cluster.lab.startEngine('h1');
    await allHaveNewTasks();
  }
  await cluster.lab.powerOff('h1');
  await cluster.lab.boot('h1');
  await cluster.lab.startSwarmd('h1');
  await allHaveNewTasks();
  for (const name of conditions) {
    const errors = await cluster.swarm('service', 'ps', '--no-trunc', '--format', '{{.Error}}', name);
    assert.equal(errors.match(/its engine or its host was stopped/g)?.length, 3, errors);
  }
});

test('engine: with live-restore, its tasks run on and stay reachable during a restart', async (t) => {
  const cluster = await Cluster.up(t, 2, 2, 1, { h2: { 'live-restore': true } });
  await cluster.waitLongForNodes();
  await loadProbeImage(cluster.lab);
  await cluster.swarm('network', 'create', '-d', 'overlay', 'net');
  const at = (host: string): string[] => ['--network', 'net', '--constraint', `node.hostname==${host}`];
  await createProbe(cluster, 'web', ['--replicas', '2', '--publish', `8080:${HTTP}`, ...at('h2')]);
  await createProbe(cluster, 'client', at('h1'));
  const before = await cluster.containers('h2');
  const tasks = cluster.running('web').map(({ id }) => id);
  const [client] = cluster.running('client');
  assert.ok(client);
  const reached = async (): Promise<void> => {
    const byMesh = await ask(cluster, 'h1', `http://${cluster.address('h1')}:8080/`);
    const byName = await ask(cluster, client, `http://web:${HTTP}/`);
    for (const { server } of [byMesh, byName]) assert.ok(tasks.includes(server), server);
  };
  await reached();
  for (const signal of ['SIGKILL', 'SIGTERM'] as const) {
    await cluster.lab.kill('h2', 'engine', signal);
    await reached();
    await cluster.lab.startEngine('h2');
    await reached();
    await cluster.until('h2 is ready', () => cluster.node('h2').status.state === 'ready');
    await createProbe(cluster, 'more', at('h2')); // it also accepts new tasks
    assert.deepEqual(await cluster.containers('h2', 'web'), before);
    assert.deepEqual(
      cluster.running('web').map(({ id }) => id),
      tasks,
    );
    await reached();
    assert.equal(await differences(cluster), '');
    await cluster.swarm('service', 'rm', 'more');
  }
});
