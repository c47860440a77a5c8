// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { Cluster } from '../cluster.js';

test('task: a container that is killed or removed by hand is replaced, and the others are not affected', async (t) => {
  const cluster = await Cluster.up(t, 1);
  const flags = ['--replicas', '3', '--restart-delay', '100ms'];
  await cluster.swarm('service', 'create', '--name', 'web', ...flags, 'busybox', 'sleep', '100000');
  const [killed, removed, untouched] = await cluster.containers('h1', 'web');
  assert.ok(killed && removed && untouched);
  const engine = cluster.engine('h1');

  const loss = async (id: string, lose: () => Promise<unknown>): Promise<void> => {
    await lose();
    await cluster.until(`the task of container ${id} failed and another runs`, () => {
      const task = cluster.tasks('web').find(({ status }) => status.container_status?.container_id === id);
      return task?.status.state === 'failed' && cluster.running('web').length === 3;
    });
  };
  await loss(killed.id, () => engine.getContainer(killed.id).kill());
  await loss(removed.id, () => engine.getContainer(removed.id).remove({ force: true }));

  const running = (await cluster.containers('h1', 'web')).filter((container) => container.running);
  assert.equal(running.length, 3);
  assert.deepEqual(
    running.find(({ id }) => id === untouched.id),
    untouched,
  );
  assert.match(await cluster.swarm('service', 'ps', 'web'), /non-zero exit \(137\)/);
});

test('task: a container that is disconnected from a network of its service is replaced', async (t) => {
  const cluster = await Cluster.up(t, 1);
  await cluster.swarm('network', 'create', 'net');
  const flags = ['--replicas', '2', '--network', 'net', '--restart-delay', '100ms'];
  await cluster.swarm('service', 'create', '--name', 'web', ...flags, 'busybox', 'sleep', '100000');
  const [lost] = await cluster.containers('h1', 'web');
  assert.ok(lost);
  await cluster.lab.must('h1', ['docker', 'network', 'disconnect', '--force', 'net', lost.id]);
  await cluster.until('its task failed and another runs', () => {
    const task = cluster.tasks('web').find(({ status }) => status.container_status?.container_id === lost.id);
    return task?.status.state === 'failed' && cluster.running('web').length === 2;
  });
  assert.match(await cluster.swarm('service', 'ps', '--no-trunc', 'web'), /disconnected from a network: 10\./);
});

test('task: after a failure or update, it returns to its local volume, even on a fuller node', async (t) => {
  const cluster = await Cluster.up(t, 2);
  await cluster.waitLongForNodes();
  const program = ['busybox', 'sh', '-c', 'echo started >> /data/starts; exec sleep 100000'];
  const flags = [
    '--mount',
    'type=volume,source=data,target=/data',
    '--restart-delay',
    '100ms',
    '--stop-signal',
    'KILL',
  ];
  await cluster.swarm('service', 'create', '--name', 'db', ...flags, ...program);
  const { node_id: home, id: first } = must(cluster.running('db')[0], 'the task');
  const here = ['--constraint', `node.id==${home}`, '--replicas', '3'];
  await cluster.swarm('service', 'create', '--name', 'others', ...here, 'busybox', 'sleep', '100000');

  const host = must(
    ['h1', 'h2'].find((name) => cluster.node(name).id === home),
    'its host',
  );
  const [container] = await cluster.containers(host, 'db');
  await cluster.engine(host).getContainer(must(container, 'its container').id).kill();
  await cluster.until('another task runs', () => cluster.running('db').some(({ id }) => id !== first));
  await cluster.swarm('service', 'update', '--env-add', 'A=1', 'db');
  const running = (await cluster.containers(host, 'db')).find((each) => each.running);
  assert.equal(
    await cluster.lab.must(host, ['docker', 'exec', must(running, 'its container').id, 'cat', '/data/starts']),
    'started\n'.repeat(3),
  );
});
