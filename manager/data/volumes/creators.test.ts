import assert from 'node:assert/strict';
import test from 'node:test';
import { STACK_LABEL } from '../../../model/labels.js';
import { makeService } from '../../../proto/objects.js';
import { VolumeDisks } from '../../testing/volume-disks.js';
import { VolumeStore } from '../../testing/volumes.js';
import { VolumeTracker } from './tracker.js';

const NAME = 'shop_db_data';

/** A holder of "shop" has deployed a service with a policy for the volume. Only h2 knows that "shop_db" has created it. */
async function setUp() {
  const world = await VolumeStore.open();
  const disks = new VolumeDisks(world);
  disks.make(`h2:${NAME}`, { stack: 'shop_db' });
  const labels = { [STACK_LABEL]: 'shop' };
  const mounts = [{ type: 'volume' as const, source: NAME, target: '/d', volume_options: { labels } }];
  const volumes = [{ source: NAME, backup: { target: 'vault', keep: { last: 1 } } }];
  const object = makeService({
    id: 'app',
    spec: { name: 'app', labels, volumes, task_template: { container_spec: { mounts } } },
    confinement: { holder: 'ci', stacks: ['shop'] },
  });
  await world.write({ action: 'create', kind: 'service', object });
  await world.addTask('app');
  new VolumeTracker(world.options).start();
  disks.start();
  await world.clock.advance(60_000);
  return world.volume(NAME);
}

test("the node's label decides who has created a volume, and a service that may not mount it sets no policy", async () => {
  const { node_id, creator, policy } = await setUp();
  assert.deepEqual([node_id, creator, policy.backup], ['h2', 'shop_db', null]);
});
