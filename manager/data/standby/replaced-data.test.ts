import assert from 'node:assert/strict';
import test from 'node:test';
import { MINUTE } from '../../../lib/clock.js';
import { isInSync } from '../../../model/volume/standby.js';
import { NEVER } from '../backups/testing/backup-world.js';
import { StandbyWorld } from './testing/standby-world.js';

test('standby: files that are copied into the primary get a new standby', async () => {
  const world = await StandbyWorld.inSync();
  const { cluster, clone, primary } = world;
  await world.after(world.volumes.noteCopy({ name: 'data', node: primary }, NEVER));
  assert.notEqual(world.clone, clone);
  assert.ok(isInSync(cluster.volume()));
  assert.deepEqual([world.stateOf(clone), world.removed], ['stale', []]);
});

const RESTORE = { ref: 'data', node: '', test: false, replace: false, before_revision: 0, backup: null };
const WAYS: Record<string, (world: StandbyWorld) => Promise<unknown>> = {
  'another copy': ({ volumes, spare }) => volumes.use({ ref: 'data', node: spare }, NEVER),
  'an empty volume': ({ volumes }) => volumes.use({ ref: 'data', node: '' }, NEVER),
  'a backup': ({ backups }) => backups.restore(RESTORE, NEVER),
};
for (const [name, choose] of Object.entries(WAYS))
  test(`standby: its volume is kept as a split copy when ${name} replaces a lost primary`, async () => {
    const world = await StandbyWorld.inSync();
    const { cluster, clone } = world;
    await world.after(world.backups.backUp('data'));
    await world.doubleFault();
    await world.after(choose(world));
    await world.pass(MINUTE);
    assert.ok(isInSync(cluster.volume()), 'the new primary has a standby');
    assert.deepEqual([world.stateOf(clone), world.removed], ['split', []]);
  });
