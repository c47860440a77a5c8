// Tier: promises
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Task } from '../../../proto/types.js';
import { Cluster } from '../cluster.js';

const DELAY_MS = 1500;
const LOOP = ['sh', '-c', 'trap "exit 0" TERM; sleep 100000 & wait'];

test('service: an update in steps of two never stops more than two tasks, and waits between the steps', async (t) => {
  const cluster = await Cluster.up(t, 3);
  await cluster.swarm('service', 'create', '--name', 'web', '--replicas', '6', 'busybox', ...LOOP);
  const old = new Set(cluster.running('web').map((task) => task.id));

  let fewest = Infinity;
  let mostReplaced = 0;
  cluster.onEvent(() => {
    const running = cluster.running('web');
    fewest = Math.min(fewest, running.length);
    const missing = 6 - new Set(running.map((task) => task.slot)).size;
    mostReplaced = Math.max(mostReplaced, missing);
  });
  const step = ['--update-parallelism', '2', '--update-delay', `${DELAY_MS}ms`, '--update-order', 'stop-first'];
  await cluster.swarm('service', 'update', '--env-add', 'VERSION=2', ...step, 'web');

  assert.equal(cluster.service('web').update_status?.state, 'completed');
  const fresh = cluster.running('web');
  assert.equal(fresh.length, 6);
  assert.ok(fresh.every((task) => !old.has(task.id)));
  assert.deepEqual([fewest, mostReplaced], [4, 2]);
  // A step starts only after the delay since the previous step began to run. So the third task is created after the
  // first one runs, the fourth after the second, and so on.
  const time = (text: string): number => Date.parse(text);
  const made = fresh.map((task) => time(task.created_at)).sort((a, b) => a - b);
  const ran = fresh.map((task: Task) => time(task.status.timestamp)).sort((a, b) => a - b);
  for (let index = 2; index < 6; index++) {
    const waited = (made[index] ?? NaN) - (ran[index - 2] ?? NaN);
    assert.ok(waited >= DELAY_MS - 50, `task ${index + 1} was made ${waited} ms after task ${index - 1} ran`);
  }
  for (const host of ['h1', 'h2', 'h3']) {
    for (const { id } of (await cluster.containers(host, 'web')).filter((container) => container.running)) {
      const { Config } = await cluster.engine(host).getContainer(id).inspect();
      assert.ok(Config.Env.includes('VERSION=2'));
    }
  }
});

test('service: an image that cannot be pulled stops no task, even if the port allows only one', async (t) => {
  const cluster = await Cluster.up(t, 1);
  const port = ['--publish', 'mode=host,published=8080,target=80'];
  await cluster.swarm('service', 'create', '--name', 'web', ...port, 'busybox', ...LOOP);
  await cluster.swarm('service', 'create', '--name', 'agent', '--mode', 'global', 'busybox', ...LOOP);
  for (const name of ['web', 'agent']) {
    const old = cluster.running(name).map(({ id }) => id);
    const { code, stderr } = await cluster.trySwarm('service', 'update', '--image', '127.0.0.1:9/none:1', name);
    assert.equal(code, 1);
    assert.match(stderr, /paused/i);
    assert.equal(cluster.service(name).update_status?.state, 'paused');
    assert.match(await cluster.swarm('service', 'ps', name), /No such image/);
    assert.deepEqual(
      cluster.running(name).map(({ id }) => id),
      old,
    );
    const [lost] = (await cluster.containers('h1', name)).filter(({ running }) => running);
    await cluster.lab.must('h1', ['docker', 'kill', lost?.id ?? '']);
    await cluster.until('what is lost comes back as it was', () =>
      cluster
        .running(name)
        .some(({ id, spec }) => !old.includes(id) && spec.container_spec.image.startsWith('busybox')),
    );
    await cluster.swarm(
      'service',
      'update',
      '--image',
      'busybox',
      '--env-add',
      'VERSION=2',
      '--update-monitor',
      '1s',
      name,
    );
    assert.equal(cluster.running(name).length, 1);
  }
});

test('service: a broken version stops one task, is not used again, and makes no command hang', async (t) => {
  const cluster = await Cluster.up(t, 2);
  const onePerNode = ['--replicas', '2', '--replicas-max-per-node', '1', '--update-order', 'start-first'];
  await cluster.swarm('service', 'create', '--name', 'web', ...onePerNode, 'busybox', ...LOOP);
  const { stderr } = await cluster.trySwarm('service', 'update', '--env-add', 'VERSION=1', 'web');
  assert.match(stderr, /the old task stops first: there is no place for both/);
  const good = cluster.running('web').map(({ id }) => id);
  assert.equal(good.length, 2);

  const fails = async (change: string[], left = 1): Promise<void> => {
    assert.equal((await cluster.trySwarm('service', 'update', ...change, 'web')).code, 1);
    assert.equal(cluster.running('web').filter(({ id }) => good.includes(id)).length, left, change.join(' '));
  };
  await fails(['--image', '127.0.0.1:9/none:1'], 2);
  await cluster.swarm('service', 'rollback', 'web');
  await fails(['--args', 'true']);
  await fails([]);
  assert.equal(cluster.service('web').update_status?.state, 'paused');
  const rollback = ['--args', 'false', '--update-failure-action', 'rollback'];
  const { code, stderr: told } = await cluster.trySwarm('service', 'update', ...rollback, 'web');
  assert.equal(code, 1);
  assert.match(told, /rolled back/);
  const now = cluster.running('web');
  assert.deepEqual([now.length, now.filter(({ id }) => good.includes(id)).length], [2, 1]);
  assert.ok(now.every(({ spec }) => spec.container_spec.args.join() === LOOP.join()));

  const crash = ['--restart-delay', '100ms', 'busybox', 'sh', '-c', 'exit 9'];
  const created = await cluster.trySwarm('service', 'create', '--name', 'broken', ...crash);
  assert.equal(created.code, 1);
  assert.match(created.stderr, /broken: task: non-zero exit \(9\)\n(.*\n)*Error: broken: a task fails at every start/);
});
