import assert from 'node:assert/strict';
import test from 'node:test';
import { isInSync } from '../../../model/volume/standby.js';
import { NEVER } from '../backups/testing/backup-world.js';
import { StandbyWorld } from './testing/standby-world.js';

test('standby: files that are copied into the primary get a new standby', async () => {
  const world = await StandbyWorld.inSync();
  const { cluster, clone, primary } = world;
  await world.after(world.volumes.noteCopy({ name: 'data', node: primary }, NEVER));
  assert.notEqual(world.clone, clone);
  assert.ok(isInSync(cluster.volume()));
});
