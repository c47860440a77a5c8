import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { sleep } from '../../../lib/clock.js';
import { CONVERTS_DATA_LABEL, STACK_LABEL } from '../../../model/labels.js';
import { isRevisionInProgress } from '../../../model/revision/stack-history.js';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import type { ServiceSpec } from '../../../proto/types.js';
import { DeployWorld, shop } from '../../testing/deploys.js';

const CONVERT = { convert_folders: [{ node_id: 'n1', path: '/srv/db', volume: 'data' }] };
const db = (source: string, image = 'db:1', more: ServiceSpecInput = {}): ServiceSpec => ({
  ...shop('db', image, {
    ...more,
    task_template: {
      container_spec: {
        mounts: [{ type: source === 'data' ? 'volume' : 'bind', source, target: '/db' }],
        project_mounts: source === 'data' ? [{ path: './db', volume: source, is_data: true }] : [],
      },
    },
  }),
  // A failed app upgrade is never rolled back.
  labels: { [STACK_LABEL]: 'shop', [CONVERTS_DATA_LABEL]: 'false' },
});

/** A database on a folder of its host. Each call to its node takes a second. */
async function setUp() {
  const world = await DeployWorld.start();
  await world.deploy([db('/srv/db')]);
  const inUse = (): string[] =>
    world
      .tasks(world.named('db').id)
      .filter(({ status }) => status.state === 'running')
      .flatMap(({ spec }) => spec.container_spec.mounts.map(({ source }) => source));
  world.callNode = async (_, __, request, { signal }) => {
    if ('last' in request && request.last) assert.deepEqual(inUse(), []);
    await sleep(world.clock, 1000, signal);
    return {};
  };
  const untilPaused = () => world.until(() => inUse().length === 0);
  return { world, inUse, untilPaused };
}

test('a conversion ends on the volume, at whichever moment the leader changes', async () => {
  for (let ticks = 0; ticks < 20; ticks += 2) {
    const { world, inUse } = await setUp();
    await world.begin([db('data'), shop('new', 'new:1')], CONVERT);
    for (let i = 0; i < ticks; i++) await world.tick();
    await world.changeLeader();
    await world.finish();
    assert.deepEqual(
      [inUse(), world.serving, world.store.view.volumes.get('data')?.node_id],
      [['data'], ['db:1', 'new:1'], 'n1'],
    );
  }
});

test('a deploy or a start during the pause ends the conversion, and the service runs on its folder', async () => {
  for (const interfere of [
    (world: DeployWorld) => world.begin([db('/srv/db')]),
    (world: DeployWorld) => world.setStopped(false, 'db'),
  ]) {
    const { world, inUse, untilPaused } = await setUp();
    await world.begin([db('data')], CONVERT);
    await untilPaused();
    await interfere(world);
    await world.pass(30_000);
    assert.deepEqual([inUse(), world.store.view.volumes.get('data')], [['/srv/db'], undefined]);
  }
});

test('a conversion starts no service that a user has stopped, and leaves none on the original', async () => {
  const { world } = await setUp();
  await assert.rejects(world.begin([{ ...db('data'), name: 'renamed' }], CONVERT), /db would keep using the original/);
  await world.setStopped(true, 'db');
  await world.deploy([db('data')], CONVERT);
  assert.deepEqual([world.history.at(-1), world.serving], ['2 deployed untried', []]);
});

const setAvailability = ({ store }: DeployWorld, availability: 'pause' | 'drain') =>
  store.update((view) => {
    const node = must(view.nodes.get('n1'), 'the node of the folder');
    return [{ action: 'update', kind: 'node', object: { ...node, spec: { ...node.spec, availability } } }];
  });

test('a conversion is refused while its service runs on a node that would not start it again', async () => {
  for (const availability of ['pause', 'drain'] as const) {
    const { world } = await setUp();
    await setAvailability(world, availability);
    const refusal = { code: 'FOLDER_NOT_CONVERTIBLE', message: /so db could not start there .*--availability active/ };
    await assert.rejects(world.begin([db('data')], CONVERT), refusal);
    await world.setStopped(true, 'db');
    await world.deploy([db('data')], CONVERT);
    assert.equal(world.store.view.volumes.get('data')?.node_id, 'n1');
  }
});

test('a conversion whose node is paused during the copy fails, and does not stop its service', async () => {
  const { world, inUse } = await setUp();
  await world.begin([db('data')], CONVERT);
  await setAvailability(world, 'pause');
  await world.until(() => {
    assert.deepEqual(inUse(), ['/srv/db']);
    return !world.revisions.some(isRevisionInProgress);
  });
  assert.match(world.revisions.at(-1)?.message ?? '', /is paused, so db could not start .* No folder was converted/);
});

test('no rollback, paused update or earlier plan returns to the original of a converted folder', async () => {
  for (const more of [{ update_config: { failure_action: 'rollback' } }, {}] as const) {
    const { world, inUse, untilPaused } = await setUp();
    await world.begin([db('data', 'db:bad', more)], CONVERT);
    await untilPaused();
    const neverStale = () =>
      world.until(() => {
        assert.ok(!inUse().includes('/srv/db'));
        return !world.revisions.some(isRevisionInProgress);
      });
    await neverStale();
    await assert.rejects(world.begin([db('/srv/db')]), { code: 'OLDER_DATA' });
    await world.begin([db('data', 'other:bad', more)], { rollback_on_failure: true });
    await neverStale();
    await world.pass(60_000);
    assert.deepEqual([world.history.at(-1), inUse()], ['4 rolled_back to 1 failed', []]);
  }
});
