import assert from 'node:assert/strict';
import test from 'node:test';
import { formatRfc3339 } from '../../../lib/clock.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import { markSplit, withCopy } from '../../../model/volume/copies.js';
import { listRecoveryOptions } from '../../../model/volume/doubts.js';
import { applySurveyAnswer } from '../../data/volumes/survey-answer.js';
import { report } from '../../testing/database-servers.js';
import { START_FIRST, VolumeCluster, type SpecOverrides } from '../../testing/volume-cluster.js';
import { buildVolumeUpdate } from '../volumes/operation.js';

const on = (host: string) => ({ constraints: [`node.hostname==${host}`] });
const replicas = (count: number) => ({ mode: { replicated: { replicas: count } } });
const READER = { mounts: ['data:ro'] };

/** The services cache and replay run on h1. By default, replay only reads. */
async function startPeers(replay: SpecOverrides = {}, cache: SpecOverrides = {}): Promise<VolumeCluster> {
  const c = await VolumeCluster.start('empty');
  await c.deploy('cache', cache);
  await c.deploy('replay', { ...READER, ...replay });
  await assertBothOn(c, 'h1');
  return c;
}
async function wait(c: VolumeCluster): Promise<void> {
  for (let round = 0; round < 8; round++) await c.settle(10_000);
}
async function assertBothOn(c: VolumeCluster, host: string): Promise<void> {
  await wait(c);
  const expected = `running on ${host}`;
  assert.deepEqual([c.shown('cache'), c.shown('replay'), c.volume().node_id], [expected, expected, host]);
}

test('peers: a task that leaves takes the volume and the other services along, whichever of them writes', async () => {
  for (const mounts of [['data:ro'], ['data']])
    for (const leaving of ['cache', 'replay']) {
      const c = await startPeers({ mounts });
      await c.deploy(leaving, { ...(leaving === 'replay' && { mounts }), ...on('h2') });
      await assertBothOn(c, 'h2');
    }
});

test('peers: an update with start-first stays on the node, and restarts no other service', async () => {
  const c = await startPeers();
  const { id } = c.task('replay');
  await c.deploy('cache', { image: 'app:2', ...START_FIRST });
  await assertBothOn(c, 'h1');
  assert.deepEqual([c.task('replay').id, c.mostAtOnce], [id, 1]);
});

test('peers: the old task runs until its successor on the new node has started', async () => {
  const c = await startPeers(START_FIRST);
  c.starts = () => false;
  await c.setSpec('h1', { availability: 'drain' });
  assert.equal(c.shown('replay'), 'running on h1, starting on h2');
  c.starts = () => true;
  await c.setSpec('h1', { availability: 'active' });
  await assertBothOn(c, 'h2');
});

test('peers: replicas with a volume each follow although the drain has ended before their turn', async () => {
  const c = await VolumeCluster.start('empty');
  for (const id of ['h2', 'h3']) await c.setSpec(id, { availability: 'pause' });
  const shards = { ...replicas(3), quorum: { disabled: true }, update_config: { parallelism: 3 } };
  await c.deploy('cache', { mounts: ['d{{.Task.Slot}}'], ...shards });
  await c.deploy('replay', { mounts: ['d{{.Task.Slot}}:ro'], ...replicas(3), ...START_FIRST });
  await wait(c);
  await c.setSpec('h2', { availability: 'active' });
  await c.setSpec('h1', { availability: 'drain' });
  await c.setSpec('h1', { availability: 'active' });
  await wait(c);
  const expected = Array(3).fill('running on h2').join(', ');
  assert.deepEqual([c.shown('cache'), c.shown('replay')], [expected, expected]);
});

test('peers: a task waits while the others cannot follow it, and nothing restarts', async () => {
  const c = await startPeers({ cpus: 2 });
  await c.deploy('ballast', { mounts: [], cpus: 1, ...on('h2') });
  await c.deploy('cache', on('h2'));
  await wait(c);
  assert.deepEqual([c.shown('cache'), c.tasks('replay').length], ['running on h1, pending: awaits_volume', 1]);
  assert.match(c.task('cache').status.err, /only together with replay, and h2 cannot run them all/);
  await c.remove('ballast');
  await assertBothOn(c, 'h2');
});

test('peers: one with data of its own keeps the others on its node', async () => {
  const c = await startPeers({ mounts: ['data:ro', 'own'], volumes: [{ source: 'own', on_loss: 'wait' }] });
  await c.deploy('cache', on('h2'));
  await wait(c);
  assert.match(c.task('cache').status.err, /volume own cannot follow/);
  assert.equal(c.tasks('replay').length, 1);
});

test('peers: two that fit on no node together do not take the volume from each other', async () => {
  const c = await VolumeCluster.start('empty');
  await c.deploy('cache', { cpus: 2 });
  await c.deploy('replay', { ...READER, cpus: 1 });
  await wait(c);
  assert.deepEqual([c.shown('replay'), c.tasks('cache').length], ['pending: awaits_volume', 1]);
});

test('peers: one that is pinned to a lost node holds nobody, and brings the others back', async () => {
  for (const free of ['cache', 'replay']) {
    const c = await (free === 'cache' ? startPeers(on('h1')) : startPeers({}, on('h1')));
    await c.setDown('h1');
    await wait(c);
    assert.equal(c.shown(free), 'running on h2');
    await c.setUp('h1');
    await assertBothOn(c, 'h1');
  }
});

/** The reader runs on a copy of its own on h2, which the last release has forked. */
async function startWithStoredFork(): Promise<VolumeCluster> {
  const c = await startPeers({}, on('h1'));
  await c.deploy('replay', { ...READER, ...on('h2') });
  const fork = { node_id: 'h2', since: formatRfc3339(c.clock.now()), ...markSplit('forked') };
  await c.change(buildVolumeUpdate(withCopy(c.volume(), fork)));
  await c.change({ action: 'update', kind: 'task', object: { ...c.task('replay'), data_node_id: 'h2' } });
  await c.setSpec('h3', { labels: { changed: '' } }); // lets the scheduler try again
  assert.equal(c.shown('replay'), 'running on h2');
  return c;
}

test('peers: a task on a stored fork keeps running, and finds that copy again while it cannot join the others', async () => {
  const c = await startWithStoredFork();
  const { id } = c.task('replay');
  const found = new Map([['data', { shared: false, empty: true, modified: 0 }]]);
  await c.change(buildVolumeUpdate(applySurveyAnswer(c.view, c.volume(), { nodeId: 'h2', found }, '')));
  await wait(c);
  assert.deepEqual(
    c
      .tasks('replay')
      .filter(isDesiredToRun)
      .map((task) => task.id),
    [id],
  );
  await c.deploy('replay', { ...READER, ...on('h2'), image: 'app:2' });
  await wait(c);
  assert.deepEqual([c.shown('cache'), c.shown('replay')], ['running on h1', 'running on h2']);
  await c.deploy('replay', { ...READER, image: 'app:3' });
  await assertBothOn(c, 'h1');
});

test("peers: a reader's copy is no fallback, and one that a task has written is of unknown age", async () => {
  const c = await startWithStoredFork();
  const record = { service: 'cache', volume: 'data', target: '/0' };
  await report(c, 'h1', record);
  const listOptions = (): string[] => listRecoveryOptions(c.volume(), c.view);
  assert.deepEqual(listOptions(), ['start without the data by "swarm volume use --empty data"']);
  await report(c, 'h2', record);
  assert.match(listOptions()[0] ?? '', /^go on with the copy on h2 \(data of unknown age\)/);
});
