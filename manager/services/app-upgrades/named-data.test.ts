/** What a file names is data at any path, and a set comes before each migration. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { describeUpgradeBackup } from '../../../model/app-upgrade/text.js';
import { CACHE_LABEL, PRE_DEPLOY_LABEL } from '../../../model/labels.js';
import type { WriteRecordInput } from '../../../proto/gen/swarm/v1/WriteRecord.js';
import { makeMount } from '../../../proto/blank.js';
import { makeNode } from '../../../proto/objects.js';
import type { ServiceSpec } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { HostPathSurveyor } from '../../data/host-paths/surveyor.js';
import { JOB } from '../../testing/volume-cluster.js';
import { prepareVirtualTime } from '../backup-sets/testing/set-world.js';
import { APP, createAppSpec, UpgradeWorld, type AppOverrides } from './testing/upgrade-world.js';

await prepareVirtualTime();

/** Has the node of the app report that its task has changed files in its mount. */
async function reportWrite(world: UpgradeWorld, more: WriteRecordInput = {}): Promise<void> {
  const { node_id, data_epoch: epoch, spec } = world.cluster.task(APP);
  const { type, source, target } = spec.container_spec.mounts[0]!;
  const directory = type === 'bind' ? { path: source } : { volume: source, path: '/' };
  const epochs = { start_epoch: epoch, change_epoch: epoch, epoch };
  const write_records = [{ service: APP, stack: 'shop', target, in_use: true, ...directory, ...epochs, ...more }];
  const node = world.cluster.view.nodes.get(node_id)!;
  const object = makeNode({ ...node, description: { ...node.description, write_records } });
  await world.cluster.change({ action: 'update', kind: 'node', object });
  await world.pass(10);
}

const countSets = (world: UpgradeWorld): number =>
  world.cluster.view.stackBackups.get('shop')?.upgrade_sets.length ?? 0;

const LOGS = '/tmp/kraft-combined-logs';
for (const [name, settings, isWritten, sets] of [
  ['a written volume gets a set at any path', {}, true, 1],
  ['a volume for logs gets no set before a task has written there', {}, false, 0],
  ["the owner's key makes a volume a cache", { labels: { [CACHE_LABEL]: LOGS } }, true, 0],
  ['the separate copies of replicas get no set', { mode: { replicated: { replicas: 3 } } }, true, 0],
] satisfies [string, AppOverrides, boolean, number][])
  test(`named data: ${name}, and holds no rollback`, async () => {
    const create = (version: string): ServiceSpec => createAppSpec(version, { target: LOGS, ...settings });
    const world = await UpgradeWorld.open([create('1')]);
    if (isWritten) await reportWrite(world);
    await world.deploy([create('2')]);
    assert.deepEqual([countSets(world), world.listRunning()[0]], [sets, 'app:2']);
    assert.equal(world.cluster.task(APP).first_start_time, 0);
    assert.deepEqual(world.listQuestions([create('1')]), []);
  });

function createSite(version: string, ...volumes: string[]): ServiceSpec {
  const spec = createAppSpec(version, { mounts: volumes });
  const { container_spec: container } = spec.task_template;
  const folder = makeMount({
    type: 'bind',
    source: '/srv/site',
    target: '/var/www/html',
    bind_options: { create_mountpoint: true },
  });
  const container_spec = { ...container, mounts: [folder, ...container.mounts] };
  return { ...spec, task_template: { ...spec.task_template, container_spec } };
}

async function openWithFolder(spec: ServiceSpec): Promise<UpgradeWorld> {
  const world = await UpgradeWorld.open([]);
  const callNode = (_node: string, _call: string, { paths }: { paths: string[] }): Promise<object> =>
    Promise.resolve({ found: paths.map(() => ({ content: 'missing', shared: false })) });
  new HostPathSurveyor({ ...world.cluster.options, callNode: callNode as CallNode }).start();
  await world.deploy([spec]);
  return world;
}

test('named data: a host folder with SQLite is a store at any path', async () => {
  const world = await openWithFolder(createSite('2'));
  await reportWrite(world, { has_database_file: true });
  const listCodes = (version: string): string[] => world.listQuestions([createSite(version)]).map(({ code }) => code);
  assert.deepEqual([listCodes('1'), listCodes('3')], [['EARLIER_IMAGE'], ['UPGRADE_WITHOUT_BACKUP']]);
});

test('named data: written media outside the project raise no question beside a store', async () => {
  const world = await openWithFolder(createSite('1', APP));
  await reportWrite(world);
  assert.deepEqual(world.listQuestions([createSite('2', APP)]), []);
});

const DATABASE = createAppSpec('', { image: 'mariadb:11', mounts: ['shop_db'] }, 'shop_db');
const MIGRATION = `${APP}-pre-deploy`;

/** As `--build` and `x-pre-deploy` give them. The address of the database is in a secret, so nothing names it. */
function createRelease(tag: string, hasMigration = true): ServiceSpec[] {
  const common = { image: `swarm.internal/shop/app:${tag.repeat(16)}`, mounts: [] };
  if (!hasMigration) return [createAppSpec('', common)];
  return [
    createAppSpec('', { ...common, ...JOB, labels: { [PRE_DEPLOY_LABEL]: APP } }, MIGRATION),
    createAppSpec('', { ...common, depends_on: [{ service: MIGRATION, condition: 'completed', required: true }] }),
  ];
}

/** Also returns the number of stored sets at each start of the migration. */
async function openWithMigrations(specs: ServiceSpec[]): Promise<[UpgradeWorld, number[]]> {
  const world = await UpgradeWorld.open([]);
  const setsAtStart: number[] = [];
  world.cluster.ends = ({ service_name }) => {
    if (service_name !== MIGRATION) return undefined;
    setsAtStart.push(countSets(world));
    return 'complete';
  };
  await world.deploy(specs);
  if (specs.includes(DATABASE))
    world.sets.nodes.data.set(`${world.cluster.volume(DATABASE.name).node_id}:${DATABASE.name}`, 'rows');
  return [world, setsAtStart];
}

test('migrations: a set comes before each one of a built image, also the first', async () => {
  const [world, setsAtStart] = await openWithMigrations([DATABASE, ...createRelease('a', false)]);
  await world.deploy(createRelease('b', false));
  assert.equal(countSets(world), 0);
  assert.match(describeUpgradeBackup(world.preview(createRelease('c'))).join(), /^A migration runs, so a backup set/);
  await world.deploy(createRelease('c'));
  await world.deploy(createRelease('d'));
  assert.deepEqual([setsAtStart, world.revision.state], [[1, 2], 'succeeded']);
  await world.rollBack(world.revision.number - 1);
  assert.deepEqual([countSets(world), world.revision.state], [2, 'succeeded']);
});

test('migrations: one without data waits for nothing, nor does one that brings its database', async () => {
  const [world, setsAtStart] = await openWithMigrations(createRelease('a'));
  world.sets.nodes.fail('backup-store');
  await world.deploy(createRelease('b'));
  await world.deploy([DATABASE, ...createRelease('c')]);
  assert.deepEqual([setsAtStart, world.revision.upgrade_gate], [[0, 0, 0], null]);
});
