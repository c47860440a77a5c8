/** Only a store holds a task. Other anonymous volumes are kept for the same image on the same node. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { describeDowntimes } from '../../../model/disruption/format.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import type { AnonymousContent } from '../../../model/volume/anonymous-content.js';
import type { Task, TaskState } from '../../../proto/types.js';
import { predictDowntime } from '../../rules/disruption/downtime.js';
import { listRestoredOwners } from '../../rules/tasks/anonymous-volumes.js';
import { buildVolumeUpdate } from '../../rules/volumes/operation.js';
import { buildTestHealth } from '../../testing/health.js';
import { ask } from '../../testing/questions.js';
import { START_FIRST, VolumeCluster, type SpecOverrides } from '../../testing/volume-cluster.js';
import { toBackupSetVolume } from '../backup-sets/contents.js';

const [A, B] = ['a'.repeat(64), 'b'.repeat(64)];
const APP = { mounts: [] };
const NEXT = { ...APP, image: 'app:2' };

interface Report {
  task?: Task;
  name?: string;
  state?: TaskState;
}

/** Reports as the task's node what it has found at /app. A node of 0.25.0 names no content. */
async function report(
  c: VolumeCluster,
  content: AnonymousContent | undefined,
  { task: { id } = c.task('web'), name = A, state }: Report = {},
): Promise<void> {
  const task = c.view.tasks.get(id)!;
  const written_anonymous_volumes = [{ name, target: '/app', ...(content && { content }) }];
  const status = { ...task.status, written_anonymous_volumes, ...(state && { state }) };
  await c.change({ action: 'update', kind: 'task', object: { ...task, status } });
  await c.settle(10_000);
}

async function start(content: AnonymousContent | undefined, overrides: SpecOverrides = {}): Promise<VolumeCluster> {
  const c = await VolumeCluster.start();
  await c.deploy('web', { ...APP, ...overrides });
  await c.settle(60_000);
  await report(c, content);
  return c;
}

async function update(c: VolumeCluster, overrides: SpecOverrides): Promise<void> {
  await c.deploy('web', { ...APP, ...overrides });
  for (let round = 0; round < 3; round++) await c.settle(60_000);
}

async function drain(c: VolumeCluster): Promise<void> {
  await c.setSpec('h1', { availability: 'drain' });
  for (let round = 0; round < 3; round++) await c.settle(60_000);
}

/** Returns each wanted task with the volumes that it mounts by name, such as "running h1 a". */
const describeTasks = (c: VolumeCluster): string =>
  c
    .tasks('web')
    .filter(isDesiredToRun)
    .map(({ status, node_id, anonymous_volumes, reused_volumes }) =>
      [status.state, node_id, ...[...anonymous_volumes, ...reused_volumes].map(({ name }) => name[0])].join(' '),
    )
    .join(', ');

const listTroubles = (c: VolumeCluster): string[] =>
  buildTestHealth(c).troubles.map((trouble) => JSON.stringify(trouble));

for (const content of ['cache', 'snapshot', 'files'] as const) {
  test(`anonymous ${content}: kept through a crash and a change of settings`, async () => {
    const c = await start(content);
    await report(c, content, { state: 'failed' });
    assert.equal(describeTasks(c), 'running h1 a');
    await update(c, { args: ['again'] });
    assert.deepEqual([describeTasks(c), c.task('web').spec.container_spec.args], ['running h1 a', ['again']]);
  });

  test(`anonymous ${content}: neither blocks a drain nor waits for a lost host, and raises no alarm`, async () => {
    const [drained, lost] = [await start(content), await start(content)];
    await drain(drained);
    await lost.setDown('h1');
    await lost.settle(10_000);
    assert.deepEqual([describeTasks(drained), describeTasks(lost)], ['running h2', 'running h2']);
    await lost.setUp('h1');
    await update(lost, { args: ['again'] });
    assert.doesNotMatch(describeTasks(lost), / a/);
    assert.deepEqual([...listTroubles(drained), ...listTroubles(lost)], []);
  });

  test(`anonymous ${content}: a written start-first holds`, async () => {
    const c = await start(content, START_FIRST);
    const old = c.task('web');
    c.starts = () => false;
    await update(c, { ...START_FIRST, args: ['again'] });
    assert.deepEqual([c.view.tasks.get(old.id)?.desired_state, c.task('web').status.state], ['running', 'starting']);
    assert.equal(describeTasks(c).endsWith('starting h1 a'), content === 'files');
  });
}

for (const [content, isKept, isAsked] of [
  ['cache', false, false],
  ['snapshot', true, false],
  ['files', false, true],
  ['store', true, false],
  ['store_with_code', false, true],
] as const)
  test(`anonymous ${content}: a new image ${isKept ? 'keeps it' : 'gets a new volume'}`, async () => {
    const c = await start(content);
    assert.equal(await ask(c, { web: { ...APP, args: ['again'] } }), '');
    const question = /^ANONYMOUS_DATA web: the new image .* at \/app, .* named volume .*x-cache-volumes: \[\/app\]/;
    // A store makes it an app upgrade, and only a stack gets a backup set first.
    const otherwise = content === 'store' ? /^UPGRADE_WITHOUT_BACKUP web: .* belongs to no stack[^\n]*$/ : /^$/;
    assert.match(await ask(c, { web: NEXT }), isAsked ? question : otherwise);
    await update(c, NEXT);
    assert.match(describeTasks(c), isKept ? /^running h1 a$/ : /^running h\d$/);
    if (isAsked) assert.deepEqual([c.volume(A).has_data, c.volume(A).anonymous?.target], [true, '/app']);
  });

test('anonymous volumes: the advice copies the folder with the data, and not the code around it', async () => {
  const copy = 'run "swarm cp web.1:FOLDER/. - | swarm volume cp - h1:VOLUME"';
  for (const [content, steps] of [
    ['files', `along, ${copy}`],
    ['store_with_code', `along, stop the service and ${copy}`],
  ] as const) {
    const question = await ask(await start(content), { web: NEXT });
    assert.ok(question.includes(steps) && !question.includes(A), question);
  }
});

test("anonymous volumes: only a database makes a rollback, or a service with Docker's semantics, ask", async () => {
  for (const content of ['files', 'store_with_code'] as const) {
    const c = await start(content);
    const question = content === 'files' ? /^$/ : /^ANONYMOUS_DATA .* with a database/;
    assert.match(await ask(c, { web: NEXT }, { isRollback: true }), question);
    const object = { ...c.view.services.byName('web')!, docker_semantics: true };
    await c.change({ action: 'update', kind: 'service', object });
    assert.match(await ask(c, { web: NEXT }), question);
  }
});

test('anonymous volumes: the question sees what a task has written since its last report', async () => {
  const c = await start('cache');
  const found = { name: A, node_id: 'h1', service: 'web', slot: 'web.1', target: '/app', kept_until: '' };
  const askWith = (content: AnonymousContent) =>
    ask(c, { web: NEXT }, { anonymous: [{ ...found, is_written: true, written_bytes: 1, content }] });
  assert.equal(await askWith('cache'), '');
  assert.match(await askWith('files'), /^ANONYMOUS_DATA .* such as uploads/);
});

test('anonymous volumes: a rollback returns to the volume that its image had', async () => {
  for (const content of ['files', 'store_with_code'] as const) {
    const c = await start(content);
    await update(c, NEXT);
    await report(c, content, { name: B });
    assert.equal(await ask(c, { web: APP }, { isRollback: true }), '');
    await update(c, {});
    assert.deepEqual([describeTasks(c), c.volume(B).has_data], ['running h1 a', true]);
  }
});

test('anonymous volumes: uploads that a drain leaves keep their record, and later ones get another', async () => {
  const c = await start('files');
  await drain(c);
  await report(c, 'files', { name: B });
  await c.setSpec('h1', { availability: 'active' });
  await update(c, { args: ['again'] });
  const { node_id, has_data, in_use, anonymous } = c.volume(A);
  assert.deepEqual([describeTasks(c), node_id, has_data, in_use], ['running h2 b', 'h1', true, false]);
  assert.equal(anonymous?.target, '/app');
});

test('anonymous volumes: uploads follow a move, and come back with a restore under any image', async () => {
  const c = await start('files');
  await c.begin('move', A);
  await c.hold(A);
  await c.end('h3', A);
  assert.equal(describeTasks(c), 'running h3 a');
  const saved = toBackupSetVolume(c.view, c.volume(A));
  await c.remove('web');
  await c.change(...listRestoredOwners(c.view, [saved]).map(buildVolumeUpdate));
  await update(c, NEXT);
  assert.deepEqual([describeTasks(c), c.volume(A).anonymous?.image], ['running h3 a', 'app:2']);
});

test('anonymous volumes: uploads that are reported only with the end of a task reach its successor', async () => {
  const c = await start('cache');
  const task = c.task('web');
  c.stops = ({ id }) => id !== task.id;
  await c.deploy('web', { ...APP, args: ['again'] });
  await report(c, 'files', { task, state: 'shutdown' });
  assert.deepEqual([describeTasks(c), c.task('web').reused_volumes], ['running h1 a', []]);
});

test('anonymous volumes: a database that appears later holds the task, and status names the path and the key', async () => {
  for (const content of ['cache', 'files'] as const) {
    const c = await start(content);
    await report(c, content, { state: 'failed' });
    const { id } = c.task('web');
    await report(c, 'store');
    await drain(c);
    assert.deepEqual([c.task('web').node_id || 'h1', c.view.tasks.get(id)?.desired_state], ['h1', 'running']);
    assert.match(listTroubles(c).join(), /the anonymous volume at \/app is on node h1.*x-cache-volumes: \[\/app\]/);
  }
});

test('anonymous volumes: a database that is found only at the end of a drained task is not left behind', async () => {
  const c = await start('files');
  const task = c.task('web');
  c.stops = ({ id }) => id !== task.id;
  await drain(c);
  c.stops = () => true;
  await report(c, 'store', { task, state: 'shutdown' });
  assert.equal(c.shown('web'), 'pending: awaits_volume');
});

test('anonymous volumes: a store waits for its lost host, and status names the path and the key', async () => {
  const c = await start('store');
  await c.setDown('h1');
  await c.settle(3600_000);
  assert.equal(c.shown('web'), 'running on h1: awaits_volume');
  assert.match(listTroubles(c).join(), /\/app.*x-cache-volumes: \[\/app\]/);
});

test('anonymous volumes: the plan names the path and the key of a store that overrides start-first', async () => {
  const c = await start('store', START_FIRST);
  const downtimes = predictDowntime(c.view, c.view.services.byName('web')!, 'update', [c.task('web')]);
  assert.match(describeDowntimes(downtimes).join(), /the anonymous volume at \/app.*x-cache-volumes: \[\/app\]/);
});

test('anonymous volumes: a slot that keeps crashing gives up its cache', async () => {
  const c = await start('cache');
  c.ends = ({ reused_volumes }) => (reused_volumes.length > 0 ? 'failed' : undefined);
  await report(c, 'cache', { state: 'failed' });
  for (let round = 0; round < 5; round++) await c.settle(60_000);
  assert.match(describeTasks(c), /^running h\d$/);
});

test('anonymous volumes: further replicas ask only about a store', async () => {
  const three = { web: { ...APP, mode: { replicated: { replicas: 3 } } } };
  assert.match(await ask(await start('store'), three), /^SPLIT_DATA web: .* at \/app, /);
  assert.deepEqual([await ask(await start('files'), three), await ask(await start('cache'), three)], ['', '']);
});

test('anonymous volumes of 0.25.0: each holds its task until its node finds only a cache, which restarts nothing', async () => {
  for (const content of ['cache', 'files', 'store'] as const) {
    const c = await start(undefined);
    await report(c, undefined, { state: 'failed' });
    const { id } = c.task('web');
    await drain(c);
    assert.equal(c.view.tasks.get(id)?.desired_state, 'running');
    await report(c, content, { task: c.view.tasks.get(id)! });
    for (let round = 0; round < 3; round++) await c.settle(60_000);
    assert.equal(describeTasks(c) === 'running h2', content === 'cache', content);
    assert.deepEqual([c.volume(A).node_id, c.volume(A).has_data], ['h1', true]);
  }
  const c = await start(undefined);
  await report(c, undefined, { state: 'failed' });
  const { id } = c.task('web');
  await report(c, 'cache');
  assert.deepEqual([c.task('web').id, describeTasks(c)], [id, 'running h1']);
  await update(c, NEXT);
  assert.match(describeTasks(c), /^running h\d$/);
});

test('anonymous volumes: a content is stored only once all managers know that field', async () => {
  const c = await start('cache');
  const setLevel = (feature_level: number): Promise<void> =>
    c.change({ action: 'update', kind: 'cluster', object: { ...c.view.cluster()!, feature_level } });
  await setLevel(24);
  await report(c, 'files');
  assert.deepEqual(c.volume(A).anonymous, { service: 'web', slot: 1, target: '/app' });
  await setLevel(25);
  await c.settle(1000);
  assert.equal(c.volume(A).anonymous?.content, 'files');
});

test('anonymous volumes: uploads that a release leaves are in no further backup set', async () => {
  const labels = { [STACK_LABEL]: 'shop' };
  const c = await start('files', { labels });
  assert.deepEqual(c.volume(A).stacks, ['shop']);
  await update(c, { ...NEXT, labels });
  const { has_data, in_use, stacks } = c.volume(A);
  assert.deepEqual({ has_data, in_use, stacks }, { has_data: true, in_use: false, stacks: [] });
});
