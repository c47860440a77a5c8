import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '../../../lib/assert.js';
import { swarmError } from '../../../lib/errors.js';
import { FEATURE_LEVEL } from '../../../lib/version.js';
import { ObservableValue } from '../../../raft/observable.js';
import { Migrator } from './migrator.js';
import { MigrationWorld } from './testing/world.js';

async function startMigrator(level: number) {
  const world = await MigrationWorld.create(level);
  const { store } = world;
  const leader = new ObservableValue<string | undefined>(undefined);
  const leading = new ObservableValue(false);
  const migrator = new Migrator({
    ...world.options,
    onFatal: assert.ifError,
    group: {
      readBarrier: () => (leader.value ? Promise.resolve() : Promise.reject(swarmError('RAFT_STOPPED', {}))),
      onLeader: (listener) => leader.subscribe(listener),
      onLeadership: (listener) => leading.subscribe(listener),
    },
  });
  store.setWriteGate(() => migrator.waitIfDue());
  const describeForms = (): string =>
    [...store.view.tasks.values()]
      .map(({ status, spec }) => (spec.container_spec.env.length > 0 ? 'late' : status.message ? 'early' : 'old'))
      .join();
  /** What the loops have found at each of their starts. */
  const starts: string[] = [];
  migrator.start((isLeading) => isLeading && starts.push(describeForms()));
  const elect = (id: string): void => {
    leader.set(id);
    leading.set(id === 'self');
  };
  return { world, store, migrator, starts, describeForms, elect };
}

test('migrator: loops start after the migrations, also if a batch fails, and do not wait for the level', async () => {
  const { world, starts, elect } = await startMigrator(0);
  world.death = { at: 2, isCommitted: false };
  elect('self');
  await world.clock.advance(100);
  assert.deepEqual(starts, []);
  await world.clock.advance(1_000);
  assert.deepEqual(starts, ['early,early,early']);
});

test('migrator: a manager that has lost the leadership meanwhile starts no loops', async () => {
  const { world, starts, elect } = await startMigrator(FEATURE_LEVEL);
  elect('self');
  elect('other');
  await world.clock.advance(5_000);
  assert.deepEqual(starts, []);
});

test('migrator: a follower migrates before it serves, and again after an older leader', async () => {
  const { world, store, migrator, starts, describeForms, elect } = await startMigrator(FEATURE_LEVEL - 1);
  await assert.rejects(must(migrator.waitIfDue(), 'a wait'), { code: 'RAFT_STOPPED' });
  elect('older');
  await migrator.waitIfDue();
  assert.deepEqual([describeForms(), migrator.waitIfDue()], ['early,early,early', undefined]);

  const task = must(store.view.tasks.get('b'), 'a task');
  await store.update(() => [
    { action: 'update', kind: 'task', object: { ...task, status: { ...task.status, message: '' } } },
  ]);
  elect('self');
  await world.clock.advance(100);
  assert.deepEqual(starts, ['early,early,early']);
});

test('migrator: when the level rises, writes wait for the rest, and the loops are not restarted', async () => {
  const { world, store, starts, describeForms, elect } = await startMigrator(FEATURE_LEVEL - 1);
  elect('self');
  await world.clock.advance(100);
  const object = { ...must(store.view.cluster(), 'the cluster'), feature_level: FEATURE_LEVEL };
  await store.update(() => [{ action: 'update', kind: 'cluster', object }]);
  await store.update((view) => {
    assert.deepEqual([describeForms(), view.cluster()?.migrations], ['late,late,late', 2]);
    return [];
  });
  await world.clock.advance(100);
  assert.equal(starts.length, 1);
});
