// Tier: promises
// Software: current
import assert from 'node:assert/strict';
import { assertEvery } from '../../../lib/testing/every.js';
import { Load, PATIENT } from '../../load/load.js';
import { loadProbeImage, PROBE_IMAGE } from '../../load/probe-image.js';
import { describe } from '../../load/report.js';
import type { Cluster } from '../cluster.js';
import { stories } from '../stories.js';

const story = stories(2);
const LOOP = ['sh', '-c', 'trap "exit 0" TERM; sleep 100000 & wait'];
const SLOW_START = ['busybox', 'sh', '-c', 'trap "exit 0" TERM; sleep 1; touch /tmp/ready; sleep 100000 & wait'];
const CHECK = ['--health-cmd', 'test -f /tmp/ready', '--health-interval', '500ms', '--health-retries', '30'];

story(
  'health: an update continues only when the new task is healthy, and is rolled back if it never is',
  async (cluster) => {
    await cluster.swarm(
      'service',
      'create',
      '--name',
      'web',
      '--replicas',
      '3',
      ...CHECK,
      '--update-order',
      'start-first',
      ...SLOW_START,
    );
    const first = new Set(cluster.running('web').map(({ id }) => id));
    assert.equal(first.size, 3);
    let fewest = Infinity;
    let most = 0;
    cluster.onEvent(() => {
      fewest = Math.min(fewest, cluster.running('web').length);
      most = Math.max(most, cluster.tasks('web').filter(({ desired_state }) => desired_state === 'running').length);
    });
    await cluster.swarm('service', 'update', '--env-add', 'VERSION=2', '--update-monitor', '1s', 'web');
    assertEvery(cluster.running('web'), ({ id }) => !first.has(id));
    assert.deepEqual([fewest, most], [3, 4], 'one more at a time, and never one less');

    const second = cluster
      .running('web')
      .map(({ id }) => id)
      .sort();
    const sick = ['--health-cmd', 'false', '--health-retries', '2', '--update-failure-action', 'rollback'];
    const { code, stderr } = await cluster.trySwarm('service', 'update', ...sick, 'web');
    assert.equal(code, 1);
    assert.match(stderr, /rolled back/i);
    assert.equal(cluster.service('web').update_status?.state, 'rollback_completed');
    assert.match(cluster.service('web').spec.task_template.container_spec.healthcheck?.test.join(' ') ?? '', /ready/);
    assert.equal(cluster.running('web').length, 3);
    assert.ok(cluster.running('web').filter(({ id }) => second.includes(id)).length >= 2, 'most were never touched');
    assert.equal(fewest, 3, 'nobody noticed');
  },
);

story('service: a broken version stops one task, is not used again, and makes no command hang', async (cluster) => {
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

// It is the last, because it needs a swarm of one node.
story('service: an image that cannot be pulled stops no task, even if the port allows only one', async (cluster, t) => {
  await cluster.on('h2', 'leave');
  await cluster.swarm('node', 'rm', '--force', 'h2');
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
  await loadProbeImage(lab, ['h1']);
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
