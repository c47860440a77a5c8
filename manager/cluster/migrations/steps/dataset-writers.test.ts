import assert from 'node:assert/strict';
import test from 'node:test';
import { silentLog } from '../../../../lib/log.js';
import { locateHostPath } from '../../../../model/dataset/reports.js';
import { listUses } from '../../../../model/dataset/use.js';
import { listWriters } from '../../../../model/dataset/writers.js';
import { formatLocation } from '../../../../model/directories/write-records.js';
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

test('datasets: only the directories that the last switch of a service names are given up', async () => {
  const { store, view, clock } = await VolumeStore.open();
  const paths = ['/srv/accepted', '/srv/rolled-back', '/srv/unnamed', '/srv/db'];
  const write_records = paths.map((path, index) => ({ service: 'db', target: '/0', path, epoch: index + 1 }));
  const given_up = paths
    .slice(0, 2)
    .map((path, index) => ({ directory: formatLocation(locateHostPath(path)), unless_ready: index === 1 }));
  const spec = specOf('db', mounting(['/srv/db']));
  const node = view.nodes.get('h2');
  await store.update(
    () => [
      {
        action: 'update',
        kind: 'node',
        object: makeNode({ ...node, description: { ...node?.description, write_records } }),
      },
      {
        action: 'create',
        kind: 'service',
        object: makeService({ id: 's', spec, data_epoch: 4, data_switch: { given_up } }),
      },
    ],
    { isMigration: true },
  );
  await runMigrations({ migrations: [DATASETS], store, clock, log: silentLog });
  assert.deepEqual(
    Object.fromEntries(listUses(view.datasets.values()).map(({ path, given_up_epoch }) => [path, given_up_epoch])),
    { '/srv/accepted': 4, '/srv/rolled-back': 0, '/srv/unnamed': 0, '/srv/db': 0 },
  );
  assert.partialDeepStrictEqual(view.services.get('s'), { data_switch: null, gives_up_no_data: true });
});
