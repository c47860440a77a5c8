import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { collectItems, type LazyList } from '../../../lib/listing.js';
import type { ClusterCall } from '../../../model/cluster-api.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { makeBackupTarget, makeTask, makeVolume } from '../../../proto/objects.js';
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

test("roles: no response quotes a target's address, and a service that mounts its folder keeps the path", async () => {
  const { store, ask } = await twoStacks();
  const container_spec = { mounts: [{ source: '/hideout', target: '/hideout' }], args: ['cp a /hideout'] };
  const status = { state: 'rejected', err: 'cannot restore from /hideout/c/data' } as const;
  await store.update(() => [
    {
      action: 'create',
      kind: 'backup_target',
      object: makeBackupTarget({ id: 'v', spec: { name: 'vault', address: '/hideout' } }),
    },
    {
      action: 'create',
      kind: 'task',
      object: makeTask({
        id: 'waits',
        service_id: must(store.view.services.byName('shop_web'), 'a service').id,
        service_name: 'shop_web',
        service_labels: { [STACK_LABEL]: 'shop' },
        spec: { container_spec },
        status,
      }),
    },
  ]);
  const reader: ClusterCall = { ...callAs('admin'), caller: { kind: 'local', isReader: true } };
  for (const call of [callAs('view'), callAs('deploy'), reader]) {
    const { tasks } = (await ask(call, 'listTasks')) as { tasks: LazyList<object> };
    for (const response of [await ask(call, 'getTask', { ref: 'waits' }), await collectItems(tasks)])
      assert.match(JSON.stringify(response), /restore from \(target vault\)\/c/);
    await assert.rejects(ask(call, 'getTask', { ref: 'in /hideout' }), /in \(target vault\)/);
  }
  const own = JSON.stringify(await ask(callAs('deploy'), 'getTask', { ref: 'waits' }));
  assert.match(own, /"cp a \/hideout"/);
  assert.match(own, /"source":"\/hideout"/);
});
