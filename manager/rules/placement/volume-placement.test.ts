import { runToCompletion } from '../../../lib/slices.js';
import assert from 'node:assert/strict';
import test from 'node:test';
import { makeVolumeCopy } from '../../../proto/blank.js';
import type { ServiceSpec, VolumeCopy } from '../../../proto/types.js';
import { explainTask } from '../../services/scheduler/explain.js';
import { simulateChanges } from '../../services/scheduler/preview.js';
import type { Commit } from '../../store/types.js';
import { JOB, specOf, START_FIRST, VolumeCluster } from '../../testing/volume-cluster.js';
import { buildVolumeUpdate } from '../volumes/operation.js';

const on = (host: string) => ({ constraints: [`node.hostname==${host}`] });
const NONE = { mode: { replicated: { replicas: 0 } } };
const copy = (node_id: string, state: VolumeCopy['state']): VolumeCopy => makeVolumeCopy({ node_id, state });
const why = (c: VolumeCluster, name: string) => runToCompletion(explainTask(c.view, c.task(name), c.clock.now()));
const plan = (c: VolumeCluster, ...specs: ServiceSpec[]) =>
  runToCompletion(simulateChanges(c.view, { specs, remove_services: [] }, c.clock.now())).services;

/** The service db runs on h1. So does another one, so that a task with a choice would go to h2. */
async function withDatabase(...settings: Parameters<typeof VolumeCluster.start>): Promise<VolumeCluster> {
  const c = await VolumeCluster.start(...settings);
  await c.deploy('db');
  await c.deploy('ballast', { mounts: [], ...on('h1') });
  assert.equal(c.shown('db'), 'running on h1');
  return c;
}

test('volumes: a task waits quietly for the survey, and claims its node in the commit of its assignment', async () => {
  const c = await VolumeCluster.start();
  let answer = (): void => undefined;
  c.surveys = new Promise((resolve) => (answer = resolve));
  await c.deploy('db');
  assert.deepEqual([c.shown('db'), c.task('db').status.err], ['pending', '']);
  assert.equal(why(c, 'db').summary, 'The task cannot be placed yet: the leader asks the nodes who has volume data.');

  const commits: Commit[] = [];
  c.store.watch((commit) => commits.push(commit));
  answer();
  await c.settle();
  const claim = commits.find(({ events }) => events.some(({ object }) => 'node_id' in object && object.node_id !== ''));
  assert.deepEqual(
    claim?.events.map(({ kind }) => kind),
    ['task', 'volume', 'dataset'],
  );
  assert.deepEqual(c.records(), ['data on h1 for db']);
});

test('volumes: services that share a new volume get one node, which suits all of them', async () => {
  const c = await VolumeCluster.start();
  await c.deployAll({ a: {}, b: {}, c: { constraints: ['node.hostname!=h1'] } });
  assert.deepEqual(
    ['a', 'b', 'c'].map((name) => c.shown(name)),
    Array(3).fill('running on h2'),
  );
  assert.equal(c.volume().generation, 1);
});

test('volumes: a new volume goes where another of its services has a volume, while that service waits', async () => {
  const c = await VolumeCluster.start();
  await c.deploy('app', { mounts: ['files'], ...on('h3') });
  await c.deploy('ballast', { mounts: [], cpus: 2, ...on('h3') });
  await c.deployAll({ worker: {}, app: { mounts: ['files', 'data'], cpus: 1 } });
  await c.remove('ballast');
  assert.deepEqual([c.shown('worker'), c.shown('app')], ['running on h3', 'running on h3']);
});

test('volumes: more tasks with volumes than one transaction holds are all placed', async () => {
  const c = await VolumeCluster.start();
  await c.deploy('db', { mounts: ['a-{{.Task.Slot}}', 'b-{{.Task.Slot}}'], mode: { replicated: { replicas: 70 } } });
  for (const { slot, node_id, status } of c.tasks('db')) {
    const homes = [c.volume(`a-${slot}`).node_id, c.volume(`b-${slot}`).node_id];
    assert.deepEqual([status.state, ...homes], ['running', node_id, node_id]);
  }
});

test('volumes: a service that is created again goes to its data, after the old task has stopped', async () => {
  for (const policy of ['wait', 'empty'] as const) {
    const c = await withDatabase(policy);
    c.stops = () => false;
    await c.remove('db');
    await c.deploy('db');
    assert.equal(c.shown('db'), 'pending');
    assert.match(why(c, 'db').summary, /an earlier task still writes to volume data/);
    c.stops = () => true;
    await c.settle();
    assert.deepEqual([c.shown('db'), c.mostAtOnce], ['running on h1', 1]);
  }
});

test('volumes: a job goes to the data of a service, and waits for it even under empty', async () => {
  const c = await withDatabase('empty');
  await c.deploy('dump', JOB);
  assert.equal(c.shown('dump'), 'running on h1');
  await c.setSpec('h1', { availability: 'pause' });
  await c.deploy('many', { mode: { replicated_job: { max_concurrent: 2, total_completions: 2 } } });
  assert.equal(c.shown('many'), 'pending: awaits_volume, pending: awaits_volume');
  await c.setSpec('h1', { availability: 'active' });
  assert.equal(c.shown('many'), 'running on h1, running on h1');
});

test('volumes: a task that cannot run on its node says why, and what ends the wait', async () => {
  const c = await withDatabase();
  const err = (): string => c.task('db').status.err.replace('volume data is on node h1, which ', '');
  await c.deploy('db', NONE);
  await c.deploy('db', { cpus: 3 });
  assert.match(
    err(),
    /^cannot take the task \(cpus: 3 asked.*\)\. To end the wait, remove that cause\. Cannot move the volume data: no node can take it: h2 /,
  );
  await c.deploy('db', on('h2'));
  assert.match(err(), /^cannot take the task \(constraint node.hostname ?== ?h2: is h1\).*"swarm volume move data"$/);
  await c.deploy('db');
  await c.setSpec('h1', { availability: 'drain' });
  assert.match(err(), /^is drained\. To end the wait, use "swarm node update --availability active h1", or move/);
  const { summary, nodes } = why(c, 'db');
  assert.match(summary, /^The task waits for its data: volume data is on node h1, which is drained/);
  assert.deepEqual(nodes[1]?.refusals, ['volume data is on node h1']);

  await c.change({ action: 'remove', kind: 'node', object: c.view.nodes.get('h1')! });
  assert.equal(err(), 'was removed. To end the wait, start without the data by "swarm volume use --empty data"');
  const backup_status = { ...c.volume().backup_status, last_good_at: '2026-01-01T00:00:00Z' };
  const copies = [{ ...copy('h3', 'stale'), since: '2026-01-02T00:00:00Z' }];
  await c.change(buildVolumeUpdate({ ...c.volume(), backup_status, copies }));
  assert.match(err(), /"swarm volume use data h3", or .* "swarm volume restore data", or .*--empty data"$/);
  assert.equal(c.shown('db'), 'pending: awaits_volume');
});

test('volumes: a waiting task recommends a move only while a node can take it', async () => {
  const c = await withDatabase();
  for (const id of ['h2', 'h3']) await c.setSpec(id, { availability: 'pause' });
  await c.setSpec('h1', { availability: 'drain' });
  assert.match(c.task('db').status.err, /active h1"\. Cannot move the volume data: no node can take it: [^"]+$/);
  await c.setSpec('h3', { availability: 'active' });
  assert.match(c.task('db').status.err, /or move the data with "swarm volume move data"$/);
});

test('volumes: a user’s copy becomes true if a constraint or a drain sends the task there, not a loss', async () => {
  const copied = async (): Promise<VolumeCluster> => {
    const c = await withDatabase();
    await c.deploy('db', NONE);
    await c.change(buildVolumeUpdate({ ...c.volume(), copies: [copy('h3', 'copied')] }));
    return c;
  };
  const [constrained, drained, lost] = [await copied(), await copied(), await copied()];
  await constrained.deploy('db', { constraints: ['node.hostname!=h1'] });
  await drained.setSpec('h1', { availability: 'drain' });
  await lost.setDown('h1');
  for (const c of [drained, lost]) await c.deploy('db');
  for (const c of [constrained, drained])
    assert.deepEqual([c.shown('db'), c.records()], ['running on h3', ['data on h3 for db; stale on h1']]);
  assert.equal(lost.shown('db'), 'pending: awaits_volume');
});

test('volumes: a fresh start avoids stale and split copies, and says so if no other node is left', async () => {
  const c = await withDatabase();
  await c.setSpec('h3', { availability: 'pause' });
  const copies = [copy('h1', 'stale'), copy('h2', 'split')];
  await c.change(buildVolumeUpdate({ ...c.volume(), node_id: '', has_data: false, copies }));
  assert.match(
    c.task('db').status.err,
    /"swarm volume use data h1", or delete its data with "swarm volume rm --force h1:data"$/,
  );
  await c.setSpec('h3', { availability: 'active' });
  assert.equal(c.shown('db'), 'running on h3');
});

test('volumes: a new volume goes to the others of its task, and two on different nodes let it wait', async () => {
  const c = await withDatabase();
  await c.deploy('db', { mounts: ['data', 'logs'] });
  await c.deploy('files', { mounts: ['files'] });
  assert.deepEqual(c.records(), ['data on h1 for db', 'files on h2 for files', 'logs on h1 for db']);
  await c.deploy('both', { mounts: ['data', 'files'] });
  assert.match(c.task('both').status.err, /but volume files is on node h2\..*"swarm volume move files h1"$/);
  await c.deploy('files', { mounts: ['files'], ...on('h2') });
  await c.deploy('both', { mounts: ['data', 'files'], cpus: 0.1 });
  assert.match(c.task('both').status.err, /"swarm volume move data h2"$/);
});

test('volumes: under empty, services that leave a drained node together go to one node', async () => {
  const c = await VolumeCluster.start('empty');
  await c.deployAll({ cache: START_FIRST, replay: { mounts: ['data:ro'], ...START_FIRST } });
  assert.deepEqual([c.shown('cache'), c.shown('replay')], ['running on h1', 'running on h1']);
  await c.setSpec('h1', { availability: 'drain' });
  await c.settle(60_000);
  assert.deepEqual([c.shown('cache'), c.shown('replay')], ['running on h2', 'running on h2']);
});

test('volumes: a hold that is committed while the scheduler decides wins over the assignment', async () => {
  const c = await withDatabase();
  await c.begin('backup');
  const update = c.store.update.bind(c.store);
  c.store.update = (decide) => {
    const isAssignment = decide(c.view).some((one) => one.kind === 'task' && one.object.status.state === 'assigned');
    if (!isAssignment) return update(decide);
    c.store.update = update;
    // Both start from the same state, and the hold is the first in the log.
    void update(() => [buildVolumeUpdate({ ...c.volume(), hold: { since: '', max: 0 } })]);
    return update(decide);
  };
  await c.deploy('dump', JOB);
  assert.equal(c.shown('dump'), 'pending: volume_held');
});

test('volumes: the room of a task is kept during a hold, and is free when the task has moved', async () => {
  const c = await VolumeCluster.start();
  await c.deploy('db', { cpus: 2 });
  await c.deploy('rival', { mounts: [], cpus: 2, ...on('h1') });
  await c.begin('backup');
  await c.hold();
  await c.end();
  assert.deepEqual([c.shown('db'), c.shown('rival')], ['running on h1', 'pending: no_node']);
  await c.begin('move');
  await c.hold();
  await c.end('h2');
  assert.deepEqual([c.shown('db'), c.shown('rival')], ['running on h2', 'running on h1']);
});

test('volumes: a restore into a volume without data is not overtaken by an empty start', async () => {
  const c = await VolumeCluster.start('empty');
  await c.deploy('db', on('none'));
  await c.begin('restore');
  await c.deploy('db');
  assert.equal(c.task('db').status.err, 'waiting for a restore of volume data');
  await c.end('h3');
  assert.equal(c.shown('db'), 'running on h3');
});

test('volumes: a plan predicts what then happens, also for services without a record', async () => {
  const c = await withDatabase();
  const [a, b] = plan(c, specOf('a', { mounts: ['new'], cpus: 2 }), specOf('b', { mounts: ['new'], cpus: 2 }));
  assert.deepEqual([a?.unplaced_tasks, b?.unplaced_tasks], [0, 1]);
  await c.deployAll({ a: { mounts: ['new'], cpus: 2 }, b: { mounts: ['new'], cpus: 2 } });
  assert.equal(b?.unplaced_reason, c.task('b').status.err);

  const [update] = plan(c, specOf('db', { image: 'app:2', ...START_FIRST }));
  assert.deepEqual([update?.stopped_first_tasks, update?.moved_task_ids, update?.unplaced_tasks], [1, [], 0]);
  const [moved] = plan(c, specOf('db', on('h3')));
  await c.deploy('db', on('h3'));
  assert.equal(moved?.unplaced_reason, c.task('db').status.err);
  assert.match(c.task('db').status.err, /^volume data is on node h1/);
});

test('volumes: a task that waits for its data is told that the volume must exist, but the first one is not', async () => {
  for (const [policy, expected] of [
    ['wait', ['data']],
    ['empty', []],
  ] as const) {
    const c = await withDatabase(policy);
    assert.deepEqual(c.task('db').expected_volumes, []);
    await c.deploy('db', NONE);
    await c.deploy('db');
    assert.deepEqual([c.shown('db'), c.task('db').expected_volumes], ['running on h1', expected]);
  }
});
