import assert from 'node:assert/strict';
import test from 'node:test';
import { silentLog } from '../../../../lib/log.js';
import { listWriters } from '../../../../model/dataset/writers.js';
import { makeNode, makeService } from '../../../../proto/objects.js';
import { mounting } from '../../../testing/host-path-cluster.js';
import { specOf } from '../../../testing/volume-cluster.js';
import { VolumeStore } from '../../../testing/volumes.js';
import { runMigrations } from '../run.js';
import { DATASETS } from './datasets.js';

test('datasets: the owners of folders and the databases of services move into the datasets', async () => {
  const { store, view, clock } = await VolumeStore.open();
  const host_paths = [
    { path: '/srv/db', content: 'files' as const, written: true, services: ['db', 'removed'] },
    { path: '/srv/left', content: 'files' as const, written: true },
    { path: '/srv/read', content: 'files' as const },
  ];
  const database_mounts = [{ target: '/0', path: '/srv/db', database: 'PostgreSQL' }];
  const service = makeService({ id: 's', spec: specOf('db', mounting(['/srv/db'])), database_mounts });
  await store.update(
    () => [
      { action: 'update', kind: 'node', object: makeNode({ ...view.nodes.get('h2'), host_paths }) },
      { action: 'create', kind: 'service', object: service },
    ],
    { isMigration: true },
  );
  await runMigrations({ migrations: [DATASETS], store, clock, log: silentLog });

  const writers = listWriters(view.datasets.values());
  assert.deepEqual(
    writers.map(({ path, service, node_id, home, database }) => [path, service, node_id, home, database].join()).sort(),
    ['/srv/db,db,,none,PostgreSQL', '/srv/db,db,h2,current,', '/srv/db,removed,h2,current,', '/srv/left,,h2,former,'],
  );
  const earlier = view.nodes.get('h2')?.host_paths.filter(({ written, services }) => written || services.length > 0);
  assert.deepEqual([earlier, view.services.get('s')?.database_mounts], [[], []]);
});
