import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '../../../lib/assert.js';
import { assertEvery } from '../../../lib/testing/every.js';
import { FEATURE_LEVEL, LAST_RELEASE } from '../../../lib/version.js';
import type { StoreView } from '../../store/types.js';
import { bytesOf } from '../../testing/store.js';
import { MIGRATIONS } from './list.js';
import { planRewrites } from './migration.js';
import { checkMigrationsKnown, runMigrations } from './run.js';
import { EARLY, MigrationWorld } from './testing/world.js';

const listObjects = (view: StoreView) => [
  ...view.services.values(),
  ...view.tasks.values(),
  ...view.serviceRevisions.values(),
];
const listTemplates = (view: StoreView) =>
  listObjects(view).map(({ spec }) => ('task_template' in spec ? spec.task_template : spec));

test('migrations: the list never goes back to a lower level, and names none above this release', () => {
  const levels = MIGRATIONS.map(({ level = FEATURE_LEVEL - 1 }) => level);
  assert.deepEqual(
    levels,
    levels.toSorted((a, b) => a - b),
  );
  assertEvery(levels, (level) => level <= FEATURE_LEVEL);
});

test('migrations: specifications change, but no spec_version, no time of update, and no run of a job', async () => {
  const { store, options } = await MigrationWorld.create(FEATURE_LEVEL);
  const readKept = () => [
    listObjects(store.view).map(({ spec_version, updated_at }) => [spec_version, updated_at]),
    [...store.view.services.values()].map(({ job_status }) => must(job_status, 'the status of a job')),
  ];
  const before = readKept();
  await runMigrations(options);
  assertEvery(listTemplates(store.view), ({ container_spec }) => container_spec.env.includes('FORM=new'));
  assert.deepEqual([readKept(), store.view.cluster()?.migrations], [before, 2]);
});

test('migrations: a leader may die at any batch, and the next one reaches the same state', async () => {
  const undisturbed = await MigrationWorld.create(FEATURE_LEVEL);
  await runMigrations(undisturbed.options);
  assert.equal(undisturbed.proposals, 9);
  for (let at = 1; at <= undisturbed.proposals; at++) {
    for (const isCommitted of [false, true]) {
      const world = await MigrationWorld.create(FEATURE_LEVEL);
      world.death = { at, isCommitted };
      await assert.rejects(runMigrations(world.options), { code: 'RAFT_STOPPED' });
      assert.equal(world.store.view.cluster()?.migrations, at === undisturbed.proposals && isCommitted ? 2 : 0);
      await runMigrations(world.options);
      assert.deepEqual(bytesOf(world.store), bytesOf(undisturbed.store), `death at batch ${at}`);
    }
  }
});

test('migrations: while the last release may lead, only those without a level run, and no number is stored', async () => {
  for (const level of [0, FEATURE_LEVEL - 1]) {
    const { store, options } = await MigrationWorld.create(level);
    await runMigrations(options);
    assertEvery([...store.view.tasks.values()], ({ status }) => status.message === 'new');
    assertEvery(listTemplates(store.view), ({ container_spec }) => container_spec.env.length === 0);
    await runMigrations({ ...options, migrations: [EARLY] });
    assert.equal(store.view.cluster()?.migrations, 0);
  }
});

test('migrations: on an older state, those of the last release do not wait for the stored level', async () => {
  const { store, options } = await MigrationWorld.create(0);
  await runMigrations({ ...options, migrations: [{ ...EARLY, level: LAST_RELEASE.level }] });
  assertEvery([...store.view.tasks.values()], ({ status }) => status.message === 'new');
});

test('migrations: two managers may run them at the same time', async () => {
  const { store, options } = await MigrationWorld.create(FEATURE_LEVEL);
  await Promise.all([runMigrations(options), runMigrations(options)]);
  assertEvery(listTemplates(store.view), ({ container_spec }) => container_spec.env.length === 1);
  assert.equal(store.view.cluster()?.migrations, 2);
});

test('migrations: an object that the store refuses stops no other, and keeps the number from being stored', async () => {
  const { store, options } = await MigrationWorld.create(FEATURE_LEVEL);
  const names: Record<string, string> = { a: 'c', b: 'new' };
  const plan = planRewrites({
    service: (each) => ({ ...each, spec: { ...each.spec, name: names[each.id] ?? each.id } }),
  });
  await runMigrations({ ...options, migrations: [{ name: 'rename', level: FEATURE_LEVEL, plan }] });
  assert.deepEqual([...store.view.services.values()].map(({ spec }) => spec.name).sort(), ['a', 'c', 'new']);
  assert.equal(store.view.cluster()?.migrations, 0);
});

test('migrations: a state that has had more than this version knows is refused', async () => {
  const { store, options } = await MigrationWorld.create(FEATURE_LEVEL);
  await runMigrations(options);
  checkMigrationsKnown(store.view.cluster(), options.migrations);
  assert.throws(() => checkMigrationsKnown(store.view.cluster(), [EARLY]), {
    code: 'STATE_MIGRATED_FURTHER',
    message: /has had 2 migrations, and this swarmd knows only 1\. Install a newer version/,
  });
});
