/** The data that an image has opened, where the service's present mounts do not name it. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { CONVERTS_DATA_LABEL } from '../../../model/labels.js';
import type { Mount, ServiceSpec } from '../../../proto/types.js';
import { prepareVirtualTime } from '../backup-sets/testing/set-world.js';
import { APP, createAppSpec, UpgradeWorld } from './testing/upgrade-world.js';

await prepareVirtualTime();

const CONSENT = { accepted: { values: ['EMPTY_DATA', 'OLDER_DATA'] }, skip_backup: true };
const EARLIER_IMAGE_CONSENT = { ...CONSENT, accepted: { values: [...CONSENT.accepted.values, 'EARLIER_IMAGE'] } };
const OTHER = { mounts: ['shop_other'] };

const listCodes = (world: UpgradeWorld, ...specs: ServiceSpec[]): string[] =>
  world.listQuestions(specs).map(({ code }) => code);

function withMounts(spec: ServiceSpec, edit: (mount: Mount) => Mount): ServiceSpec {
  const { task_template: task } = spec;
  const container_spec = { ...task.container_spec, mounts: task.container_spec.mounts.map(edit) };
  return { ...spec, task_template: { ...task, container_spec } };
}

test('storage that a service has left is guarded against earlier images than its own last one', async () => {
  const world = await UpgradeWorld.open([createAppSpec('2')]);
  await world.deploy([createAppSpec('2', OTHER)], CONSENT);
  await world.deploy([createAppSpec('3', OTHER)], CONSENT);
  const found = ['1', '2', '3'].map((version) => listCodes(world, createAppSpec(version)));
  assert.deepEqual(found, [['EARLIER_IMAGE'], [], []]);
});

test('an earlier image that has failed on converted storage does not count as its last one', async () => {
  const world = await UpgradeWorld.open();
  await world.deploy([createAppSpec('2')]);
  await world.rollBack(1, { accepted: { values: ['EARLIER_IMAGE'] } });
  await world.deploy([createAppSpec('2', OTHER)], CONSENT);
  assert.deepEqual(listCodes(world, createAppSpec('1')), ['EARLIER_IMAGE']);
});

test('a restore does not take back the image of storage that its set lacks', async () => {
  const world = await UpgradeWorld.open();
  await world.deploy([createAppSpec('2')]);
  const set = world.service.app_upgrade!.backup_set;
  await world.deploy([createAppSpec('2', OTHER)], CONSENT);
  await world.sets.beginRestore({ set });
  await world.pass();
  assert.deepEqual([world.listRunning(), listCodes(world, createAppSpec('1'))], [['app:1'], []]);
  assert.deepEqual(listCodes(world, createAppSpec('1', OTHER)), ['EARLIER_IMAGE']);

  await world.deploy([createAppSpec('1', OTHER)], EARLIER_IMAGE_CONSENT);
  assert.deepEqual([listCodes(world, createAppSpec('1', OTHER)), listCodes(world, createAppSpec('1'))], [[], []]);
});

test('an app that is declared to convert data is asked about the volume that its database has left', async () => {
  const createStack = (version: string, volume: string): ServiceSpec[] => [
    withMounts(createAppSpec('0', { mounts: [volume] }, 'shop_db'), (mount) => ({
      ...mount,
      target: '/var/lib/postgresql/data',
    })),
    createAppSpec(version, {
      mounts: [],
      depends_on: [{ service: 'shop_db' }],
      labels: { [CONVERTS_DATA_LABEL]: 'true' },
    }),
  ];
  const world = await UpgradeWorld.open(createStack('2', 'shop_first'));
  await world.deploy(createStack('2', 'shop_second'), CONSENT);
  await world.deploy(createStack('1', 'shop_second'), EARLIER_IMAGE_CONSENT);
  assert.deepEqual(listCodes(world, ...createStack('1', 'shop_second')), []);
  assert.deepEqual(listCodes(world, ...createStack('1', 'shop_first')), ['EARLIER_IMAGE']);
});

for (const [origin, mounts] of [
  ['the file', [{ type: 'volume', target: '/data' }]],
  ['the image', []],
] as const)
  test(`an anonymous volume of ${origin} counts as data, also after the removal of its stack`, async () => {
    const createSpec = (version: string): ServiceSpec =>
      createAppSpec(version, { task_template: { container_spec: { image: `app:${version}`, mounts: [...mounts] } } });
    const world = await UpgradeWorld.open([createSpec('2')]);
    const task = world.cluster.task(APP);
    const status = { ...task.status, written_anonymous_volumes: [{ name: 'a'.repeat(64), target: '/data' }] };
    await world.cluster.change({ action: 'update', kind: 'task', object: { ...task, status } });
    await world.pass(10);
    assert.equal(world.preview([createSpec('3')])?.backup?.target, 'vault');
    assert.deepEqual(listCodes(world, createSpec('1')), ['EARLIER_IMAGE']);
    await world.removeStack();
    const found = ['1', '2', '3'].map((version) => listCodes(world, createSpec(version)));
    assert.deepEqual(found, [['EARLIER_IMAGE'], [], ['UPGRADE_WITHOUT_BACKUP']]);
  });
