// Tier: rest
import assert from 'node:assert/strict';
import { isTerminal } from '../../../model/task/state.js';
import type { Cluster } from '../cluster.js';
import { stories } from '../stories.js';

const story = stories(2);

/** Returns the number of completed tasks of a job. */
const completed = (cluster: Cluster, job: string): number =>
  cluster.tasks(job).filter((task) => task.status.state === 'complete').length;

story('job: it completes its tasks with limited concurrency, and runs again when it is forced', async (cluster) => {
  let most = 0;
  cluster.onEvent(() => {
    if (!cluster.services.some(({ spec }) => spec.name === 'batch')) return;
    const active = cluster.tasks('batch').filter((task) => task.node_id !== '' && !isTerminal(task.status.state));
    most = Math.max(most, active.length);
  });
  const mode = ['--mode', 'replicated-job', '--replicas', '5', '--max-concurrent', '2'];
  await cluster.swarm('service', 'create', '--name', 'batch', ...mode, 'busybox', 'sh', '-c', 'sleep 0.3; echo done');
  await cluster.until('five are complete', () => completed(cluster, 'batch') === 5);
  assert.equal(most, 2);
  assert.match(await cluster.swarm('service', 'ls'), /batch\s+replicated job\s+0\/2 \(5\/5 completed\)/);
  assert.equal(await cluster.swarm('service', 'logs', '--raw', 'batch'), 'done\n'.repeat(5));

  await cluster.swarm('service', 'update', '--force', 'batch');
  await cluster.until('five more are complete', () => {
    const slots = cluster.tasks('batch').filter(({ status }) => status.state === 'complete');
    return (
      slots.length >= 5 &&
      slots.some((task) => task.job_iteration?.index === cluster.service('batch').job_status?.job_iteration?.index)
    );
  });
  assert.match(await cluster.swarm('service', 'ls'), /0\/2 \(5\/5 completed\)/);
});

story(
  'job: failed tasks are retried by the restart policy, and a job that cannot finish reports that',
  async (cluster) => {
    const volume = ['--mount', 'type=volume,source=tries,target=/tries', '--restart-delay', '100ms'];
    const third = 'echo x >> /tries/log; test "$(wc -l < /tries/log)" -ge 3';
    await cluster.swarm(
      'service',
      'create',
      '--name',
      'third',
      '--mode',
      'replicated-job',
      ...volume,
      ...['--constraint', 'node.hostname==h1'],
      'busybox',
      'sh',
      '-c',
      third,
    );
    const states = cluster.tasks('third').map(({ status }) => status.state);
    assert.deepEqual(states, ['failed', 'failed', 'complete']);

    const once = ['--mode', 'replicated-job', '--restart-condition', 'none'];
    const { code, stderr } = await cluster.trySwarm(
      'service',
      'create',
      '--name',
      'never',
      ...once,
      'busybox',
      'sh',
      '-c',
      'exit 7',
    );
    assert.equal(code, 1);
    assert.match(stderr, /non-zero exit \(7\)/);
  },
);

story('job: one bound to a node continues while swarmd is down there, and its end counts', async (cluster) => {
  const { lab } = cluster;
  const script = 'echo start; until test -e /go; do sleep 0.1; done; echo end';
  const create = (name: string): Promise<string> => {
    const where = ['--mode', 'replicated-job', '--constraint', 'node.hostname==h2'];
    return cluster.swarm('service', 'create', '--detach', '--name', name, ...where, 'busybox', 'sh', '-c', script);
  };
  const release = async (name: string): Promise<void> => {
    const [id] = cluster.tasks(name).map(({ status }) => status.container_status?.container_id ?? '');
    // Detached, because the end of the container may kill the command before it has ended by itself.
    await lab.must('h2', ['docker', 'exec', '--detach', id ?? '', 'touch', '/go']);
  };
  await create('long');
  await create('short');
  await cluster.until('both run', () => ['long', 'short'].every((name) => cluster.running(name).length === 1));
  await lab.kill('h2', 'swarmd');
  await cluster.until('h2 is down', () => cluster.node('h2').status.state === 'down');
  await release('short');
  await lab.startSwarmd('h2');
  await cluster.until('short is done', () => completed(cluster, 'short') === 1);
  await release('long');
  await cluster.until('long is done', () => completed(cluster, 'long') === 1);
  for (const name of ['long', 'short']) {
    assert.equal(cluster.tasks(name).length, 1);
    assert.equal(await cluster.swarm('service', 'logs', '--raw', name), 'start\nend\n');
  }
});
