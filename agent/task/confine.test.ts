import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../lib/clock.js';
import { SeededRandom } from '../../lib/random.js';
import { COPY_LABEL, STACK_LABEL } from '../../model/labels.js';
import type { ConfinementInput } from '../../proto/gen/swarm/v1/Confinement.js';
import { makeTask } from '../../proto/objects.js';
import { assignedTask, testPreparer } from '../testing/agent.js';
import { FakeEngine } from '../testing/fake-engine.js';
import { VolumeDriverReconciler } from '../volumes/driver-options.js';
import { selectRuntime } from './confine.js';

/** Prepares and starts a task of the stack "shop", on an engine whose volume has the label of `creator`. */
function setUp(creator: string | undefined, confinement: ConfinementInput | null, source = 'shop_db_data') {
  const Labels = creator === undefined ? null : { [STACK_LABEL]: creator };
  const unexpected = () => assert.fail('the volume must stay as it is');
  const volumes: ConstructorParameters<typeof VolumeDriverReconciler>[0] = {
    findVolume: (Name) => Promise.resolve({ Name, Labels, Driver: 'local', Options: null, Mountpoint: '' }),
    ...{ listLocalVolumes: unexpected, create: unexpected, remove: unexpected, removeUnused: unexpected },
    ...{ listContainers: unexpected, removePlaceholder: unexpected },
  };
  const drivers = new VolumeDriverReconciler(volumes, new SeededRandom(1));
  const { preparer } = testPreparer(new FakeEngine({ clock: new SimClock() }), { driverOptions: () => drivers });
  const task = assignedTask('t1', {
    service_labels: { [STACK_LABEL]: 'shop' },
    spec: { networks: [{ target: 'none' }], container_spec: { mounts: [{ type: 'volume', source, target: '/d' }] } },
    confinement: confinement && { holder: 'ci', stacks: ['shop', 'pr-*'], ...confinement },
  });
  return [() => preparer.buildConfig(task), () => preparer.beforeStart(task, unexpected)];
}

test("a confined task is rejected if its volume has another stack's label", async () => {
  const message =
    /mounts the volume shop_db_data, which the stack shop_db has created.*stack share shop volume:shop_db_data/;
  for (const step of setUp('shop_db', {})) await assert.rejects(step(), { code: 'UNCONFINED', message });
  for (const step of setUp('shop_db', {}, 'shop_db_{{.Node.ID}}')) await assert.rejects(step(), /shop_db_n1, which/);
});

test('a task starts on a volume that its holder may use', async () => {
  const cases = {
    'of its stack': setUp('shop', {}),
    "of another of the holder's stacks": setUp('pr-3', {}),
    'of a restored copy, which the holder does not have': setUp('shop', { stacks: ['original'] }),
    'made by hand': setUp(undefined, {}),
    shared: setUp('shop_db', { volumes: ['shop_db_data'] }),
    inherited: setUp('shop_db', { inherited_volumes: ['shop_db_data'] }),
    'not confined': setUp('shop_db', null),
  };
  for (const [name, steps] of Object.entries(cases)) for (const step of steps) await assert.doesNotReject(step(), name);
});

test("a stack's copy does not get a default runtime that hands out GPUs, but keeps its sandbox", () => {
  const select = (service_labels: Record<string, string>, runtime = ''): string =>
    selectRuntime(makeTask({ service_labels, spec: { container_spec: { runtime } } }), { defaultRuntime: 'nvidia' });
  const copy = { [COPY_LABEL]: 'shop' };
  assert.deepEqual([select({}), select(copy), select(copy, 'runsc')], ['', 'runc', 'runsc']);
});
