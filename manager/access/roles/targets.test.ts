import assert from 'node:assert/strict';
import test from 'node:test';
import { makeStackBackup } from '../../../proto/stack-backup-objects.js';
import { makeVolume } from '../../../proto/objects.js';
import { callAs, twoStacks } from '../../testing/roles.js';

test('roles: only admin sees the address of a repository', async () => {
  const { store, ask } = await twoStacks();
  const repository = 's3:https://s3.example/hideout/c/data';
  const status = { repository, archive: { repository } };
  await store.update(() => [
    { action: 'create', kind: 'volume', object: makeVolume({ id: 'data', name: 'data', backup_status: status }) },
    { action: 'create', kind: 'stack_backup', object: makeStackBackup({ id: 'shop', status }) },
  ]);
  for (const method of ['getVolume', 'listVolumes', 'listStackBackups']) {
    assert.match(JSON.stringify(await ask(callAs('admin'), method, { ref: 'data' })), /hideout/);
    for (const role of ['view', 'deploy'] as const)
      assert.doesNotMatch(JSON.stringify(await ask(callAs(role), method, { ref: 'data' })), /hideout/);
  }
});

test("roles: only admin lists a whole target, or the managers' backups", async () => {
  const { ask } = await twoStacks();
  for (const request of [{ target: 'vault' }, { cluster_id: 'c' }, { ref: '_managers' }])
    await assert.rejects(ask(callAs('view'), 'listBackups', request), { code: 'ACCESS_REFUSED' });
});
