// Tier: promises
// Software: current
// Promise: Zero-downtime deploys, with rollback
// Failure: the manager is killed while a drain waits for a place
import assert from 'node:assert/strict';
import { loadProbeImage } from '../../load/probe-image.js';
import { hostOf } from '../probe.js';
import { stories } from '../stories.js';
import { ServiceUnderLoad } from '../under-load.js';

const story = stories(3);

story('node: draining moves its tasks away, and an active node gets new ones', async (cluster) => {
  const loop = ['sh', '-c', 'trap "exit 0" TERM; sleep 100000 & wait'];
  await cluster.swarm('service', 'create', '--name', 'web', '--replicas', '6', 'busybox', ...loop);
  await cluster.swarm('service', 'create', '--name', 'everywhere', '--mode', 'global', 'busybox', ...loop);
  const on = (host: string, service: string): number => {
    const { id } = cluster.node(host);
    return cluster.running(service).filter((task) => task.node_id === id).length;
  };
  assert.deepEqual([on('h1', 'web'), on('h2', 'web'), on('h3', 'web')], [2, 2, 2]);
  const stayed = await cluster.containers('h1', 'web');

  await cluster.swarm('node', 'update', '--availability', 'drain', 'h2');
  await cluster.until(
    'six tasks run elsewhere',
    () => on('h1', 'web') + on('h3', 'web') === 6 && on('h2', 'web') === 0,
  );
  await cluster.until('nothing is left to stop on h2', () => {
    const { id } = cluster.node('h2');
    return [...cluster.tasks('web'), ...cluster.tasks('everywhere')]
      .filter((task) => task.node_id === id)
      .every((task) => task.status.state === 'shutdown');
  });
  assert.deepEqual(
    (await cluster.containers('h2')).filter((container) => container.running),
    [],
  );
  const kept = await cluster.containers('h1', 'web');
  for (const container of stayed)
    assert.ok(kept.some(({ id, startedAt }) => id === container.id && startedAt === container.startedAt));

  await cluster.swarm('node', 'update', '--availability', 'active', 'h2');
  await cluster.until('the global service is back on h2', () => on('h2', 'everywhere') === 1);
  assert.equal(on('h2', 'web'), 0, 'running tasks are not moved back');
  await cluster.swarm('service', 'scale', 'web=9');
  assert.deepEqual([on('h1', 'web'), on('h2', 'web'), on('h3', 'web')], [3, 3, 3]);
});

story('drain: no request fails, although the manager is killed before the only task has moved', async (cluster) => {
  const { lab } = cluster;
  await Promise.all([loadProbeImage(lab), cluster.waitLongForNodes()]);
  const allow = (host: string) => cluster.swarm('node', 'update', '--label-add', 'web=yes', host);
  await allow('h2');
  const web = await ServiceUnderLoad.create(cluster, 'h3', ['--constraint', 'node.labels.web==yes'], 50);
  await web.during('a drain', async () => {
    await cluster.swarm('node', 'update', '--availability', 'drain', '--deadline', '1h', 'h2');
    await lab.kill('h1', 'swarmd');
    await lab.startSwarmd('h1');
    await allow('h3');
    await cluster.until('only h3 runs it', () => {
      const running = cluster.tasks('web').filter(({ status }) => status.state === 'running');
      return running.map((task) => hostOf(cluster, task)).join() === 'h3';
    });
  });
});
