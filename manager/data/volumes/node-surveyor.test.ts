import assert from 'node:assert/strict';
import test from 'node:test';
import { formatRfc3339 } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { listDoubtKinds, formatDoubt, listVolumeDoubts } from '../../../model/volume/doubts.js';
import type { VolumeInput } from '../../../proto/gen/swarm/v1/Volume.js';
import { makeNode } from '../../../proto/objects.js';
import { planVolumeRecheck, withUnsurveyedNodes } from '../../cluster/recovery/volumes.js';
import { VolumeDisks } from '../../testing/volume-disks.js';
import { VolumeStore } from '../../testing/volumes.js';
import { VolumeTracker } from './tracker.js';

const { signal } = new AbortController();
const MINUTE = 60_000;
const WAITS = { volumes: [{ source: 'data', on_loss: 'wait' as const }] };

/** The service db has its data on h1, with the mark "a". No task runs. */
async function setUp(volume: VolumeInput = {}, mark = volume.mark ?? 'a') {
  const world = await VolumeStore.open();
  const disks = new VolumeDisks(world);
  disks.make('h1:data', { mark });
  await world.putService('db', WAITS);
  await world.putVolume({
    node_id: 'h1',
    services: ['db'],
    in_use: true,
    has_data: true,
    generation: 1,
    mark,
    ...volume,
  });
  new VolumeTracker(world.options).start();
  disks.start();
  await world.clock.advance(MINUTE);
  return {
    world,
    disks,
    pass: (ms = MINUTE) => world.clock.advance(ms),
    doubts: () => listDoubtKinds(world.volume()),
    said: () => listVolumeDoubts(world.volume(), world.view).map(formatDoubt).join('\n'),
    use: (node: string) => disks.api.use({ ref: 'data', node }, signal).then(() => world.clock.advance(1)),
    remove: (node: string) => disks.api.removeCopy({ copy: { node, name: 'data' }, force: false }, signal),
    returns: (node: string) => world.setNode(node, 'down').then(() => world.setNode(node, 'ready')),
    removeNode: (id: string) => world.write({ action: 'remove', kind: 'node', object: world.view.nodes.get(id)! }),
    recover: () => {
      const cluster = { ...world.view.cluster()!, recovered_at: formatRfc3339(world.clock.now()) };
      const object = withUnsurveyedNodes(cluster, world.view, { nodeId: 'h1' });
      return world.write(
        { action: 'update', kind: 'cluster', object },
        ...planVolumeRecheck(world.view, world.clock.now()),
      );
    },
  };
}

test('marks: a true copy without a mark gets one, and nothing is in doubt', async () => {
  const { world, disks, doubts } = await setUp({ mark: '' });
  assert.match(world.volume().mark, /^\w{25}$/);
  assert.deepEqual([disks.get('h1:data')?.mark, doubts()], [world.volume().mark, []]);
});

test('marks: a record does not keep a mark that no task will write, since backups would miss the volume', async () => {
  for (const markOfTask of ['a', 'b']) {
    const { world, pass, returns } = await setUp();
    await world.putService('db', { volumes: [{ source: 'data', on_loss: 'empty' }] });
    await world.addTask('db', 'h1', { volume_marks: { data: markOfTask } });
    await world.putVolume({ mark: 'b' });
    await returns('h1');
    await pass();
    assert.equal(world.volume().mark, markOfTask);
  }
});

test('marks: a volume that was made again is not the data, until a user accepts it', async () => {
  const { world, disks, pass, said, use, doubts } = await setUp();
  disks.make('h1:data', { empty: true });
  await pass();
  assert.match(said(), /had data on node h1, but that is gone.*accept it with "swarm volume use data h1"/);
  await assert.rejects(use('h1'), { code: 'VOLUME_EMPTY' });

  disks.make('h1:data');
  await pass();
  assert.equal(world.volume().missing, 'replaced');
  await use('h1');
  await pass();
  assert.deepEqual([doubts(), disks.get('h1:data')?.mark], [[], 'a']);
});

test('marks: a volume that comes back with its mark needs no command', async () => {
  const { disks, pass, doubts } = await setUp();
  disks.remove('h1:data');
  await pass();
  assert.deepEqual(doubts(), ['missing']);
  disks.make('h1:data', { mark: 'a' });
  await pass();
  assert.deepEqual(doubts(), []);
});

test('marks: on a node that keeps none, a volume that was missing stays so', async () => {
  const { world, disks, pass, use, doubts } = await setUp({ mark: '' });
  await world.putVolume({ mark: '' });
  disks.remove('h1:data');
  await pass();
  disks.make('h1:data');
  delete disks.get('h1:data')!.mark;
  await pass();
  assert.deepEqual(doubts(), ['missing']);
  await use('h1');
  assert.deepEqual(doubts(), []);
});

test('marks: to remove and create the service does not end the wait for a missing volume', async () => {
  const { world, disks, pass, doubts } = await setUp();
  disks.remove('h1:data');
  await pass();
  await world.removeService('db');
  assert.deepEqual(doubts(), []);
  await world.putService('db', WAITS);
  await pass();
  assert.deepEqual(doubts(), ['missing']);
});

test('marks: a volume that is removed while no service has it begins again', async () => {
  const { world, disks, pass, doubts } = await setUp();
  await world.removeService('db');
  disks.make('h1:data', { empty: true });
  await world.putService('db', WAITS);
  await pass();
  assert.deepEqual([doubts(), world.records()], [[], ['data on no node for db']]);
});

for (const skew of [0, -3600_000, 3600_000]) {
  test(`stale copies: only a write after the choice splits one, with a clock that is ${skew} ms ahead`, async () => {
    const { world, disks, pass, use, remove, returns, said } = await setUp();
    disks.skew = skew;
    disks.write('h1:data');
    disks.make('h2:data');
    await use('h2');
    await pass();
    await returns('h1');
    assert.deepEqual([world.records(), disks.get('h1:data')?.mark], [['data on h2 for db; stale on h1'], '']);

    disks.write('h1:data');
    await assert.rejects(remove('h1'), /was written after it had been replaced.*--force/);
    assert.match(said(), /is split: h1:data \(it was written after it had been replaced\)/);
    await use('h2');
    await remove('h1');
    assert.equal(disks.get('h1:data'), undefined);
  });
}

test('stale copies: a task may write while it is stopped, but not on a node that is cut off', async () => {
  for (const [seconds, state] of [
    [10, 'stale'],
    [120, 'split'],
  ] as const) {
    const { world, disks, pass, use } = await setUp();
    const task = await world.addTask('db', 'h1');
    disks.make('h2:data');
    await use('h2');
    await pass(seconds * 1000);
    disks.write('h1:data');
    await world.endTask(task);
    assert.deepEqual(world.records(), [`data on h2 for db; ${state} on h1`]);
  }
});

test('stale copies: none is removed while the true one is another volume', async () => {
  const { disks, use, remove } = await setUp();
  disks.make('h2:data');
  await use('h2');
  disks.make('h2:data');
  await assert.rejects(remove('h1'), /the true copy on h2 is missing/);
});

test('nodes: one that returns is asked, and its unknown data is split', async () => {
  const { world, disks, returns } = await setUp();
  disks.make('h2:data');
  disks.make('h3:data', { empty: true });
  for (const node of ['h2', 'h3']) await returns(node);
  assert.deepEqual(world.records(), ['data on h1 for db; split on h2']);
});

test('nodes: a host that joins again is named before the backup, by its id if the name has two nodes', async () => {
  const { world, disks, said, use } = await setUp({ backup_status: { last_good_at: formatRfc3339(0) } });
  await world.setNode('h1', 'down');
  disks.make('again:data', { mark: 'a' });
  const object = makeNode({ id: 'again', status: { state: 'ready' }, description: { hostname: 'h1' } });
  await world.write({ action: 'create', kind: 'node', object });
  assert.match(said(), /h1 has joined with the data: go on with "swarm volume use data again"/);
  await use('again');
  assert.deepEqual(world.records(), ['data on again for db']);
});

test('nodes: a cluster without volumes asks none, and a running task needs no watch', async () => {
  const plain = await VolumeStore.open();
  new VolumeDisks(plain).start();
  await plain.clock.advance(1);
  assert.equal(plain.clock.next(), undefined);

  const { world, disks, pass } = await setUp();
  await world.addTask('db', 'h1');
  await pass();
  disks.asked.length = 0;
  await pass(limits.volume_recheck_ms - 10 * MINUTE);
  assert.deepEqual(disks.asked, []);
});

test('recovery: it waits for a node that is down, however long, and then takes the later copy', async () => {
  const { world, disks, pass, recover, said } = await setUp();
  disks.make('h2:data', { mark: 'b' });
  await world.setNode('h2', 'down');
  await recover();
  await pass(24 * 60 * MINUTE);
  assert.match(said(), /may have newer data on h2.*"swarm status".*"swarm volume use data h1"/);
  await world.setNode('h2', 'ready');
  assert.deepEqual([world.volume().survey, world.records()], ['done', ['data on h2 for db; split on h1']]);
});

test('recovery: the removal of the node, or a choice, ends the wait', async () => {
  for (const way of ['remove', 'use']) {
    const { world, recover, doubts, use, removeNode } = await setUp();
    await world.setNode('h2', 'down');
    await recover();
    assert.deepEqual(doubts(), ['unanswered']);
    await (way === 'use' ? use('h1') : removeNode('h2'));
    assert.deepEqual([doubts(), world.volume().survey, world.records()], [[], 'done', ['data on h1 for db']]);
  }
});

test('recovery: a copy that has lost its mark is not used, although its successor is on an unknown node', async () => {
  const { disks, recover, doubts } = await setUp();
  disks.make('h1:data');
  await recover();
  assert.deepEqual(doubts(), ['missing']);
});

test('recovery: no stale copy is removed meanwhile, since it may be the true one', async () => {
  const { world, disks, recover, use, remove } = await setUp();
  disks.make('h2:data');
  await use('h2');
  await world.setNode('h3', 'down');
  await recover();
  await assert.rejects(remove('h1'), /may be the true copy/);
});

test('recovery: a volume that is younger than the backup waits for silent nodes, and finds its data', async () => {
  const { world, disks, recover, returns } = await setUp();
  disks.make('h2:early', { mark: 'b' });
  disks.make('h3:late', { mark: 'c' });
  await world.setNode('h3', 'down');
  await recover();
  for (const node of ['h1', 'h2']) await returns(node);
  await world.setNode('h2', 'down');
  for (const source of ['early', 'late']) {
    await world.putService(source, { source, volumes: [{ source, on_loss: 'wait' }] });
    await world.addTask(source);
  }
  assert.deepEqual([world.volume('early').node_id, world.volume('late').awaited_nodes], ['h2', ['h3']]);
  await world.setNode('h3', 'ready');
  assert.deepEqual([world.volume('late').node_id, world.volume('late').mark], ['h3', 'c']);
});

test('recovery: a task that was about to start is replaced, and one that runs stays', async () => {
  const { world, recover } = await setUp();
  const tasks = [await world.addTask('db', 'h1'), await world.addTask('db', 'h1', { status: { state: 'ready' } })];
  await recover();
  assert.deepEqual(
    tasks.map((id) => world.view.tasks.get(id)?.desired_state),
    ['running', 'shutdown'],
  );
});
