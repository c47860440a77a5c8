import assert from 'node:assert/strict';
import { test } from 'node:test';
import { makeCluster } from '../../../../proto/objects.js';
import { migrateObjects } from '../testing/migrate.js';

test('migrations: the defaults of a cluster become those of a new one, and a chosen on_loss stays', async () => {
  for (const [on_loss, expected] of [
    ['inherit', 'wait'],
    ['empty', 'empty'],
  ] as const) {
    const object = makeCluster({ id: 'c', spec: { on_loss } });
    const view = await migrateObjects([{ action: 'create', kind: 'cluster', object }]);
    assert.equal(view.cluster()?.spec.on_loss, expected);
  }
});

test('migrations: a cluster from before the mesh gets its network, but not after a user has removed it', async () => {
  for (const [ingress_made, expected] of [
    [false, [['ingress', true]]],
    [true, []],
  ] as const) {
    const view = await migrateObjects([
      { action: 'create', kind: 'cluster', object: makeCluster({ id: 'c', ingress_made }) },
    ]);
    assert.deepEqual(
      [...view.networks.values()].map(({ spec }) => [spec.name, spec.ingress]),
      expected,
    );
    assert.equal(view.cluster()?.ingress_made, true);
  }
});
