import assert from 'node:assert/strict';
import test from 'node:test';
import { SetWorld } from '../../../manager/services/backup-sets/testing/set-world.js';
import { FakeSwarm } from '../../testing/fake-swarm.js';
import { jsonOf } from '../../testing/results.js';

test('stack backup and restore: a dry run begins nothing, and JSON has the set or a code', async (t) => {
  const { api } = await SetWorld.open();
  const ended = { id: 'o1', kind: 'backup', state: 'succeeded', suspect: false, set: { id: 's0' } as object };
  const set = { id: 's1', stack: 'shop', time: '2026-01-02T03:04:05Z' };
  const fake = await FakeSwarm.start({
    PreviewStackBackup: ({ stack }: { stack: string }) => api.previewBackup(stack),
    BackupStack: () => ({ id: 'shop', history: [ended] }),
    ListStackBackups: () => ({ stacks: [{ id: 'shop', history: [ended] }] }),
    RestoreStack: ({ replace }: { replace: boolean }) => ({ set, stack: 'shop', operation_id: replace ? 'o1' : '' }),
  });
  t.after(() => fake.stop());
  const end = async (line: string) => {
    const { status, set, error } = jsonOf(await fake.swarm(['stack', ...line.split(' '), '--format', 'json']));
    return [error?.code ?? status, set];
  };
  const { out } = await fake.swarm(['stack', 'backup', '--dry-run', 'shop']);
  assert.match(out, /^Would back up stack shop to vault\n\+ volume shop_a .*method stop\)\n\+ volume shop_b /);
  assert.deepEqual([await end('backup --dry-run other'), fake.sent('BackupStack')], [['NOT_FOUND', undefined], []]);
  assert.deepEqual(await end('backup shop'), ['succeeded', 's0']);
  ended.suspect = true;
  assert.deepEqual(await end('backup shop'), ['BACKUP_STORED_SUSPECT', 's0']);
  ended.set = { id: 's0', missing_volumes: [{ id: 'shop_b', reason: 'its node h2 is not ready' }] };
  assert.deepEqual(await end('backup shop'), ['BACKUP_STORED_PARTIAL', 's0']);
  Object.assign(ended, { kind: 'restore', suspect: false });
  assert.deepEqual(await end('restore --dry-run shop'), ['planned', 's1']);
  assert.deepEqual(await end('restore shop'), ['RESTORE_UNCONFIRMED', 's1']);
  assert.deepEqual(await end('restore --yes shop'), ['succeeded', 's1']);
});
