import assert from 'node:assert/strict';
import test from 'node:test';
import { makeService } from '../../../proto/objects.js';
import { BackupWorld } from './testing/backup-world.js';

test('a service that has never had a task loads a dump, on a node that its constraints allow', async () => {
  const backup = { target: 'vault', method: 'dump' as const, dump: ['dump'], load: ['load'] };
  const old = await BackupWorld.withDatabase(backup);
  await old.backUp();
  const world = await BackupWorld.open();
  world.nodes.repositories.set('old/data', old.nodes.repositories.get('c/data')!);
  const task_template = {
    container_spec: { mounts: [{ type: 'volume' as const, source: 'data', target: '/data' }] },
    placement: { constraints: ['node.id==h2'] },
  };
  const spec = {
    name: 'db',
    mode: { replicated: { replicas: 0 } },
    task_template,
    volumes: [{ source: 'data', backup }],
  };
  await world.cluster.write({ action: 'create', kind: 'service', object: makeService({ id: 'db', spec }) });
  assert.match(await world.restore({ backup: { cluster_id: 'old' } }), /^succeeded: restored on h2/);
  assert.deepEqual(world.nodes.requests('backup-restore')[0]?.loader?.load, ['load']);
  assert.deepEqual([...world.nodes.data], [['h2:data', old.nodes.dump]]);
});
