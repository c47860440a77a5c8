// Tier: promises
// Software: current
import assert from 'node:assert/strict';
import test from 'node:test';
import { assertEvery } from '../../../lib/testing/every.js';
import { Load, PATIENT } from '../../load/load.js';
import { loadProbeImage, PROBE_IMAGE } from '../../load/probe-image.js';
import { describe } from '../../load/report.js';
import { Cluster } from '../cluster.js';

const LOOP = ['sh', '-c', 'trap "exit 0" TERM; sleep 100000 & wait'];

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
  await t.test('an update resets no connection that a busy task has not accepted yet', () => updateBusyTask(cluster));
});

/** A suspended process stands for one that gets no processor time: its kernel still completes handshakes. */
async function updateBusyTask(cluster: Cluster): Promise<void> {
  const { lab } = cluster;
  await loadProbeImage(lab);
  const check = ['--health-cmd', 'wget -q -O /dev/null http://127.0.0.1:8080/health', '--health-interval', '2s'];
  const options = ['-p', '8090:8080', '-e', 'DRAIN_MS=0', '--update-order', 'start-first', '--update-monitor', '1s'];
  await cluster.swarm(
    'service',
    'create',
    '--name',
    'busy',
    ...options,
    ...check,
    '--health-retries',
    '999',
    PROBE_IMAGE,
  );
  const [old] = await cluster.containers('h1', 'busy');
  const pid = (await lab.must('h1', ['docker', 'inspect', '--format', '{{.State.Pid}}', old?.id ?? ''])).trim();
  const load = await Load.start(lab, 'h1', { ...PATIENT, url: 'http://127.0.0.1:8090/', form: 'a=1', rate: 20 });
  await lab.must('h1', ['kill', '-STOP', pid]);
  await load.until(({ ok }) => ok === 0);
  // It resumes once its node has acted on the stop order, whether by a signal or by waiting.
  const log = '/run/lab/swarmd.log';
  const isSignalled = `grep -q '^ShdPnd:.*4000$' /proc/${pid}/status`;
  const resume = `until ${isSignalled} || grep -q 'queued connections' ${log}; do sleep 0.2; done; kill -CONT ${pid}`;
  await Promise.all([lab.must('h1', ['sh', '-c', resume]), cluster.swarm('service', 'update', '--force', 'busy')]);
  const summary = await load.stop();
  assert.equal(summary.failed, 0, describe(summary));
}

test('service: a broken version stops one task, is not used again, and makes no command hang', async (t) => {
  const cluster = await Cluster.up(t, 2);
  const onePerNode = ['--replicas', '2', '--replicas-max-per-node', '1', '--update-order', 'start-first'];
  await cluster.swarm('service', 'create', '--name', 'web', ...onePerNode, 'busybox', ...LOOP);
  const { stderr } = await cluster.trySwarm('service', 'update', '--env-add', 'VERSION=1', 'web');
  assert.match(stderr, /the old task stops first: no node has room for both/);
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
  assertEvery(now, ({ spec }) => spec.container_spec.args.join() === LOOP.join());

  const crash = ['--restart-delay', '100ms', 'busybox', 'sh', '-c', 'exit 9'];
  const created = await cluster.trySwarm('service', 'create', '--name', 'broken', ...crash);
  assert.equal(created.code, 1);
  assert.match(created.stderr, /broken: task: non-zero exit \(9\)\n(.*\n)*Error: broken: a task fails at every start/);
});
