import assert from 'node:assert/strict';
import test from 'node:test';
import { makeBackupTarget, makeVolume } from '../../../proto/objects.js';
import { callAs, twoStacks } from '../../testing/roles.js';

test('roles: only admin sees the address of a backup target, also where an error quotes it', async () => {
  for (const address of ['s3:https://s3.example/hideout', 'sftp:me@host.example:/hideout', '/mnt/hideout (1)']) {
    const { store, ask } = await twoStacks();
    const repository = `${address}/c/data`;
    const failure = `cannot reach ${repository}: Get "${address.replace(/^s3:/, '')}/config"`;
    const backup_status = { repository, failure, archive: { repository } };
    const volume = { id: 'data', name: 'data', in_use: true, policy: { backup: { target: 'vault' } }, backup_status };
    await store.update(() => [
      {
        action: 'create',
        kind: 'backup_target',
        object: makeBackupTarget({ id: 'v', spec: { name: 'vault', address } }),
      },
      { action: 'create', kind: 'volume', object: makeVolume(volume) },
    ]);
    for (const method of ['getVolume', 'listVolumes', 'getHealth']) {
      const seenBy = async (role: 'view' | 'admin') => JSON.stringify(await ask(callAs(role), method, { ref: 'data' }));
      assert.match(await seenBy('admin'), /hideout/);
      assert.doesNotMatch(await seenBy('view'), /hideout|\.example/);
      assert.match(await seenBy('view'), /cannot reach \(target vault\)\/c\/data/);
    }
  }
});

test("roles: only admin lists a whole target, or the managers' backups", async () => {
  const { ask } = await twoStacks();
  for (const request of [{ target: 'vault' }, { cluster_id: 'c' }, { ref: '_managers' }])
    await assert.rejects(ask(callAs('view'), 'listBackups', request), { code: 'ACCESS_REFUSED' });
});
