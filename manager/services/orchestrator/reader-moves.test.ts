import assert from 'node:assert/strict';
import test from 'node:test';
import { NO_SAMPLES } from '../../../model/health/problem.js';
import { computeAlertTimes } from '../../../model/health/times.js';
import { findSeparatedReader } from '../../../model/health/volumes.js';
import { makeNode } from '../../../proto/objects.js';
import { applySurveyAnswer } from '../../data/volumes/survey-answer.js';
import { START_FIRST, VolumeCluster, type SpecOverrides } from '../../testing/volume-cluster.js';

const on = (host: string) => ({ constraints: [`node.hostname==${host}`] });
const replicas = (count: number) => ({ mode: { replicated: { replicas: count } } });
const READER = { mounts: ['data:ro'] };

/** The writer cache and the reader replay run on h1. */
async function withReader(reader: SpecOverrides = {}, writer: SpecOverrides = {}): Promise<VolumeCluster> {
  const c = await VolumeCluster.start('empty');
  await c.deploy('cache', writer);
  await c.deploy('replay', { ...READER, ...reader });
  await wait(c);
  assertBothOn(c, 'h1');
  return c;
}
async function wait(c: VolumeCluster): Promise<void> {
  for (let round = 0; round < 12; round++) await c.settle(10_000);
}
const findProblem = (c: VolumeCluster): string | undefined =>
  findSeparatedReader(c.volume(), {
    view: c.view,
    now: c.clock.now(),
    times: computeAlertTimes(c.view.cluster()),
    samples: NO_SAMPLES,
  })?.text;
function assertBothOn(c: VolumeCluster, host: string): void {
  assert.deepEqual(
    [c.shown('cache'), c.shown('replay'), c.volume().node_id, findProblem(c)],
    [`running on ${host}`, `running on ${host}`, host, undefined],
  );
}

test('readers: one that leaves a down node takes the true copy from no idle or pinned writer, and returns', async () => {
  const cases: Record<string, (c: VolumeCluster) => Promise<void>> = {
    'scaled to 0': (c) => c.deploy('cache', replicas(0)),
    pinned: (c) => c.deploy('cache', on('h1')),
    stopped: (c) =>
      c.change({ action: 'update', kind: 'service', object: { ...c.view.services.byName('cache')!, stopped: true } }),
  };
  for (const [name, prepare] of Object.entries(cases)) {
    const c = await withReader();
    await prepare(c);
    await c.setDown('h1');
    await wait(c);
    assert.deepEqual([c.shown('replay'), c.volume().node_id, findProblem(c)], ['running on h2', 'h1', undefined], name);
    await c.setUp('h1');
    await wait(c);
    assert.equal(c.shown('replay'), 'running on h1', name);
  }
});

test('readers: a new one starts while the writer waits for its node, and they end up together', async () => {
  for (const returns of [true, false]) {
    const c = await VolumeCluster.start('empty');
    await c.deploy('cache');
    await c.setDown('h1');
    await c.deploy('replay', READER);
    assert.deepEqual([c.shown('replay'), c.volume().node_id], ['running on h2', 'h1']);
    if (returns) await c.setUp('h1');
    await wait(c);
    assertBothOn(c, returns ? 'h1' : 'h2');
  }
});

test('readers: a writer that leaves takes the true copy along, and the reader follows', async () => {
  for (const change of [on('h2'), { image: 'app:2', ...START_FIRST }]) {
    const c = await withReader();
    await c.deploy('cache', change);
    await wait(c);
    assertBothOn(c, 'h2');
  }
});

test('readers: one follows although the drain has ended during its move', async () => {
  const c = await withReader(START_FIRST);
  await c.setSpec('h1', { availability: 'drain' });
  assert.deepEqual([c.shown('cache'), c.shown('replay')], ['running on h2', 'running on h1, running on h2']);
  await c.setSpec('h1', { availability: 'active' });
  await wait(c);
  assertBothOn(c, 'h2');
});

test('readers: replicas with a volume each follow although the drain has ended before their turn', async () => {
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

test('readers: one that does not fit keeps running and is reported, until there is room', async () => {
  const c = await withReader({ cpus: 2 });
  const { id } = c.task('replay');
  await c.deploy('ballast', { mounts: [], cpus: 1, ...on('h2') });
  await c.deploy('cache', on('h2'));
  await wait(c);
  assert.equal(c.task('replay').id, id);
  assert.match(findProblem(c) ?? '', /^replay reads volume data on node h1, .* written on h2$/);
  await c.remove('ballast');
  await wait(c);
  assertBothOn(c, 'h2');
});

test("readers: one is not asked to move while the writer's node is about to reboot", async () => {
  const c = await withReader();
  const setReboot = (reboot: { state: 'preparing' } | null): Promise<void> =>
    c.change({ action: 'update', kind: 'node', object: makeNode({ ...c.view.nodes.get('h2'), reboot }) });
  await setReboot({ state: 'preparing' });
  await c.deploy('cache', on('h2'));
  await wait(c);
  const { index } = c.view;
  await wait(c);
  assert.deepEqual([c.shown('cache'), c.shown('replay'), c.view.index], ['running on h2', 'running on h1', index]);
  await setReboot(null);
  await wait(c);
  assertBothOn(c, 'h2');
});

test('readers: one with data of its own stays with that, also after an update', async () => {
  for (const own of ['own', 'own:ro']) {
    const mounts = ['data:ro', own];
    const c = await withReader({ mounts });
    await c.deploy('cache', on('h2'));
    await wait(c);
    await c.deploy('replay', { mounts, image: 'app:2' });
    await wait(c);
    assert.deepEqual([c.shown('replay'), c.volume('own').node_id], ['running on h1', 'h1']);
    assert.ok(findProblem(c));
  }
});

test('readers: one whose writers are on two nodes does not move back and forth', async () => {
  const c = await withReader();
  await c.deploy('other', { mounts: ['more'], ...on('h1') });
  await c.deploy('replay', { mounts: ['data:ro', 'more:ro'] });
  await wait(c);
  const { id } = c.task('replay');
  await c.deploy('cache', on('h2'));
  await wait(c);
  assert.equal(c.task('replay').id, id);
  assert.ok(findProblem(c));
});

test('readers: without a service that writes, a reader claims its node', async () => {
  const c = await withReader();
  await c.remove('cache');
  await c.setDown('h1');
  await wait(c);
  assert.deepEqual([c.shown('replay'), c.volume().node_id], ['running on h2', 'h2']);
});

test('readers: a survey forgets the empty copy of a reader only after it has left', async () => {
  const c = await withReader({}, on('h1'));
  const listCopiesAfterSurvey = (): string[] => {
    const found = new Map([['data', { shared: false, empty: true, modified: 0 }]]);
    return applySurveyAnswer(c.view, c.volume(), { nodeId: 'h2', found }, '').copies.map(({ node_id }) => node_id);
  };
  await c.setDown('h1');
  await wait(c);
  assert.deepEqual(listCopiesAfterSurvey(), ['h2']);
  await c.setUp('h1');
  await wait(c);
  assert.deepEqual(listCopiesAfterSurvey(), []);
});
