import assert from 'node:assert/strict';
import test from 'node:test';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { describeUpgradeBackup } from '../../../model/app-upgrade/text.js';
import { CONVERTS_DATA_LABEL } from '../../../model/labels.js';
import { NEVER } from '../../data/backups/testing/backup-world.js';
import { readStackVariables } from '../../rules/objects/variables.js';
import { computeUpdate, createUpdateStatus } from '../../rules/specs/service-changes.js';
import { buildRevisionedWrites } from '../../rules/specs/service-history.js';
import { applyVariableSettings, buildVariableStoreWrites } from '../../rules/validate/variable-settings.js';
import { prepareVirtualTime } from '../backup-sets/testing/set-world.js';
import { VariableValueRemover } from '../cleanup/value-remover.js';
import { APP, createAppSpec, UpgradeWorld } from './testing/upgrade-world.js';

await prepareVirtualTime();

const WITHOUT_BACKUPS = { stack_backup: null, backup_opt_out: { stack: true } };
const createWeb = (version: string) => createAppSpec('1', { mounts: [], args: [version] }, 'shop_web');
const PATHS = {
  'a deploy': (world: UpgradeWorld, options = {}) => world.submit([createAppSpec('2')], options),
  'an update of the service': (world: UpgradeWorld, options = {}) => world.update(createAppSpec('2'), options),
};

for (const [path, upgrade] of Object.entries(PATHS)) {
  test(`backup first: ${path} waits for a set, whose restore brings back the image and the data`, async () => {
    const world = await UpgradeWorld.open();
    await upgrade(world);
    await world.pass();
    assert.deepEqual([world.backups, world.listRunning(), world.data], [['1:rows'], ['app:2'], '2:rows']);
    assert.deepEqual(world.sets.record().history.at(-1)!.warnings, []);

    await world.sets.beginRestore({ set: world.service.app_upgrade!.backup_set });
    await world.pass();
    assert.deepEqual([world.listRunning(), world.data], [['app:1'], '1:rows']);
    assert.deepEqual(world.sets.record().reverted_images, { [APP]: 'app:2' });
  });

  test(`backup first: ${path} changes nothing if the set fails, and goes on with skip_backup`, async () => {
    const world = await UpgradeWorld.open();
    world.sets.nodes.fail('backup-store');
    await upgrade(world);
    await world.pass();
    assert.deepEqual([world.starts, world.listRunning()], [[], ['app:1']]);
    assert.equal(world.service.spec.task_template.container_spec.image, 'app:1');
    const message = world.service.update_status?.message ?? world.revision.message;
    assert.match(
      message,
      /since the backup before the upgrade has failed: .*the target is down.* --no-backup skips it/,
    );

    await upgrade(world, { skip_backup: true });
    await world.pass();
    assert.deepEqual([world.backups, world.listRunning()], [[], ['app:2']]);
  });

  test(`backup first: ${path} loses nothing if the leader changes at any commit`, async () => {
    const world = await UpgradeWorld.open();
    const seen = new Set<string>();
    const describeStep = (): string => {
      const gate = world.revision.upgrade_gate ?? world.service.app_upgrade?.gate;
      return `${gate?.phase} ${gate?.backup_id !== ''} ${world.sets.record().operation?.phase}`;
    };
    // The loops stop in the very commit, so the next step is always a new leader's.
    let change: Promise<void> | undefined;
    world.cluster.store.watch(() => {
      if (!change && !seen.has(describeStep())) change = world.stopLeader();
      seen.add(describeStep());
    });
    await upgrade(world);
    for (let turn = 0; turn < 2000 && world.listRunning().join() !== 'app:2'; turn++) {
      await world.cluster.settle(100);
      if (change) await world.sets.answer(change).then(() => world.startLeader());
      change = undefined;
    }
    assert.ok(seen.has('backing_up true undefined') && seen.has('passed true undefined'), [...seen].join(', '));
    assert.deepEqual([world.listRunning(), world.backups.at(-1)], [['app:2'], '1:rows']);
    assert.deepEqual(
      world.sets.record().upgrade_sets.map(({ id }) => id),
      [world.service.app_upgrade!.backup_set],
    );
  });

  test(`backup first: skip_backup ends the wait of ${path}, and cancels its backup`, async () => {
    const world = await UpgradeWorld.open();
    world.sets.nodes.before = (name) => (name === 'backup-store' ? 3600_000 : undefined);
    await upgrade(world);
    await world.pass(20);
    assert.deepEqual(world.listRunning(), ['app:1']);
    await upgrade(world, { skip_backup: true });
    await world.pass(20);
    assert.deepEqual([world.listRunning(), world.sets.record().history.at(-1)?.state], [['app:2'], 'cancelled']);
  });
}

test('backup first: a deploy holds back its other services too, and is not rolled back from its gate', async () => {
  const world = await UpgradeWorld.open([createAppSpec('1'), createWeb('old')]);
  world.sets.nodes.fail('backup-store');
  await world.deploy([createWeb('new'), createAppSpec('2')], { rollback_on_failure: true });
  assert.deepEqual([world.revision.number, world.revision.state], [2, 'failed']);
  assert.deepEqual(world.cluster.task('shop_web').spec.container_spec.args, ['old']);
});

const setVariables = (values: Record<string, string>) => ({
  set_variables: Object.entries(values).map(([name, value]) => ({
    name,
    value,
    generate: false,
    visibility: 'plain' as const,
    derived_from: [],
  })),
});
const readVariables = ({ cluster }: UpgradeWorld): string[] =>
  [...readStackVariables(cluster.view, 'shop').values].map(([name, { spec }]) => `${name}=${String(spec.data)}`).sort();

test('backup first: a failed set undoes the variables of its deploy, also those of a deploy that it has replaced', async () => {
  const world = await UpgradeWorld.open();
  await world.deploy([createAppSpec('1')], setVariables({ TAG: '1' }));
  const { deployed_values } = world.revision;
  world.sets.nodes.fail('backup-store');
  await world.submit([createAppSpec('2')], setVariables({ TAG: '2', NEW: 'a' }));
  await world.submit([createAppSpec('3')], setVariables({ TAG: '3' }));
  assert.deepEqual(readVariables(world), ['NEW=a', 'TAG=3']);
  await world.pass();
  assert.deepEqual([world.revision.state, readVariables(world)], ['failed', ['TAG=1']]);
  assert.deepEqual(
    world.revision.deployed_values.filter(({ secret_id }) => secret_id !== ''),
    deployed_values,
  );
});

test('backup first: a failed set keeps the values that were stored before its deploy, or since', async () => {
  const world = await UpgradeWorld.open();
  const store = (values: Record<string, string>) => {
    const { view, options } = world.cluster;
    const request = { stack: 'shop', set: setVariables(values).set_variables, remove: [], imported_file: '' };
    const next = applyVariableSettings(view, request, { random: options.random, author: '' });
    return options.store.update(() => buildVariableStoreWrites(view, 'shop', next));
  };
  new VariableValueRemover(world.cluster.options).start();
  await world.deploy([createAppSpec('1')], setVariables({ A: 'deployed', B: 'deployed', C: 'deployed' }));
  await store({ A: 'staged', B: 'staged' });
  world.sets.nodes.fail('backup-store');
  await world.submit([createAppSpec('2')], setVariables({ B: 'given', C: 'given' }));
  await store({ C: 'later' });
  await world.pass();
  assert.deepEqual([world.revision.state, readVariables(world)], ['failed', ['A=staged', 'B=staged', 'C=later']]);
});

test('backup first: the updates of several services share one set, which has all their old images', async () => {
  const createWorker = (version: string) => createAppSpec(version, {}, 'shop_worker');
  const world = await UpgradeWorld.open([createAppSpec('1'), createWorker('1')]);
  await world.update(createAppSpec('2'));
  await world.pass(2);
  await world.update(createWorker('2'));
  await world.pass();
  assert.deepEqual([world.backups, world.listRunning('shop_worker')], [['1:rows'], ['app:2']]);
  await world.sets.beginRestore();
  await world.pass();
  assert.deepEqual([world.listRunning(), world.listRunning('shop_worker')], [['app:1'], ['app:1']]);
});

test('backup first: an upgrade waits for a backup that is running, and then makes its own', async () => {
  const world = await UpgradeWorld.open();
  await world.sets.beginBackup();
  await world.deploy([createAppSpec('2')]);
  assert.deepEqual([world.backups, world.listRunning()], [['1:rows', '1:rows'], ['app:2']]);
});

test('backup first: a backup does not wait for a deploy that waits for an automatic upgrade', async () => {
  const world = await UpgradeWorld.open();
  const changed = { args: ['changed'] };
  await world.submit([createAppSpec('1', changed)]);
  await world.cluster.settle();
  await world.sets.beginBackup();
  await world.cluster.settle();
  assert.deepEqual([world.revision.state, world.sets.record().operation?.phase], ['converging', 'preparing']);
  // A user's update would end the deploy.
  await world.cluster.store.update((view) => {
    const moment = { view, now: world.cluster.clock.now() };
    const change = computeUpdate(moment, world.service, createAppSpec('2', changed));
    const next = { ...world.service, ...change, update_status: createUpdateStatus(moment, 'updating', '') };
    return buildRevisionedWrites(moment, world.service, next, { cause: 'auto_updated' });
  });
  await world.pass();
  assert.deepEqual([world.backups, world.listRunning()], [['1:rows', '1:rows'], ['app:2']]);
});

test('backup first: other changes and exempt services get no set', async () => {
  const labels = { [CONVERTS_DATA_LABEL]: 'false' };
  for (const spec of [createAppSpec('1', { args: ['new'] }), createAppSpec('2', { labels })]) {
    const world = await UpgradeWorld.open();
    await world.deploy([spec]);
    assert.deepEqual([world.revision.state, world.backups, world.service.app_upgrade], ['succeeded', [], null]);
  }
});

test('plan of an upgrade: names the set, its pause, the flag and the key', async () => {
  const preview = (await UpgradeWorld.open()).preview([createAppSpec('2')]);
  assert.deepEqual(
    preview?.backup?.downtimes.map(({ service, action }) => `${service} ${action}`),
    ['shop_app backup'],
  );
  assert.match(
    describeUpgradeBackup(preview).join(),
    /^shop_app gets another image.* to vault first, which stops the tasks that use shop_app .*--no-backup.*x-converts-data/,
  );
});

for (const [path, upgrade] of Object.entries(PATHS))
  test(`backup first: ${path} that brings x-backup along with the new image gets its set`, async () => {
    const world = await UpgradeWorld.open([createAppSpec('1', WITHOUT_BACKUPS)]);
    assert.match(describeUpgradeBackup(world.preview([createAppSpec('2')])).join(), /vault first, .*use shop_app/);
    await upgrade(world);
    await world.pass();
    assert.deepEqual([world.backups, world.data], [['1:rows'], '2:rows']);
    await world.sets.beginRestore({ set: world.service.app_upgrade!.backup_set });
    await world.sets.result();
    assert.deepEqual([world.listRunning(), world.data], [['app:1'], '1:rows']);
  });

test('backup first: where no set is possible, the first upgrade of a service with data is a question', async () => {
  const world = await UpgradeWorld.open([createAppSpec('1', WITHOUT_BACKUPS)]);
  const next = createAppSpec('2', WITHOUT_BACKUPS);
  const refusal = { code: 'UPGRADE_WITHOUT_BACKUP', message: /since the backups of its stack are off/ };
  await assert.rejects(world.submit([next]), refusal);
  await assert.rejects(world.update(next), refusal);
  assert.deepEqual(world.listQuestions([createAppSpec('1', { ...WITHOUT_BACKUPS, args: ['--fast'] })]), []);
  await world.deploy([next], { accepted: { values: ['UPGRADE_WITHOUT_BACKUP'] } });
  assert.deepEqual([world.data, world.listQuestions([createAppSpec('3', WITHOUT_BACKUPS)])], ['2:rows', []]);
});

test('backup first: the set outlives keep for 14 days', async () => {
  const policy = { stack_backup: { target: 'vault', keep: { last: 1 } } };
  const world = await UpgradeWorld.open([createAppSpec('1', policy)]);
  await world.deploy([createAppSpec('2', policy)]);
  const isListedAfterBackups = async (): Promise<boolean> => {
    for (let count = 0; count < 2; count++) assert.match(await world.sets.backUp(), /^succeeded/);
    const { sets } = await world.sets.answer(world.sets.api.list({ stack: 'shop', target: '' }, NEVER));
    return sets.some(({ id }) => id === world.service.app_upgrade?.backup_set);
  };
  assert.deepEqual([await isListedAfterBackups(), world.backups[0]], [true, '1:rows']);
  await world.stopLeader();
  await world.cluster.clock.advance(limits.set_pinned_ms);
  world.startLeader();
  await world.pass();
  assert.equal(await isListedAfterBackups(), false);
});

test('backup first: a set counts without the volume of another service, but not without the upgraded data', async () => {
  for (const [lacking, image] of Object.entries({ [APP]: 'app:1', shop_files: 'app:2' })) {
    const other = createAppSpec('1', { mounts: ['shop_files'] }, 'shop_files');
    const world = await UpgradeWorld.open([createAppSpec('1'), other]);
    world.sets.nodes.data.set(`${world.cluster.volume('shop_files').node_id}:shop_files`, 'files');
    world.sets.nodes.before = (name, request) => {
      if (name === 'backup-store' && JSON.stringify(request).includes(`"volume":"${lacking}"`))
        throw swarmError('BACKUP_COMMAND_FAILED', { role: 'before', how: 'has exited with 1' });
    };
    await world.deploy([createAppSpec('2'), other]);
    assert.deepEqual(world.listRunning(), [image]);
    if (lacking === APP) assert.match(world.revision.message, /lacks the data in shop_app: .*has exited with 1/);
  }
});

test('backup first: the set does not stop another service while that converts its data', async () => {
  const createWiki = (version: string) => createAppSpec(version, { mounts: ['shop_wiki'] }, 'shop_wiki');
  const world = await UpgradeWorld.open([createAppSpec('1'), createWiki('1')]);
  world.cluster.starts = ({ spec }) => spec.container_spec.image !== 'app:1.1';
  await world.update(createWiki('1.1'), { skip_backup: true });
  await world.pass(20);
  const { id } = world.cluster.task('shop_wiki');
  world.sets.nodes.data.set(`${world.cluster.volume('shop_wiki').node_id}:shop_wiki`, 'half');
  await world.update(createAppSpec('2'));
  await world.pass();
  assert.deepEqual([world.cluster.task('shop_wiki').id, world.listRunning()], [id, ['app:1']]);
  world.cluster.starts = () => true;
  await world.pass();
  assert.deepEqual([world.backups, world.listRunning()], [['1:rows'], ['app:2']]);
});

test('backup first: a deploy that corrects an image which has never started is not refused', async () => {
  const world = await UpgradeWorld.open([createAppSpec('typo', { constraints: ['node.hostname==none'] })]);
  await world.deploy([createAppSpec('1')]);
  assert.deepEqual([world.revision.message, world.listRunning()], ['', ['app:1']]);
});
