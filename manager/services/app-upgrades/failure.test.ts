import assert from 'node:assert/strict';
import test from 'node:test';
import { swarmError } from '../../../lib/errors.js';
import type { ServiceSpec, Task } from '../../../proto/types.js';
import { START_FIRST, type SpecOverrides } from '../../testing/volume-cluster.js';
import { prepareVirtualTime } from '../backup-sets/testing/set-world.js';
import { APP, createAppSpec, UpgradeWorld } from './testing/upgrade-world.js';

await prepareVirtualTime();

const ROLLBACK = { update_config: { parallelism: 1, failure_action: 'rollback' } } as const;
/** As `x-auto-update` stores it. */
const AUTOMATIC = { ...ROLLBACK, auto_update: '0 3 * * *' };
const WATCHED = { rollback_on_failure: true, rollback_within: 3600e9 };
const THREE = { mode: { replicated: { replicas: 3 } }, volumes: [{ source: APP, shared_by_tasks: true }] };
const SIDECAR = 'shop_sidecar';

const createSidecar = (version: string, settings: SpecOverrides = {}): ServiceSpec =>
  createAppSpec('', { image: `sidecar:${version}`, mounts: [], ...settings }, SIDECAR);
const listOldStarts = (world: UpgradeWorld): string[] => world.starts.filter((start) => start.startsWith('1 on 2'));
const findRunning = (world: UpgradeWorld, name = APP): Task =>
  world.cluster.tasks(name).find(({ status }) => status.state === 'running')!;

async function crash(world: UpgradeWorld, task: Task): Promise<void> {
  const object: Task = { ...task, status: { ...task.status, state: 'failed' } };
  await world.cluster.change({ action: 'update', kind: 'task', object });
  await world.pass();
}

function findOffer(world: UpgradeWorld): { set: string; advice: string } | undefined {
  const trouble = world.listTroubles().find(({ way_back }) => way_back?.backup_set);
  return trouble && { set: trouble.way_back!.backup_set!, advice: trouble.advice };
}

test('an earlier image that fails on its data: status names the later image, however the earlier one came', async () => {
  const [accepted, settings] = [{ values: ['EARLIER_IMAGE'] }, { stack_backup: null, backup_opt_out: { stack: true } }];
  for (const goBack of [
    (world: UpgradeWorld) => world.rollBack(1, { accepted }),
    (world: UpgradeWorld) => world.update(createAppSpec('1', settings), { accepted, skip_backup: true }),
    (world: UpgradeWorld) => world.removeStack().then(() => world.deploy([createAppSpec('1', settings)], { accepted })),
  ]) {
    const world = await UpgradeWorld.open([createAppSpec('1', settings)]);
    await world.deploy([createAppSpec('2', settings)], { skip_backup: true });
    // No failed task is kept then.
    const cluster = world.cluster.view.cluster()!;
    const object = { ...cluster, spec: { ...cluster.spec, task_history_retention_limit: 0 } };
    await world.cluster.change({ action: 'update', kind: 'cluster', object });
    await goBack(world);
    await world.pass();
    assert.match(world.listTroubles()[0]?.advice ?? '', /"swarm service update --image app:2 shop_app"/);
  }
});

test('failed upgrade: pauses, also where a rollback is the default, and starts no old task', async () => {
  for (const settings of [{}, AUTOMATIC, { ...AUTOMATIC, stack_backup: null }]) {
    const world = await UpgradeWorld.open([createAppSpec('1', settings)]);
    await world.update(createAppSpec('2-broken', settings), { skip_backup: 'stack_backup' in settings });
    await world.pass(300);
    assert.deepEqual([world.service.update_status?.state, world.data], ['paused', '2:rows']);
    assert.deepEqual(listOldStarts(world), []);
  }
});

test('failed upgrade: a failed pull rolls back, but not to an image that an earlier upgrade has left', async () => {
  const world = await UpgradeWorld.open([createAppSpec('1', AUTOMATIC)]);
  world.rejectImage('app:9');
  await world.update(createAppSpec('9', AUTOMATIC));
  await world.pass();
  assert.deepEqual([world.service.update_status?.state, world.listRunning()], ['rollback_completed', ['app:1']]);
  assert.equal(world.service.app_upgrade, null);

  for (const version of ['2-broken', '9']) {
    await world.update(createAppSpec(version, AUTOMATIC), { skip_backup: true });
    await world.pass();
  }
  assert.deepEqual([world.service.update_status?.state, listOldStarts(world)], ['paused', []]);
});

test('failed upgrade: a requested rollback starts no old image either, and the set is offered', async () => {
  for (const [settings, options] of [
    [ROLLBACK, {}],
    [{}, { rollback_on_failure: true }],
    [ROLLBACK, WATCHED],
  ] as const) {
    const world = await UpgradeWorld.open([createAppSpec('1', settings)]);
    const specs = [createAppSpec('2-broken', settings)];
    await world.deploy(specs, options);
    assert.deepEqual([listOldStarts(world), world.service.update_status?.state], [[], 'paused']);
    // With the flag, a command would wait for the rollback's revision.
    assert.deepEqual([world.revision.number, world.revision.rollback_on_failure], [2, false]);
    assert.equal(findOffer(world)?.set, world.sets.record().upgrade_sets[0]!.id);
  }
});

test('failed upgrade: the deploy says why it was not rolled back, and so does the next one', async () => {
  const world = await UpgradeWorld.open();
  for (const args of [[], ['--verbose']]) {
    await world.deploy([createAppSpec('2-broken', { args })], { rollback_on_failure: true });
    assert.match(world.revision.message, /not rolled back, since shop_app would get an earlier image/);
  }
  assert.deepEqual([listOldStarts(world), world.revision.number], [[], 3]);
});

test('failed upgrade: a service is not brought back under its former name either', async () => {
  const world = await UpgradeWorld.open();
  const renamed = createAppSpec('2-broken', {}, 'shop_site');
  await world.deploy([renamed], { remove_services: [APP], rollback_on_failure: true });
  assert.deepEqual([world.revision.number, world.revision.state, listOldStarts(world)], [2, 'failed', []]);
});

test('failed upgrade: crashes within --rollback-within start no old image', async () => {
  const world = await UpgradeWorld.open();
  await world.deploy([createAppSpec('2')], WATCHED);
  for (let count = 0; count < 3 && !world.revision.fault; count++) await crash(world, world.cluster.task(APP));
  const revisions = world.cluster.view.stackRevisions.byStack('shop');
  assert.deepEqual([revisions.map(({ fault }) => fault?.kind), listOldStarts(world)], [[undefined, 'crashes'], []]);
  assert.match(world.revision.fault?.text ?? '', /The stack is not rolled back, since .*converted the data$/);
});

test('failed upgrade: the stack is rolled back if the new image could not be pulled', async () => {
  for (const [name, remove_services] of [
    [APP, []],
    ['shop_site', [APP]],
  ] as const) {
    const world = await UpgradeWorld.open();
    world.rejectImage('app:9');
    await world.deploy([createAppSpec('9', {}, name)], {
      rollback_on_failure: true,
      remove_services: [...remove_services],
    });
    assert.deepEqual([world.revision.restores, world.revision.state, world.listRunning()], [1, 'succeeded', ['app:1']]);
  }
});

test('failed upgrade: old replicas keep serving, but are neither restarted nor moved with their image', async () => {
  const settings = { ...THREE, ...START_FIRST };
  const world = await UpgradeWorld.open([createAppSpec('1', settings)]);
  await world.deploy([createAppSpec('2-broken', settings)]);
  assert.deepEqual(world.listRunning(), ['app:1', 'app:1', 'app:1']);
  await crash(world, findRunning(world));
  assert.deepEqual(world.listRunning(), ['app:1', 'app:1']);
  await world.cluster.setSpec(findRunning(world).node_id, { role: 'manager', availability: 'drain' });
  await world.pass();
  assert.deepEqual(listOldStarts(world), []);
});

test('failed upgrade: a worker that waits for the app gets no old image either', async () => {
  const needsApp = { depends_on: [{ service: APP, condition: 'healthy' as const, required: true }] };
  // A set that stops the worker would leave it stopped.
  const frozen = { stack_backup: { target: 'vault', method: 'freeze' as const } };
  const createStack = (version: string) => [
    createAppSpec(version, frozen),
    createAppSpec(version, { ...frozen, ...needsApp }, 'shop_worker'),
  ];
  const world = await UpgradeWorld.open(createStack('1'));
  await world.deploy(createStack('2-broken'));
  await crash(world, findRunning(world, 'shop_worker'));
  assert.deepEqual(listOldStarts(world), []);
  assert.equal(world.cluster.task('shop_worker').spec.container_spec.image, 'app:2-broken');
});

test('failed upgrade: a later set does not pair the old image with the converted data', async () => {
  const world = await UpgradeWorld.open();
  await world.deploy([createAppSpec('2-broken')]);
  assert.match(await world.sets.backUp(), /^succeeded/);
  await world.sets.beginRestore();
  await world.pass();
  assert.deepEqual([world.service.spec.task_template.container_spec.image, listOldStarts(world)], ['app:2-broken', []]);
});

test('way back: is offered with the writes that it gives up, also after further attempts, and works', async () => {
  const world = await UpgradeWorld.open();
  world.write('orders');
  await world.deploy([createAppSpec('2-broken')]);
  await world.pass(60);
  const { set, advice } = findOffer(world)!;
  assert.match(advice, new RegExp(`"swarm stack restore --set ${set} shop"\\. That gives up \\d+ minutes? of writes$`));
  assert.doesNotMatch(advice, /rollback/);
  for (let attempt = 3; attempt < 10; attempt++) await world.deploy([createAppSpec(`${attempt}-broken`)]);
  assert.equal(findOffer(world)?.set, set);
  assert.equal(world.data, '9:orders', 'nothing restores by itself');

  await world.sets.beginRestore({ set });
  await world.pass();
  assert.deepEqual([world.listRunning(), world.data, findOffer(world)], [['app:1'], '1:orders', undefined]);
});

test('way back: is not offered for a later mistake', async () => {
  const world = await UpgradeWorld.open();
  await world.deploy([createAppSpec('2')]);
  assert.equal(findOffer(world), undefined);

  const { ends } = world.cluster;
  world.cluster.ends = (task) => (task.spec.container_spec.args.length > 0 ? 'failed' : ends(task));
  await world.deploy([createAppSpec('2', { args: ['typo'] })]);
  assert.deepEqual([findOffer(world), world.listRunning()], [undefined, ['app:2']]);
});

test('way back: does not skip a version that works, but has only just started', async () => {
  const world = await UpgradeWorld.open();
  await world.update(createAppSpec('2'));
  await world.sets.until(() => world.listRunning().join() === 'app:2');
  await world.pass(10);
  world.write('orders');
  await world.update(createAppSpec('3-broken'));
  await world.pass();
  await world.sets.beginRestore({ set: findOffer(world)!.set });
  await world.pass();
  assert.deepEqual([world.listRunning(), world.data], [['app:2'], '2:orders']);
});

/** Opens a stack with a second service, which has no data, and whose versions that end in "-broken" exit. */
async function openWithSidecar(app = createAppSpec('1')): Promise<UpgradeWorld> {
  const world = await UpgradeWorld.open([]);
  const { ends } = world.cluster;
  world.cluster.ends = (task) => {
    if (task.service_name !== SIDECAR) return ends(task);
    return task.spec.container_spec.image.endsWith('-broken') ? 'failed' : undefined;
  };
  await world.deploy([app, createSidecar('1')]);
  return world;
}

test('later deploy: its failure does not undo an upgrade that works, though the deploy of that has failed', async () => {
  const world = await openWithSidecar();
  await world.deploy([createAppSpec('2'), createSidecar('2-broken')]);
  await world.deploy([createAppSpec('2'), createSidecar('3-broken')], { rollback_on_failure: true });
  assert.deepEqual([world.listRunning(), listOldStarts(world)], [['app:2'], []]);
  assert.match(world.revision.message, /not rolled back, since shop_app would get an earlier image/);
});

test('later deploy: its rollback starts no old image either, if it has renamed or removed the upgraded app', async () => {
  for (const renamed of [[createAppSpec('2', {}, 'shop_site')], []]) {
    const world = await openWithSidecar();
    await world.deploy([createAppSpec('2'), createSidecar('2-broken')]);
    const options = { rollback_on_failure: true, remove_services: [APP] };
    await world.deploy([...renamed, createSidecar('3-broken')], options);
    assert.deepEqual(listOldStarts(world), []);
    assert.match(world.revision.message, /not rolled back, since shop_app would get an earlier image/);
  }
});

test('later deploy: is rolled back after an automatic upgrade, also if the app has just been restarted', async () => {
  for (const hasCrashed of [false, true]) {
    const world = await openWithSidecar(createAppSpec('1', AUTOMATIC));
    await world.update(createAppSpec('2', AUTOMATIC));
    await world.pass();
    if (hasCrashed) await crash(world, findRunning(world));
    await world.deploy([createAppSpec('2', AUTOMATIC), createSidecar('2-broken')], { rollback_on_failure: true });
    assert.deepEqual([world.revision.cause, world.revision.state], ['rolled_back', 'succeeded']);
    assert.deepEqual([world.listRunning(), world.listRunning(SIDECAR)], [['app:2'], ['sidecar:1']]);
  }
});

test('way back: is no longer offered, and nothing is critical, once an app that has exited at first keeps serving', async () => {
  const world = await UpgradeWorld.open();
  const { ends } = world.cluster;
  let firstId: string | undefined;
  const isFirst = ({ id, spec }: Task): boolean => spec.container_spec.image === 'app:2' && (firstId ??= id) === id;
  world.cluster.ends = (task) => ends(task) ?? (isFirst(task) ? 'failed' : undefined);
  await world.deploy([createAppSpec('2')]);
  assert.equal(world.service.update_status?.state, 'paused');
  await world.pass(300);
  assert.deepEqual([findOffer(world), world.listTroubles().map(({ title }) => title)], [undefined, []]);
  assert.deepEqual([world.listRunning(), world.service.update_status?.state], [['app:2'], 'completed']);
});

test('way back: is not needed for the other replicas either, since their update goes on', async () => {
  const world = await UpgradeWorld.open([createAppSpec('1', THREE)]);
  const { ends } = world.cluster;
  let firstId: string | undefined;
  const isFirst = ({ id, spec }: Task): boolean => spec.container_spec.image === 'app:2' && (firstId ??= id) === id;
  world.cluster.ends = (task) => ends(task) ?? (isFirst(task) ? 'failed' : undefined);
  await world.deploy([createAppSpec('2', THREE)]);
  assert.deepEqual([world.listRunning(), world.service.update_status?.state], [['app:1', 'app:1', 'app:2'], 'paused']);
  await world.pass(360);
  assert.deepEqual([world.listRunning(), findOffer(world)], [['app:2', 'app:2', 'app:2'], undefined]);
});

test('way back: from a partial set names its flag, and the writes that the missing volume gives up', async () => {
  const other = createSidecar('1', { mounts: [SIDECAR] });
  const world = await openWithSidecar();
  await world.deploy([createAppSpec('1'), other]);
  world.sets.nodes.data.set(`${world.cluster.volume(SIDECAR).node_id}:${SIDECAR}`, 'files');
  assert.match(await world.sets.backUp(), /2 volumes$/);
  await world.pass(600);
  world.sets.nodes.before = (name, request) => {
    if (name === 'backup-store' && JSON.stringify(request).includes(`"volume":"${SIDECAR}"`))
      throw swarmError('BACKUP_COMMAND_FAILED', { role: 'before', how: 'has exited with 1' });
  };
  await world.deploy([createAppSpec('2-broken'), other]);
  const explanation = /--allow-partial shop"\. The set lacks the volume shop_sidecar, .*--allow-partial/;
  assert.match(findOffer(world)!.advice, explanation);
  assert.match(findOffer(world)!.advice, /That gives up 12 minutes of writes$/);
  assert.match(world.listQuestions([createAppSpec('1')])[0]!.text, explanation);
});

test('later deploy: is rolled back if it has removed an app whose new image has never started', async () => {
  const world = await openWithSidecar();
  world.rejectImage('app:9');
  await world.deploy([createAppSpec('9'), createSidecar('1')]);
  await world.deploy([createSidecar('2-broken')], { rollback_on_failure: true, remove_services: [APP] });
  assert.deepEqual([world.revision.restores, world.revision.state, world.listRunning()], [1, 'succeeded', ['app:1']]);
});

test('way back: without a set, no rollback is advised that would ask about an earlier image', async () => {
  const createStack = (app: string, sidecar: string): ServiceSpec[] => [createAppSpec(app), createSidecar(sidecar)];
  for (const fail of [
    (world: UpgradeWorld) => world.deploy(createStack('2-broken', '1'), { skip_backup: true }),
    (world: UpgradeWorld) => world.deploy(createStack('2', '2-broken'), { skip_backup: true }),
    (world: UpgradeWorld) => world.update(createAppSpec('2-broken'), { skip_backup: true }),
  ]) {
    const world = await openWithSidecar();
    await fail(world);
    await world.pass(30);
    const troubles = world.listTroubles();
    const advice = troubles.map((trouble) => trouble.advice).join('\n');
    assert.doesNotMatch(advice, /"swarm \w+ rollback/);
    assert.match(advice, /the earlier image app:1 would start on data that app:2\S* may have converted/);
    assert.deepEqual(
      troubles.filter(({ way_back }) => way_back),
      [],
    );
  }
});
