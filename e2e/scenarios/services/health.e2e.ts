// Tier: promises
// Software: current
import assert from 'node:assert/strict';
import test from 'node:test';
import { assertEvery } from '../../../lib/testing/every.js';
import { Cluster } from '../cluster.js';

const LOOP = ['busybox', 'sh', '-c', 'trap "exit 0" TERM; sleep 1; touch /tmp/ready; sleep 100000 & wait'];
const CHECK = ['--health-cmd', 'test -f /tmp/ready', '--health-interval', '500ms', '--health-retries', '30'];

test('health: an update continues only when the new task is healthy, and is rolled back if it never is', async (t) => {
  const cluster = await Cluster.up(t, 2);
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
    ...LOOP,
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
});
