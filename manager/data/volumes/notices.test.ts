import assert from 'node:assert/strict';
import test from 'node:test';
import { formatRfc3339 } from '../../../lib/clock.js';
import { formatDoubt, listDoubtKinds, listRecoveryOptions, listVolumeDoubts } from '../../../model/volume/doubts.js';
import type { VolumeInput } from '../../../proto/gen/swarm/v1/Volume.js';
import { makeNode } from '../../../proto/objects.js';
import type { CopySuccessor } from '../../../proto/types.js';
import { planVolumeRecheck } from '../../cluster/recovery/volumes.js';
import { Scheduler } from '../../services/scheduler/scheduler.js';
import { VolumeDisks } from '../../testing/volume-disks.js';
import { VolumeStore } from '../../testing/volumes.js';
import { VolumeTracker } from './tracker.js';

const { signal } = new AbortController();
const MINUTE = 60_000;
const ON_H1 = { node_id: 'h1', services: ['db'], in_use: true, has_data: true, generation: 1, mark: 'a' };

/** The service db needs the volume "data". Without `volume`, the swarm knows nothing about that. */
async function setUp(volume?: VolumeInput, onLoss: 'wait' | 'empty' = 'wait') {
  const world = await VolumeStore.open();
  const disks = new VolumeDisks(world);
  const pass = () => world.clock.advance(MINUTE);
  await pass();
  await world.putService('db', { volumes: [{ source: 'data', on_loss: onLoss }] });
  if (volume) await world.putVolume(volume);
  return {
    world,
    disks,
    pass,
    /** Returns the notice of a copy that h9's has replaced just now. */
    notice: (fields: Partial<CopySuccessor> = {}): CopySuccessor => {
      const since = formatRfc3339(world.clock.now());
      return { node: 'h9', mark: 'b', since, settled_at: since, ...fields };
    },
    start: async () => {
      for (const Loop of [VolumeTracker, Scheduler]) new Loop(world.options).start();
      disks.start();
      await pass();
    },
    deploy: async () => {
      const id = await world.addTask('db');
      await pass();
      return () => world.view.tasks.get(id)!;
    },
    join: async (id: string, hostname = id) => {
      const object = makeNode({ id, status: { state: 'ready' }, description: { hostname } });
      await world.write({ action: 'create', kind: 'node', object });
      await pass();
    },
    use: (node: string) => disks.api.use({ ref: 'data', node }, signal).then(pass),
    recover: () => world.write(...planVolumeRecheck(world.view, world.clock.now())).then(pass),
  };
}

test('notices: a replaced copy names the true copy, also after later changes, until it is true again', async () => {
  const { world, disks, start, use } = await setUp(ON_H1);
  disks.make('h1:data', { mark: 'a' });
  for (const copy of ['h2:data', 'h3:data']) disks.make(copy);
  await start();
  const describe = (copy: string) => [disks.get(copy)?.notice?.node, disks.get(copy)?.notice?.mark];
  await use('h2');
  assert.deepEqual([describe('h1:data'), disks.get('h1:data')?.mark], [['h2', world.volume().mark], '']);
  await use('h3');
  assert.deepEqual(describe('h1:data'), ['h3', world.volume().mark]);
  await use('h1');
  assert.deepEqual([disks.get('h1:data')?.notice, describe('h3:data')], [undefined, ['h1', world.volume().mark]]);
});

test('notices: a node that was down gets one when it returns', async () => {
  const { world, disks, start, use, pass } = await setUp(ON_H1);
  disks.make('h1:data', { mark: 'a' });
  disks.make('h2:data');
  await start();
  await world.setNode('h1', 'down');
  await use('h2');
  assert.equal(disks.get('h1:data')?.notice, undefined);
  await world.setNode('h1', 'ready');
  await pass();
  assert.equal(disks.get('h1:data')?.notice?.node, 'h2');
});

test('notices: a stale copy without a notice gets one, with the time of its replacement', async () => {
  const since = formatRfc3339(5000);
  const { disks, start } = await setUp({ ...ON_H1, copies: [{ node_id: 'h2', since, settled_at: since }] });
  disks.make('h1:data', { mark: 'a' });
  disks.make('h2:data', { modified: 1 });
  await start();
  assert.deepEqual(disks.get('h2:data')?.notice, { node: 'h1', mark: 'a', since, settled_at: since });
});

test('notices: the true copy loses the one that a failed move has left', async () => {
  const { world, disks, start, notice } = await setUp(ON_H1);
  disks.make('h1:data', { mark: 'a', notice: notice() });
  await start();
  assert.deepEqual([disks.get('h1:data')?.notice, world.records()], [undefined, ['data on h1 for db']]);
});

for (const mark of ['', 'a'])
  test(`new swarm: a task waits for the successor of a copy with the mark "${mark}", and then runs there`, async () => {
    const { world, disks, start, deploy, join, notice } = await setUp();
    disks.make('h1:data', { mark, notice: notice() });
    await start();
    const task = await deploy();
    assert.equal(task().node_id, '');
    assert.match(
      task().status.err,
      /h1:data was replaced at \S+Z by the copy on h9\. Join h9 .* gone for good, .*"swarm volume use data h1"/,
    );
    assert.deepEqual(listDoubtKinds(world.volume()), ['replaced']);

    disks.make('new:data', { mark: 'b', modified: 1 });
    await join('new', 'renamed');
    assert.deepEqual([task().node_id, world.records()], ['new', ['data on new for db; stale on h1']]);
    assert.deepEqual([listDoubtKinds(world.volume()), disks.get('h1:data')?.mark], [[], '']);
  });

test('new swarm: an older copy is no successor, but a marked one that has changed since is', async () => {
  const { world, disks, start, deploy, join, notice, pass } = await setUp();
  disks.make('h2:data', { mark: 'lost' });
  disks.make('h1:data', { notice: notice() });
  await pass();
  disks.make('h3:data');
  await start();
  const task = await deploy();
  assert.deepEqual([task().node_id, world.volume().node_id], ['', '']);
  disks.make('h8:data', { mark: 'c' });
  await join('h8');
  assert.equal(task().node_id, 'h8');
});

test('new swarm: a copy with writes that its successor lacks stays split', async () => {
  for (const isWrittenLater of [false, true]) {
    const { world, disks, start, deploy, notice, pass } = await setUp();
    disks.make('h1:data', { notice: notice(isWrittenLater ? {} : { settled_at: '' }) });
    disks.make('h2:data', { mark: 'b' });
    await pass();
    if (isWrittenLater) disks.write('h1:data');
    await start();
    await deploy();
    assert.deepEqual(world.records(), ['data on h2 for db; split on h1']);
  }
});

test('new swarm: a user may accept the replaced copy, or start without it', async () => {
  for (const node of ['h1', '']) {
    const { world, disks, start, deploy, notice, use } = await setUp();
    disks.make('h1:data', { notice: notice() });
    await start();
    const task = await deploy();
    await use(node);
    assert.match(task().node_id, node ? /^h1$/ : /^h[23]$/);
    assert.deepEqual([listDoubtKinds(world.volume()), Boolean(disks.get('h1:data')?.notice)], [[], node === '']);
  }
});

test('new swarm: a task that may start without its data does so elsewhere, and the copy is reported', async () => {
  const { world, disks, start, deploy, notice } = await setUp(undefined, 'empty');
  disks.make('h1:data', { notice: notice() });
  await start();
  assert.match((await deploy())().node_id, /^h[23]$/);
  const said = listVolumeDoubts(world.volume(), world.view).map(formatDoubt).join();
  assert.match(said, /is split: h1:data \(it was replaced at \S+ by the copy on h9\)/);
});

for (const mark of ['', 'a'])
  test(`restored managers: the notice on their true copy, with the mark "${mark}", is newer than they are`, async () => {
    const { world, disks, start, deploy, join, notice, recover } = await setUp(ON_H1);
    disks.make('h1:data', { mark: 'a' });
    await start();
    disks.make('h1:data', { mark, notice: notice() });
    await recover();
    const task = await deploy();
    assert.deepEqual([task().node_id, listDoubtKinds(world.volume())], ['', ['replaced']]);
    disks.make('h9:data', { mark: 'b' });
    await join('h9');
    assert.deepEqual([task().node_id, world.records()], ['h9', ['data on h9 for db; stale on h1']]);
  });

test('restored managers: after both hosts have joined again, the advice names only the successor', async () => {
  const { world, disks, start, join, notice } = await setUp(ON_H1);
  await world.setNode('h1', 'down');
  await start();
  disks.make('again:data', { mark: 'a', notice: notice() });
  await join('again');
  assert.match(listRecoveryOptions(world.volume(), world.view).join(), /"swarm volume use data again"/);
  disks.make('h9:data', { mark: 'b' });
  await join('h9');
  const advised = listRecoveryOptions(world.volume(), world.view)
    .join()
    .match(/use data \w+/g);
  assert.deepEqual(advised, ['use data h9']);
});
