import assert from 'node:assert/strict';
import { test } from 'node:test';
import { makeBackupTarget, makeNode, makeStackRevision, makeVolume } from '../../../../proto/objects.js';
import { migrateObjects } from '../testing/migrate.js';

test('migrations: a revision gets the folder version of its first service, unless it has one', async () => {
  const services = ['new', 'old'].map((digest) => ({
    task_template: { container_spec: { project_mounts: [{ volume: 'shop_conf', digest }] } },
  }));
  for (const [folders, expected] of [
    [[], 'new'],
    [[{ volume: 'shop_conf', digest: 'own' }], 'own'],
  ] as const) {
    const object = makeStackRevision({ id: 'r', services, folders: [...folders] });
    const view = await migrateObjects([{ action: 'create', kind: 'stack_revision', object }]);
    assert.deepEqual(
      view.stackRevisions.get('r')?.folders.map(({ digest }) => digest),
      [expected],
    );
  }
});

test('migrations: the standby of replaced data becomes a split copy, and a current one stays', async () => {
  for (const [generation, expected] of [
    [2, ['', ['split on h2']]],
    [1, ['clone', []]],
  ] as const) {
    const standby = { generation: 1, id: 'clone', node_id: 'h2', phase: 'in_sync', clone: 'clone' } as const;
    const object = makeVolume({ id: 'v', name: 'db', node_id: 'h1', generation, standby });
    const volume = (await migrateObjects([{ action: 'create', kind: 'volume', object }])).volumes.get('v');
    assert.deepEqual(
      [volume?.standby?.id, volume?.copies.map(({ state, node_id }) => `${state} on ${node_id}`)],
      expected,
    );
  }
});

test('migrations: a password counts as known to workers if a volume with backups there is on a worker', async () => {
  for (const [role, expected] of [
    ['worker', 'workers'],
    ['manager', 'unrecorded'],
  ] as const) {
    const backup_status = { restored: { target: 'vault' } };
    const view = await migrateObjects([
      { action: 'create', kind: 'node', object: makeNode({ id: 'n', spec: { role } }) },
      { action: 'create', kind: 'volume', object: makeVolume({ id: 'v', node_id: 'n', backup_status }) },
      { action: 'create', kind: 'backup_target', object: makeBackupTarget({ id: 'b', spec: { name: 'vault' } }) },
    ]);
    assert.equal(view.backupTargets.get('b')?.password_known_to, expected);
  }
});
