import assert from 'node:assert/strict';
import test from 'node:test';
import { silentLog } from '../../../lib/log.js';
import { SeededRandom } from '../../../lib/random.js';
import { CONFINED_STACKS, convertService } from '../../../model/migrations/services.js';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import { makeNode, makeTask, makeVolume } from '../../../proto/objects.js';
import type { ServiceSpec } from '../../../proto/types.js';
import { VolumeTracker } from '../../data/volumes/tracker.js';
import { callAs, labelsOf, serviceOf, twoStacks } from '../../testing/roles.js';

const CI = callAs('deploy');
const SHARING = callAs('deploy', ['volume:shop_db_data']);
const FOREIGN = {
  code: 'UNCONFINED',
  message: /the volume shop_db_data\S*, which the stack shop_db has created.*stack share shop volume:shop_db_data/,
};

/** The service "app" with a volume that the stack's file defines. */
const makeApp = (stack: string, source = 'shop_db_data', more: ServiceSpecInput = {}): ServiceSpec =>
  serviceOf(stack, 'app', {
    ...more,
    task_template: {
      container_spec: {
        mounts: [{ type: 'volume', source, target: '/data', volume_options: { labels: labelsOf(stack) } }],
      },
    },
  });

async function setUp() {
  const world = await twoStacks();
  const { store, ask } = world;
  const find = (name = 'shop_app') => store.view.services.byName(name) ?? assert.fail(name);
  const update = (call: typeof CI, spec: ServiceSpec) =>
    ask(call, 'updateService', { ref: spec.name, version: find(spec.name).version.index, spec });
  /** As after a node's answer. */
  const record = (name: string, creator: string) =>
    store.update(() => [{ action: 'create', kind: 'volume', object: makeVolume({ id: name, name, creator }) }]);
  return { ...world, find, update, record };
}

test('role deploy: the volume of a purged stack is refused on every way, until it is shared', async (t) => {
  const { clock, store, ask, asAdmin, find, update } = await setUp();
  const tracker = new VolumeTracker({
    store,
    clock,
    random: new SeededRandom(1),
    log: silentLog,
    onFatal: assert.ifError,
  });
  tracker.start();
  t.after(() => tracker.stop());
  await asAdmin('createService', { spec: makeApp('shop_db') });
  const { id, spec: served } = find('shop_db_app');
  const task = makeTask({
    ...{ id: 't1', service_id: id, service_name: served.name, spec: served.task_template, slot: 1, node_id: 'n1' },
    ...{ desired_state: 'running', status: { state: 'running' } },
  });
  await store.update(() => [
    { action: 'create', kind: 'node', object: makeNode({ id: 'n1', status: { state: 'ready' } }) },
    { action: 'create', kind: 'task', object: task },
  ]);
  await clock.advance(1000);
  await asAdmin('removeService', { ref: 'shop_db_app' });
  await asAdmin('purgeStack', { stack: 'shop_db' });
  await clock.advance(1000);

  const spec = makeApp('shop');
  const requests = {
    preview: { specs: [spec] },
    createService: { spec },
    deployStack: { stack: 'shop', id: 'r', services: [{ spec }] },
    previewFileset: { fileset: { stack: 'shop' }, volume: 'shop_db_data' },
    findProjectVolumes: { stack: 'shop', names: ['shop_db_data'] },
  };
  for (const [method, request] of Object.entries(requests))
    await assert.rejects(ask(CI, method, request), FOREIGN, method);
  await assert.rejects(update(CI, { ...spec, name: 'shop_web' }), FOREIGN);
  const byTemplate = { ...makeApp('shop', '{{.Service.Name}}_data'), name: 'shop_db' };
  await assert.rejects(ask(CI, 'createService', { spec: byTemplate }), FOREIGN);

  await ask(SHARING, 'createService', { spec });
  await assert.rejects(update(CI, { ...spec, sticky: true }), FOREIGN, 'the share ends with its certificate');
  const withPolicy = makeApp('shop', 'shop_db_data', { volumes: [{ source: 'shop_db_data', on_loss: 'empty' }] });
  await assert.rejects(update(SHARING, withPolicy), /sets a policy for the volume shop_db_data of others/);
});

test("role deploy: the volume of each replica is checked, and its own stay the stack's under any name", async () => {
  const { ask, asAdmin, record } = await setUp();
  await record('shop_db_data2', 'shop_db');
  const spec = makeApp('shop', 'shop_db_data{{.Task.Slot}}', { mode: { replicated: { replicas: 2 } } });
  await assert.rejects(ask(CI, 'createService', { spec }), FOREIGN);

  await record('shop_test_data', 'shop');
  await asAdmin('createService', { spec: serviceOf('shop_test', 'web') });
  await ask(CI, 'createService', { spec: makeApp('shop', 'shop_test_data') });
});

test('role deploy: data that a restore has set aside belongs to the same stack', async () => {
  const { store, ask } = await setUp();
  const copies = [{ node_id: 'n1', name: 'shop_db_data.old-1' }];
  const object = makeVolume({ id: 'v', name: 'shop_db_data', creator: 'shop_db', copies });
  await store.update(() => [{ action: 'create', kind: 'volume', object }]);
  await assert.rejects(ask(CI, 'createService', { spec: makeApp('shop', 'shop_db_data.old-1') }), FOREIGN);
});

test('role deploy: a service whose node has rejected a volume can be mended, and a second deploy gains nothing', async () => {
  const { ask, find, update, record } = await setUp();
  await ask(CI, 'createService', { spec: makeApp('shop') });
  await update(CI, makeApp('shop', 'shop_db_data', { sticky: true }));
  assert.deepEqual([find().confinement?.stacks, find().confinement?.inherited_volumes], [['shop'], []]);
  await record('shop_db_data', 'shop_db');
  await assert.rejects(update(CI, makeApp('shop')), FOREIGN);
  await update(CI, makeApp('shop', 'shop_files'));
});

for (const origin of ['an administrator', 'an unchecked deploy'])
  test(`role deploy: a service keeps the volumes that ${origin} has given it`, async () => {
    const { store, ask, asAdmin, find, update, record } = await setUp();
    await asAdmin('createService', { spec: makeApp('shop') });
    if (origin === 'an unchecked deploy') {
      const unchecked = {
        ...find(),
        confinement: { holder: 'ci', volumes: [], stacks: [], inherited_volumes: [], routes: [], shares: [] },
      };
      const object = convertService(CONFINED_STACKS, unchecked);
      await store.update(() => [{ action: 'update', kind: 'service', object }]);
    }
    await record('shop_db_data', 'shop_db');
    for (const sticky of [true, false]) await update(CI, makeApp('shop', 'shop_db_data', { sticky }));
    assert.deepEqual(find().confinement?.inherited_volumes, ['shop_db_data']);
    await assert.rejects(ask(CI, 'createService', { spec: { ...makeApp('shop'), name: 'shop_other' } }), FOREIGN);
  });

test('role deploy: a service whose name a purged stack has had does not get its anonymous volume', async () => {
  const { store, ask } = await setUp();
  const keep = (name: string, service: string, stack: string) => {
    const object = makeVolume({ id: name, name, anonymous: { service, stack, slot: 1, target: '/data' } });
    return store.update(() => [{ action: 'create', kind: 'volume', object }]);
  };
  await keep('aaaa', 'shop_eu_db', 'shop_eu');
  await keep('bbbb', 'shop_db', 'shop');
  const spec = serviceOf('shop', 'eu_db');
  const requests = { createService: { spec }, deployStack: { stack: 'shop', id: 'r', services: [{ spec }] } };
  for (const [method, request] of Object.entries(requests))
    await assert.rejects(ask(CI, method, request), { code: 'UNCONFINED', message: /aaaa.*the stack shop_eu/ }, method);
  await ask(CI, 'createService', { spec: serviceOf('shop', 'db') });
  await ask(callAs('deploy', ['volume:aaaa']), 'createService', { spec });
});
