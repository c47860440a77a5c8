import assert from 'node:assert/strict';
import test from 'node:test';
import { isDesiredToRun } from '../../../model/task/state.js';
import { START_FIRST, VolumeCluster, type SpecOverrides } from '../../testing/volume-cluster.js';

const DAY = 24 * 3600_000;
const SHARED = { volumes: [{ source: 'data', shared_by_tasks: true }] };
const replicas = (count: number) => ({ mode: { replicated: { replicas: count } } });
const running = (...nodes: string[]): string => nodes.map((node) => `running on ${node}`).join(', ');
const idsOf = (c: VolumeCluster, name: string, node: string): string[] =>
  c.tasks(name).flatMap((task) => (isDesiredToRun(task) && task.node_id === node ? task.id : []));

/** In an upgraded swarm, other volumes do not wait for their data. */
const start = (): Promise<VolumeCluster> => VolumeCluster.start('empty');

async function withSite(overrides: SpecOverrides = {}): Promise<VolumeCluster> {
  const c = await start();
  await c.deploy('web', { ...SHARED, ...replicas(2), ...overrides });
  await c.settle(60_000);
  assert.equal(c.shown('web'), running('h1', 'h1'));
  return c;
}

test('x-shared: replicas, readers, autoscaled replicas and jobs all go to one node', async () => {
  const c = await start();
  await c.deployAll({
    php: { ...SHARED, ...replicas(3) },
    nginx: { ...SHARED, ...replicas(2), mounts: ['data:ro'], autoscale: { min: 2, max: 4 } },
    thumbs: { ...SHARED, mode: { replicated_job: { max_concurrent: 2, total_completions: 2 } } },
  });
  assert.deepEqual(
    ['php', 'nginx', 'thumbs'].map((name) => c.shown(name)),
    [running('h1', 'h1', 'h1'), running('h1', 'h1'), running('h1', 'h1')],
  );
  assert.deepEqual(c.records(), ['data on h1 for php, nginx, thumbs']);
});

test('x-shared: a replica that finds no room, or whose node is lost, waits', async () => {
  const c = await withSite({ cpus: 1 });
  await c.deploy('web', { ...SHARED, ...replicas(3), cpus: 1 });
  assert.equal(c.shown('web'), `${running('h1', 'h1')}, pending: awaits_volume`);
  await c.deploy('web', { ...SHARED, ...replicas(2), cpus: 1 });
  await c.setDown('h1');
  await c.settle(DAY);
  assert.equal(c.shown('web'), 'running on h1: awaits_volume, running on h1: awaits_volume');
});

test('x-shared: all replicas stop for a move or a restore, and start on the new node', async () => {
  for (const kind of ['move', 'restore'] as const) {
    const c = await withSite();
    await c.begin(kind);
    await c.hold();
    assert.equal(c.shown('web'), 'pending: volume_held, pending: volume_held');
    await c.end('h3');
    assert.equal(c.shown('web'), running('h3', 'h3'));
  }
});

test('x-shared: with start-first, a new replica runs beside the old ones', async () => {
  const c = await withSite(START_FIRST);
  await c.deploy('web', { ...SHARED, ...replicas(2), ...START_FIRST, image: 'app:2' });
  await c.settle(60_000);
  assert.deepEqual([c.shown('web'), c.mostAtOnce], [running('h1', 'h1'), 3]);
});

test('x-shared: a replica that is slow to stop delays no other slot', async () => {
  const c = await withSite();
  c.stops = () => false;
  await c.deploy('web', { ...SHARED, ...replicas(1) });
  await c.deploy('web', { ...SHARED, ...replicas(3) });
  assert.equal(c.shown('web'), 'running on h1, ready on h1, running on h1');
});

test('x-shared: after a pin and its removal, the replicas are still with their data', async () => {
  const c = await withSite({ constraints: ['node.hostname==h1'] });
  await c.setSpec('h1', { availability: 'drain' });
  await c.deploy('web', { ...SHARED, ...replicas(2) });
  await c.settle(DAY);
  assert.doesNotMatch(c.shown('web'), /on h[23]/);
  await c.setSpec('h1', { availability: 'active' });
  await c.settle(60_000);
  assert.equal(c.shown('web'), running('h1', 'h1'));
});

test('x-shared, turned on: the replica on the true copy goes on, the others join it, and their copies are split', async () => {
  const c = await start();
  await c.deploy('web', replicas(3));
  const before = idsOf(c, 'web', 'h1');
  await c.deploy('web', { ...SHARED, ...replicas(3) });
  assert.equal(c.shown('web'), running('h1', 'h1', 'h1'));
  assert.deepEqual(idsOf(c, 'web', 'h1').slice(0, 1), before);
  assert.deepEqual(c.records(), ['data@h1 on h1 for web; split on h2; split on h3']);
});

test('x-shared, turned on: the copy from before the service was scaled up is the true one', async () => {
  const c = await start();
  await c.setDown('h1');
  await c.deploy('web');
  await c.setUp('h1');
  await c.deploy('web', replicas(2));
  await c.deploy('web', { ...SHARED, ...replicas(2) });
  assert.deepEqual([c.shown('web'), c.records()], [running('h2', 'h2'), ['data on h2 for web; split on h1']]);
});

test('x-shared, turned on: the copy of a writer wins over that of a reader, whichever gets the key first', async () => {
  for (const order of [
    ['nginx', 'php'],
    ['php', 'nginx'],
  ] as const) {
    const c = await start();
    const byService = { nginx: { mounts: ['data:ro'] }, php: replicas(2) };
    await c.deploy('nginx', byService.nginx);
    await c.deploy('php', byService.php);
    assert.deepEqual([c.shown('nginx'), c.shown('php')], [running('h1'), running('h2', 'h3')]);
    for (const name of order) await c.deploy(name, { ...byService[name], ...SHARED });
    assert.deepEqual([c.shown('nginx'), c.shown('php')], [running('h2'), running('h2', 'h2')]);
    assert.match(c.records().join('\n'), /^data@h2 on h2 for \w+, \w+(; split on h[13]){2}$/);
  }
});

test('x-shared, turned off: no task restarts, and with the key again all return to the same copy', async () => {
  const c = await withSite();
  const before = idsOf(c, 'web', 'h1');
  await c.deploy('web', replicas(2));
  assert.deepEqual(idsOf(c, 'web', 'h1'), before);
  await c.deploy('web', replicas(3));
  assert.equal(c.shown('web'), running('h1', 'h1', 'h2'));
  await c.deploy('web', { ...SHARED, ...replicas(3) });
  assert.deepEqual([c.shown('web'), c.records()], [running('h1', 'h1', 'h1'), ['data on h1 for web; split on h2']]);
});

test('x-shared: the tasks of a global service keep the copies of their nodes', async () => {
  const c = await start();
  await c.deploy('agent', { ...SHARED, mode: { global: {} } });
  assert.equal(c.shown('agent'), running('h1', 'h2', 'h3'));
});
