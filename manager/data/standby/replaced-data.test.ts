import assert from 'node:assert/strict';
import test from 'node:test';
import { MINUTE } from '../../../lib/clock.js';
import { withEpoch } from '../../../model/volume/marks.js';
import { isStandbyInSync } from '../../../model/volume/standby.js';
import { planVolumeRecheck } from '../../cluster/recovery/volumes.js';
import { NEVER } from '../backups/testing/backup-world.js';
import { withStandby } from './record.js';
import { StandbyWorld } from './testing/standby-world.js';

test('standby: files that are copied into the primary get a new standby', async () => {
  const world = await StandbyWorld.inSync();
  const { cluster, clone, primary } = world;
  await world.after(world.volumes.noteCopy({ name: 'data', node: primary }, NEVER));
  assert.notEqual(world.clone, clone);
  assert.ok(isStandbyInSync(cluster.volume()));
  assert.deepEqual([world.stateOf(clone), world.removed], ['stale', []]);
});

const RESTORE = { ref: 'data', node: '', test: false, replace: false, alone: false, before_revision: 0, backup: null };
const WAYS: Record<string, (world: StandbyWorld) => Promise<unknown>> = {
  'another copy': ({ volumes, spare }) => volumes.use({ ref: 'data', node: spare, force: true }, NEVER),
  'an empty volume': ({ volumes }) => volumes.use({ ref: 'data', node: '', force: true }, NEVER),
  'a backup': ({ backups }) => backups.restore({ ...RESTORE, replace: true }, NEVER),
};
for (const [name, choose] of Object.entries(WAYS))
  test(`standby: its volume is kept as a split copy when ${name} replaces a lost primary`, async () => {
    const world = await StandbyWorld.inSync();
    const { cluster, clone } = world;
    await world.after(world.backups.backUp('data'));
    await world.doubleFault();
    await world.after(choose(world));
    await world.pass(MINUTE);
    assert.ok(isStandbyInSync(cluster.volume()), 'the new primary has a standby');
    assert.deepEqual([world.stateOf(clone), world.removed], ['split', []]);
  });

for (const [name, answers] of Object.entries({
  'is behind its standby': { is_ahead: true },
  'has another history': { matches: false },
}))
  test(`standby: a primary that ${name} gets a new one, and the former one is a split copy`, async () => {
    const world = await StandbyWorld.inSync();
    const { cluster, clone } = world;
    world.answers = answers;
    cluster.store.watch(() => world.clone !== clone && (world.answers = {}));
    await world.pass(MINUTE);
    assert.deepEqual([world.stateOf(clone), world.removed, isStandbyInSync(cluster.volume())], ['split', [], true]);
    assert.match(world.problem('volume_split'), /it was the standby/);
  });

test('standby: the removal of the service deletes its volume only if the true copy is still there', async () => {
  for (const isPruned of [false, true]) {
    const world = await StandbyWorld.inSync();
    const { cluster, clone, nodes } = world;
    if (isPruned) nodes.more['volume-survey'] = () => ({ found: [], now: 0 });
    await cluster.remove('db');
    await world.pass(10_000);
    assert.deepEqual(world.removed, isPruned ? [] : [clone]);
  }
});

test('standby: the volume that a promotion has emptied is not kept as a copy', async () => {
  const world = await StandbyWorld.inSync();
  const { cluster, clone, primary, standby } = world;
  world.error = 'the database system is starting up';
  await cluster.setDown(primary);
  await world.after(world.volumes.noteCopy({ name: 'data', node: standby }, NEVER));
  world.error = '';
  await world.pass(10_000);
  assert.deepEqual([world.stateOf(clone), world.removed], [undefined, [clone]]);
});

test('standby: its volume stays if a database is removed whose primary fails', async () => {
  const world = await StandbyWorld.inSync();
  const { cluster, clone } = world;
  world.error = 'invalid page in block 0';
  await world.pass(10_000);
  await cluster.remove('db');
  await world.pass(MINUTE);
  assert.deepEqual([world.stateOf(clone), world.removed], ['stale', []]);
});

test('standby: its split volume is advised by name, and only the choice of the copy in use gives it up', async () => {
  const world = await StandbyWorld.inSync();
  const { volumes, clone, spare, standby } = world;
  const use = (node: string) => world.after(volumes.use({ ref: 'data', node, force: true }, NEVER));
  await world.doubleFault();
  await use(spare);
  await use(standby);
  assert.match(
    world.problem('volume_split'),
    new RegExp(`"swarm volume cp --replace ${standby}:${clone} ${standby}:data"`),
  );
  await use(standby);
  assert.equal(world.stateOf(clone), 'stale');
});

for (const restarts of [false, true])
  test(`standby: a replaced one ${restarts ? 'keeps its volume if' : 'loses its volume unless'} the primary has restarted in its absence`, async () => {
    const world = await StandbyWorld.inSync();
    const { cluster, clone, primary, standby } = world;
    await world.loseBoth();
    if (restarts) {
      const task = cluster.task('db');
      await cluster.change({
        action: 'update',
        kind: 'task',
        object: { ...task, status: { ...task.status, state: 'failed' } },
      });
    }
    await cluster.setUp(primary);
    await world.pass(MINUTE);
    await cluster.setUp(standby);
    await world.pass(MINUTE);
    assert.deepEqual([world.stateOf(clone), world.removed], restarts ? ['stale', []] : [undefined, [clone]]);
  });

test('standby: recovered managers keep its volume if the data was replaced, or the primary has restarted, after their backup', async () => {
  for (const since of ['nothing', 'replaced', 'restarted']) {
    const world = await StandbyWorld.inSync();
    const { cluster, clone } = world;
    const epoch = since === 'replaced' ? 2 : 0;
    const [doubt] = planVolumeRecheck(cluster.view, cluster.clock.now());
    assert.equal(doubt?.kind, 'volume');
    const known = since === 'restarted' ? withStandby(doubt.object, { followed_task: 'ended' }) : doubt.object;
    // As the survey finds the primary's copy.
    await cluster.change({
      ...doubt,
      object: { ...known, survey: 'done', mark: withEpoch(known.mark, epoch) },
    });
    await world.pass(MINUTE);
    assert.deepEqual([world.stateOf(clone), world.removed], since === 'nothing' ? [undefined, [clone]] : ['stale', []]);
  }
});

test('standby: a replaced one keeps its volume if the primary restarts before the next one has streamed', async () => {
  const world = await StandbyWorld.inSync();
  const { cluster, clone, standby, spare } = world;
  await cluster.setSpec(spare, { availability: 'pause' });
  await cluster.setSpec(standby, { availability: 'drain' });
  await world.pass(MINUTE);
  const task = cluster.task('db');
  const status = { ...task.status, state: 'failed' } as const;
  await cluster.change({ action: 'update', kind: 'task', object: { ...task, status } });
  await world.pass(MINUTE);
  await cluster.setSpec(spare, { availability: 'active' });
  await world.pass(MINUTE);
  assert.ok(isStandbyInSync(cluster.volume()));
  assert.deepEqual([world.stateOf(clone), world.removed], ['stale', []]);
});
