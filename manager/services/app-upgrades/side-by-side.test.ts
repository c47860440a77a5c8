/** Services that have their data only in a database, and whose old version may run beside the new one. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { CONVERTS_DATA_LABEL } from '../../../model/labels.js';
import type { ServiceSpec } from '../../../proto/types.js';
import { JOB, START_FIRST, type SpecOverrides } from '../../testing/volume-cluster.js';
import { prepareVirtualTime } from '../backup-sets/testing/set-world.js';
import { APP, createAppSpec, UpgradeWorld } from './testing/upgrade-world.js';

await prepareVirtualTime();

const ATOMIC = { rollback_on_failure: true };
const DATABASE = createAppSpec('', { image: 'mariadb:11' }, 'shop_db');
const NEEDS_DATABASE = { service: DATABASE.name, condition: 'started', required: true } as const;

const createClient = (version: string, settings: SpecOverrides, name = APP): ServiceSpec =>
  createAppSpec(version, { mounts: [], depends_on: [NEEDS_DATABASE], ...settings }, name);

async function open(specs: ServiceSpec[]): Promise<UpgradeWorld> {
  const world = await UpgradeWorld.open([DATABASE, ...specs]);
  world.cluster.ends = ({ spec, service_name }) => {
    if (service_name === 'shop_migrate') return 'complete';
    return spec.container_spec.image.endsWith('-broken') ? 'failed' : undefined;
  };
  return world;
}
const getImage = ({ service }: UpgradeWorld): string => service.spec.task_template.container_spec.image;

const CASES: Record<string, [settings: SpecOverrides, image: string]> = {
  'is rolled back if it updates start-first': [START_FIRST, 'app:1'],
  'is rolled back if another replica has served': [{ mode: { replicated: { replicas: 2 } } }, 'app:1'],
  'is not rolled back if its old task has stopped first': [{}, 'app:2-broken'],
  'is not rolled back if it is declared to convert data': [
    { ...START_FIRST, labels: { [CONVERTS_DATA_LABEL]: 'true' } },
    'app:2-broken',
  ],
};
for (const [name, [settings, image]] of Object.entries(CASES))
  test(`side by side: a stateless service ${name}`, async () => {
    const world = await open([createClient('1', settings)]);
    await world.deploy([DATABASE, createClient('2-broken', settings)], ATOMIC);
    assert.equal(getImage(world), image);

    const update_config = { parallelism: 1, ...settings.update_config, failure_action: 'rollback' } as const;
    const other = await open([createClient('1', { ...settings, update_config })]);
    await other.update(createClient('2-broken', { ...settings, update_config }));
    await other.pass();
    assert.equal(getImage(other), image);
  });

test('side by side: the rollback passes over a failed release, beside which the old version has served too', async () => {
  const world = await open([createClient('1', START_FIRST)]);
  await world.deploy([DATABASE, createClient('2-broken', START_FIRST)]);
  await world.deploy([DATABASE, createClient('3-broken', START_FIRST)], ATOMIC);
  assert.deepEqual([getImage(world), world.listRunning()], ['app:1', ['app:1']]);
});

test("side by side: the app's worker and migration do not prevent a rollback after the old tasks have gone", async () => {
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
