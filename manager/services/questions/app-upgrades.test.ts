import assert from 'node:assert/strict';
import test from 'node:test';
import { limits } from '../../../lib/limits.js';
import { CONVERTS_DATA_LABEL } from '../../../model/labels.js';
import { makeServiceSpec } from '../../../proto/objects.js';
import type { ServiceSpec } from '../../../proto/types.js';
import type { SpecOverrides } from '../../testing/volume-cluster.js';
import { APP, createAppSpec, UpgradeWorld } from '../app-upgrades/testing/upgrade-world.js';
import { prepareVirtualTime } from '../backup-sets/testing/set-world.js';

await prepareVirtualTime();

const EARLIER = { code: 'EARLIER_IMAGE' };
const accept = (code: string) => ({ accepted: { values: [code] } });
const listCodes = (world: UpgradeWorld, ...specs: ServiceSpec[]): string[] =>
  world.listQuestions(specs).map(({ code }) => code);

test('earlier image: each way to it is refused with the set from before the upgrade, whose restore asks nothing', async () => {
  const world = await UpgradeWorld.open();
  await world.deploy([createAppSpec('2')]);
  const set = world.sets.record().upgrade_sets[0]!.id;
  const refusal = { ...EARLIER, message: new RegExp(`app:1 .* app:2 .*"swarm stack restore --set ${set} shop"`) };
  await assert.rejects(world.rollBack(1), refusal);
  await assert.rejects(world.submit([createAppSpec('1')]), refusal);
  await assert.rejects(world.submit([createAppSpec('1')], { skip_backup: true }), refusal);
  await assert.rejects(world.update(createAppSpec('1')), refusal);
  await assert.rejects(world.update(world.service.spec, { rollback: true }), refusal);
  await assert.rejects(world.submit([createAppSpec('1', {}, 'shop_site')], { remove_services: [APP] }), EARLIER);
  await world.sets.beginRestore({ set });
  await world.pass();
  assert.deepEqual([world.listRunning(), world.starts.slice(-2)], [['app:1'], ['2 on 1:rows', '1 on 1:rows']]);
  assert.deepEqual(listCodes(world, createAppSpec('1')), []);
});

test('earlier image: starts with consent, and neither its redeploy nor the way forward asks again', async () => {
  const world = await UpgradeWorld.open();
  await world.deploy([createAppSpec('1.5')]);
  await world.deploy([createAppSpec('1')], accept(`EARLIER_IMAGE=${APP}`));
  assert.deepEqual(world.listRunning(), ['app:1']);
  assert.deepEqual([listCodes(world, createAppSpec('1')), listCodes(world, createAppSpec('1.5'))], [[], []]);
});

test('earlier image: a failed return is rolled back to the image that the data has', async () => {
  const world = await UpgradeWorld.open();
  await world.deploy([createAppSpec('2')]);
  await world.deploy([createAppSpec('1')], { ...accept('EARLIER_IMAGE'), rollback_on_failure: true });
  assert.deepEqual([world.revision.restores, world.listRunning()], [2, ['app:2']]);
});

test('earlier image: is told by the version in its tag, or else by the history', async () => {
  const world = await UpgradeWorld.open([createAppSpec('2')]);
  assert.deepEqual(listCodes(world, createAppSpec('1')), ['EARLIER_IMAGE'], 'the service has never had it');
  const pin = (digit: string): ServiceSpec => createAppSpec(`2@sha256:${digit.repeat(64)}`);
  for (const spec of [pin('c'), pin('b'), pin('a')]) await world.deploy([spec]);
  assert.deepEqual(listCodes(world, pin('c')), ['EARLIER_IMAGE']);
  assert.deepEqual(listCodes(world, pin('d')), []);
});

test('earlier image: a version that has failed is none when it comes again after one in between', async () => {
  const world = await UpgradeWorld.open();
  await world.deploy([createAppSpec('3-broken')]);
  await world.sets.beginRestore({ set: world.service.app_upgrade!.backup_set });
  await world.pass();
  await world.deploy([createAppSpec('2')]);
  assert.deepEqual(listCodes(world, createAppSpec('3-broken')), []);
});

test('earlier image: a removed stack is asked too', async () => {
  const world = await UpgradeWorld.open();
  await world.deploy([createAppSpec('2-broken')]);
  await world.removeStack();
  await assert.rejects(world.rollBack(1), EARLIER);
  assert.deepEqual(listCodes(world, createAppSpec('1', { mounts: ['shop_fresh'] })), []);
});

test('earlier image: no question if the later one has never started, or cannot have converted that data', async () => {
  const world = await UpgradeWorld.open([]);
  world.rejectImage('app:22');
  await world.deploy([createAppSpec('22')]);
  await world.deploy([createAppSpec('2')]);
  await world.deploy([createAppSpec('22')]);
  await world.deploy([createAppSpec('2')]);
  assert.deepEqual(world.listRunning(), ['app:2']);
  assert.deepEqual(listCodes(world, createAppSpec('1', { mounts: ['shop_old'] })), []);
  assert.deepEqual(listCodes(world, createAppSpec('1', { labels: { [CONVERTS_DATA_LABEL]: 'false' } })), []);
});

test('earlier image: a service that only calls a database is not asked, however far it goes back', async () => {
  const database = createAppSpec('', { image: 'mariadb:11' }, 'shop_db');
  const depends_on = [{ service: database.name, condition: 'started', required: true } as const];
  const createClient = (version: string) => createAppSpec(version, { mounts: [], depends_on });
  const world = await UpgradeWorld.open([database, createClient('1')]);
  for (const version of ['2', '3']) await world.deploy([database, createClient(version)]);
  assert.deepEqual(world.listRunning(), ['app:3']);
  assert.deepEqual([listCodes(world, createClient('2')), listCodes(world, createClient('1'))], [[], []]);
});

test('canaries: the old version beside one that converts data needs consent once, and their abort none', async () => {
  const settings: SpecOverrides = {
    canary: { tasks: 1 },
    mounts: [],
    stack_backup: null,
    labels: { [CONVERTS_DATA_LABEL]: 'true' },
  };
  const world = await UpgradeWorld.open([createAppSpec('1', settings)]);
  await assert.rejects(world.submit([createAppSpec('2', settings)]), { ...EARLIER, message: /x-canary/ });
  const automatic = createAppSpec('1', { ...settings, auto_update: '0 3 * * *' });
  assert.deepEqual(listCodes(world, automatic), ['EARLIER_IMAGE']);
  await world.deploy([createAppSpec('2', settings)], { ...accept('EARLIER_IMAGE'), skip_backup: true });
  assert.deepEqual(world.listRunning(), ['app:1', 'app:2']);
  for (const version of ['3', '1']) assert.deepEqual(listCodes(world, createAppSpec(version, settings)), []);
});

function withNfsVolumes(spec: ServiceSpec, ...names: string[]): ServiceSpec {
  const { container_spec: container } = spec.task_template;
  const added = names.map((source) => ({
    type: 'volume' as const,
    source,
    target: `/${source}`,
    volume_options: {
      driver_config: { name: 'local', options: { type: 'nfs', o: 'addr=nas', device: `:/${source}` } },
    },
  }));
  const container_spec = { ...container, mounts: [...container.mounts, ...added] };
  return makeServiceSpec({ ...spec, task_template: { ...spec.task_template, container_spec } });
}

test('upgrade without backup: data that the sets lack needs consent once', async () => {
  const createSpec = (version: string) => withNfsVolumes(createAppSpec(version), 'photos');
  const world = await UpgradeWorld.open([createSpec('1')]);
  const refusal = { code: 'UPGRADE_WITHOUT_BACKUP', message: /lack the volume photos/ };
  await assert.rejects(world.submit([createSpec('2')]), refusal);
  await assert.rejects(world.update(createSpec('2')), refusal);
  assert.deepEqual(world.listQuestions([createSpec('2')], { skipsBackup: true }), []);
  await world.deploy([createSpec('2')], accept('UPGRADE_WITHOUT_BACKUP'));
  assert.deepEqual([world.backups, listCodes(world, createSpec('3'))], [['1:rows'], []]);
  assert.deepEqual(listCodes(world, withNfsVolumes(createSpec('3'), 'videos')), ['UPGRADE_WITHOUT_BACKUP']);
});

test("upgrade without backup: a database's patch release asks nothing, unlike its next series", async () => {
  const createDatabase = (tag: string): ServiceSpec =>
    withNfsVolumes(createAppSpec('', { image: `postgres:${tag}`, mounts: [] }), 'data');
  const world = await UpgradeWorld.open([createDatabase('16.3')]);
  for (const tag of ['16.4', '16.5']) {
    await world.update(createDatabase(tag));
    await world.pass();
    assert.deepEqual(world.listRunning(), [`postgres:${tag}`]);
  }
  const refusal = { code: 'UPGRADE_WITHOUT_BACKUP', message: /the label swarm\.converts-data=false/ };
  await assert.rejects(world.update(createDatabase('17.0')), refusal);
  await world.update(createDatabase('16.5'));
});

test('upgrade without backup: a new volume needs consent only at the upgrade after the one that adds it', async () => {
  const createSpec = (version: string, source: string) => {
    const spec = createAppSpec(version, { stack_backup: null, backup_opt_out: { stack: true } });
    const { container_spec: container } = spec.task_template;
    const container_spec = { ...container, mounts: container.mounts.map((mount) => ({ ...mount, source })) };
    return makeServiceSpec({ ...spec, task_template: { ...spec.task_template, container_spec } });
  };
  const world = await UpgradeWorld.open([createSpec('1', APP)]);
  assert.deepEqual(listCodes(world, createSpec('2', APP)), ['UPGRADE_WITHOUT_BACKUP']);
  await world.deploy([createSpec('2', 'shop_next')], accept('EMPTY_DATA'));
  assert.deepEqual(world.listRunning(), ['app:2']);
  assert.deepEqual(listCodes(world, createSpec('3', 'shop_next')), ['UPGRADE_WITHOUT_BACKUP']);
  assert.deepEqual(listCodes(world, createSpec('1', APP)), [], 'the way back converts nothing');
  assert.deepEqual(listCodes(world, createSpec('3', APP)), ['UPGRADE_WITHOUT_BACKUP']);
});

test('upgrade without backup: nothing is said of a volume that the file excludes, or with --no-backup', async () => {
  const settings = { stack_backup: { target: 'vault', excluded: [APP] } };
  const world = await UpgradeWorld.open([createAppSpec('1', settings)]);
  assert.deepEqual(
    [listCodes(world, createAppSpec('2', settings)), world.preview([createAppSpec('2', settings)])],
    [[], null],
  );
  assert.equal((await UpgradeWorld.open()).preview([createAppSpec('2')], { skip_backup: true }), null);
});

test('earlier image: after a failed rollback, the image that the data has is none', async () => {
  const pin = (version: string): ServiceSpec => createAppSpec(`latest@sha256:${version.repeat(64)}`);
  for (const [old, next] of [
    [createAppSpec('1'), createAppSpec('2')],
    [pin('1'), pin('2')],
  ] as const) {
    const world = await UpgradeWorld.open([old]);
    await world.deploy([next]);
    world.cluster.ends = ({ spec }) => (spec.container_spec.image.endsWith('1') ? 'failed' : undefined);
    await world.rollBack(1, accept('EARLIER_IMAGE'));
    assert.deepEqual([world.revision.state, listCodes(world, next)], ['failed', []]);
  }
});

const pinImage = (digit: string, settings: SpecOverrides = {}, name = APP): ServiceSpec =>
  createAppSpec(`2@sha256:${digit.repeat(64)}`, settings, name);

test('earlier image: the order of images outlasts the revisions, also for a database outside the swarm', async () => {
  for (const settings of [{}, { mounts: [], labels: { [CONVERTS_DATA_LABEL]: 'true' } }]) {
    const world = await UpgradeWorld.open([pinImage('a', settings)]);
    for (const digit of ['b', 'c']) await world.deploy([pinImage(digit, settings)], { skip_backup: true });
    for (let label = 0; label <= limits.revisions_kept; label++) {
      await world.submit([pinImage('c', { ...settings, labels: { ...settings.labels, label: String(label) } })]);
      await world.pass(20);
    }
    assert.deepEqual(listCodes(world, pinImage('a', settings)), ['EARLIER_IMAGE']);
  }
});

test('earlier image: the order of images follows a rename, and outlasts a restore', async () => {
  const world = await UpgradeWorld.open([pinImage('a')]);
  for (const digit of ['b', 'c']) await world.deploy([pinImage(digit)]);
  await world.sets.beginRestore({ set: world.service.app_upgrade!.backup_set });
  await world.pass();
  assert.deepEqual(listCodes(world, pinImage('c')), []);
  await world.deploy([pinImage('d')]);
  await world.deploy([pinImage('d', {}, 'shop_site')], { remove_services: [APP] });
  const codes = ['a', 'b', 'c'].map((digit) => listCodes(world, pinImage(digit, {}, 'shop_site')).join());
  assert.deepEqual(codes, ['EARLIER_IMAGE', 'EARLIER_IMAGE', 'EARLIER_IMAGE']);
});

test('earlier image: one that could not be pulled is none when it comes again after one in between', async () => {
  const world = await UpgradeWorld.open([pinImage('a')]);
  world.rejectImage(pinImage('c').task_template.container_spec.image);
  for (const digit of ['c', 'b']) await world.deploy([pinImage(digit)]);
  assert.deepEqual([listCodes(world, pinImage('a')), listCodes(world, pinImage('c'))], [['EARLIER_IMAGE'], []]);
});
