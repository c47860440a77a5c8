/** Only a store that the new image has opened itself holds a rollback. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { CONVERTS_DATA_LABEL } from '../../../model/labels.js';
import { makeNode } from '../../../proto/objects.js';
import type { ServiceSpec } from '../../../proto/types.js';
import { JOB, START_FIRST } from '../../testing/volume-cluster.js';
import { prepareVirtualTime } from '../backup-sets/testing/set-world.js';
import { APP, createAppSpec, UpgradeWorld, type AppOverrides } from './testing/upgrade-world.js';

await prepareVirtualTime();

const ATOMIC = { rollback_on_failure: true };
const ROLLS_BACK = { update_config: { parallelism: 1, failure_action: 'rollback' } } as const;
const DATABASE = createAppSpec('', { image: 'mariadb:11', mounts: ['shop_db'] }, 'shop_db');
const NEEDS_DATABASE = { service: DATABASE.name, condition: 'started', required: true } as const;

const createClient = (version: string, settings: AppOverrides = {}, name = APP): ServiceSpec =>
  createAppSpec(version, { mounts: settings.target ? [APP] : [], depends_on: [NEEDS_DATABASE], ...settings }, name);

async function open(specs: ServiceSpec[]): Promise<UpgradeWorld> {
  const world = await UpgradeWorld.open([DATABASE, ...specs]);
  world.sets.nodes.data.set(`${world.cluster.volume(DATABASE.name).node_id}:${DATABASE.name}`, 'rows');
  world.cluster.ends = ({ spec, service_name }) => {
    world.starts.push(spec.container_spec.image);
    if (service_name === 'shop_migrate') return 'complete';
    return spec.container_spec.image.endsWith('-broken') ? 'failed' : undefined;
  };
  return world;
}

type Release = (world: UpgradeWorld, create: (version: string, more?: AppOverrides) => ServiceSpec) => Promise<void>;

/** Each releases a broken image, and then goes back. */
const WAYS_BACK: Record<string, Release> = {
  failure_action: (world, create) => world.update(create('2-broken', ROLLS_BACK)),
  '--rollback-on-failure': (world, create) => world.deploy([DATABASE, create('2-broken')], ATOMIC),
  'service rollback': async (world, create) => {
    await world.update(create('2-broken'));
    await world.pass();
    await world.update(world.service.spec, { rollback: true });
  },
  'stack rollback': async (world, create) => {
    await world.deploy([DATABASE, create('2-broken')]);
    await world.rollBack(1);
  },
  'the old tag': async (world, create) => {
    await world.deploy([DATABASE, create('2-broken')]);
    world.sets.nodes.fail('backup-store');
    await world.deploy([DATABASE, create('1')]);
  },
};

const WITHOUT_STORE: Record<string, [AppOverrides, replicas: number]> = {
  'a database that it only calls': [{}, 1],
  logs: [{ target: '/var/log/app' }, 1],
  uploads: [{ target: '/app/uploads' }, 1],
  'three replicas that share assets': [
    {
      target: '/app/public/assets',
      mode: { replicated: { replicas: 3 } },
      volumes: [{ source: APP, shared_by_tasks: true }],
    },
    3,
  ],
};
for (const [name, [settings, replicas]] of Object.entries(WITHOUT_STORE))
  test(`stores: each way back is open to a service with ${name}`, async () => {
    for (const [way, release] of Object.entries(WAYS_BACK)) {
      const world = await open([createClient('1', settings)]);
      await release(world, (version, more) => createClient(version, { ...settings, ...more }));
      await world.pass();
      assert.ok(world.starts.includes('app:2-broken'), way);
      assert.deepEqual(world.listRunning(), Array(replicas).fill('app:1'), way);
    }
  });

async function assertHeld(world: UpgradeWorld, settings: AppOverrides): Promise<void> {
  await world.update(createClient('2-broken', { ...settings, ...ROLLS_BACK }));
  await world.pass();
  assert.equal(world.service.update_status?.state, 'paused');
  await assert.rejects(world.update(world.service.spec, { rollback: true }), { code: 'EARLIER_IMAGE' });
  await assert.rejects(world.submit([DATABASE, createClient('1', settings)]), { code: 'EARLIER_IMAGE' });
}

const WITH_STORE: Record<string, AppOverrides> = {
  'a path like /data': { target: '/app/data' },
  'x-converts-data: true': { ...START_FIRST, labels: { [CONVERTS_DATA_LABEL]: 'true' } },
};
for (const [name, settings] of Object.entries(WITH_STORE))
  test(`stores: ${name} holds a rollback`, async () => assertHeld(await open([createClient('1', settings)]), settings));

for (const [name, finding] of Object.entries({
  "a server's files": { database: 'PostgreSQL' },
  'a SQLite file': { has_database_file: true },
}))
  test(`stores: a volume with ${name} holds a rollback at any path`, async () => {
    const settings = { target: '/home/app/.app' };
    const world = await open([createClient('1', settings)]);
    const node = world.cluster.view.nodes.get(world.cluster.task(APP).node_id)!;
    const write_records = [{ service: APP, volume: APP, path: '/', target: settings.target, ...finding }];
    const object = makeNode({ ...node, description: { ...node.description, write_records } });
    await world.cluster.change({ action: 'update', kind: 'node', object });
    await assertHeld(world, settings);
  });

test('stores: an anonymous volume holds a rollback by what its node has found there', async () => {
  for (const [content, codes] of [
    ['store', ['EARLIER_IMAGE']],
    ['files', []],
  ] as const) {
    const world = await open([createClient('2')]);
    const task = world.cluster.task(APP);
    const written_anonymous_volumes = [{ name: 'a'.repeat(64), target: '/home/app/.app', content }];
    const object = { ...task, status: { ...task.status, written_anonymous_volumes } };
    await world.cluster.change({ action: 'update', kind: 'task', object });
    await world.pass(10);
    const questions = world.listQuestions([createClient('1')]);
    assert.deepEqual(
      questions.map(({ code }) => code),
      codes,
      content,
    );
  }
});

test('stores: without one, status advises the rollback, and no restore', async () => {
  const world = await open([createClient('1')]);
  await world.deploy([DATABASE, createClient('2-broken')]);
  const advice = world.listTroubles().map((trouble) => trouble.advice);
  assert.match(advice.join('\n'), /"swarm stack rollback/);
  assert.doesNotMatch(advice.join('\n'), /restore|converted/);
});

test('stores: without one, the database is still backed up before a new image', async () => {
  const world = await open([createClient('1')]);
  await world.update(createClient('2'));
  await world.pass();
  assert.deepEqual([world.sets.record().upgrade_sets.length, world.listRunning()], [1, ['app:2']]);
});

test('stores: without one, a failed set of x-backup stops a deploy, but no update of the service', async () => {
  const world = await open([createClient('1')]);
  world.sets.nodes.fail('backup-store');
  await world.deploy([DATABASE, createClient('2')]);
  assert.deepEqual([world.revision.state, world.listRunning()], ['failed', ['app:1']]);
  await world.update(createClient('2'));
  await world.pass();
  assert.deepEqual(world.listRunning(), ['app:2']);
});

test('stores: without one, a release meets no question where no backup is possible', async () => {
  const settings = { target: '/app/uploads', stack_backup: null, backup_opt_out: { stack: true }, depends_on: [] };
  const world = await UpgradeWorld.open([createClient('1', settings)]);
  assert.deepEqual(world.listQuestions([createClient('2', settings)]), []);
});

test('stores: the rollback of a stack passes over a failed release', async () => {
  const world = await open([createClient('1')]);
  await world.deploy([DATABASE, createClient('2-broken')]);
  await world.deploy([DATABASE, createClient('3-broken')], ATOMIC);
  assert.deepEqual(world.listRunning(), ['app:1']);
});

test("stores: the app's worker and migration do not prevent a rollback after the old tasks have gone", async () => {
  const awaitsMigration = [
    NEEDS_DATABASE,
    { service: 'shop_migrate', condition: 'completed', required: true } as const,
  ];
  const createStack = (version: string, web = 'web:1'): ServiceSpec[] => [
    DATABASE,
    createClient(version, JOB, 'shop_migrate'),
    createClient(version, { ...START_FIRST, depends_on: awaitsMigration }),
    createClient(version, {}, 'shop_worker'),
    createAppSpec('', { image: web, mounts: [], depends_on: [{ service: APP, condition: 'healthy' }] }, 'shop_web'),
  ];
  const world = await open([]);
  await world.deploy(createStack('1'));
  await world.deploy(createStack('2', 'web:2-broken'), ATOMIC);
  await world.pass();
  assert.deepEqual([world.revision.restores, world.revision.state], [2, 'succeeded']);
  assert.deepEqual([world.listRunning(), world.listRunning('shop_worker')], [['app:1'], ['app:1']]);
});
