import assert from 'node:assert/strict';
import test from 'node:test';
import { formatRfc3339 } from '../../../lib/clock.js';
import { STACK_LABEL } from '../../../model/labels.js';
import type { MountInput } from '../../../proto/gen/swarm/v1/Mount.js';
import type { RestoreStackRequest } from '../../../proto/gen/swarm/v1/RestoreStackRequest.js';
import { makeNode, makeService } from '../../../proto/objects.js';
import { Hosts, mounting } from '../../testing/host-path-cluster.js';
import { specOf, type SpecOverrides } from '../../testing/volume-cluster.js';
import { checkRestoreDirectories } from './directories.js';
import type { RestoredVolumePlacement } from './plan-volumes.js';

const inStack = (stack: string) => ({ labels: { [STACK_LABEL]: stack } });

async function restore(
  hosts: Hosts,
  spec: SpecOverrides,
  request: Partial<RestoreStackRequest> = {},
  restored: string[] = [],
): Promise<string[]> {
  const volumes = restored.map((name) => ({ source: { name } }) as RestoredVolumePlacement);
  const plan = { stack: 'shop', services: [makeService({ spec: specOf('shop_db', spec) })], volumes };
  const { signal } = new AbortController();
  return (await checkRestoreDirectories(hosts.options, request as RestoreStackRequest, plan, signal)).warnings;
}

test('a set from before a conversion needs consent, also after the stack was removed', async () => {
  const hosts = await Hosts.start();
  const node = hosts.cluster.view.nodes.get('h1')!;
  const write = { service: 'shop_db', stack: 'shop', target: '/0', last_write: formatRfc3339(0) };
  const write_records = [
    { ...write, path: '/srv/db', epoch: 1 },
    { ...write, volume: 'data', path: '/', epoch: 2, is_project_folder: true },
  ];
  const object = makeNode({ ...node, description: { ...node.description, write_records } });
  await hosts.cluster.change({ action: 'update', kind: 'node', object });
  const original = mounting(['/srv/db'], inStack('shop'));
  await assert.rejects(restore(hosts, original), { code: 'OLDER_DATA' });
  for (const request of [{ dry_run: true }, { accepted: { values: ['OLDER_DATA'] } }])
    assert.match((await restore(hosts, original, request)).join(), /folder \/srv\/db on h1 .* volume data on h1/);
});

test('a set does not start a second server on a volume that another stack has taken over', async () => {
  const hosts = await Hosts.start();
  const server = (stack: string) => {
    const mounts = [{ type: 'volume' as const, source: 'shop_db', target: '/var/lib/postgresql/data' }];
    return { ...inStack(stack), task_template: { container_spec: { image: 'postgres:15', mounts } } };
  };
  await hosts.cluster.deploy('new_db', server('new'));
  await assert.rejects(restore(hosts, server('shop')), { code: 'VOLUME_HAS_SERVER' });
});

test('a restore asks before it replaces a folder to which another stack writes on that node', async () => {
  const hosts = await Hosts.start();
  hosts.put('files', ['h1:/srv/data', 'h1:/srv/data/uploads', 'h1:/srv/other']);
  hosts.put('files', ['h1:/srv/link'], { real_path: '/srv/data' });
  const restoreFolder = (nodeId: string, request: Partial<RestoreStackRequest> = {}) => {
    const source = { name: 'folder', host_folder: { path: '/srv/data', is_read_only: false } };
    const plan = { stack: 'shop', services: [], volumes: [{ source, nodeId } as RestoredVolumePlacement] };
    return checkRestoreDirectories(hosts.options, request as RestoreStackRequest, plan, new AbortController().signal);
  };
  const deploy = async (stack: string, mount: string): Promise<void> => {
    await hosts.cluster.deploy(`${stack}_app`, mounting([mount], { ...inStack(stack), image: `${stack}:1` }));
    await hosts.cluster.settle(60_000);
  };
  await deploy('shop', '/srv/data');
  await deploy('reader', '/srv/data:ro');
  await deploy('neighbor', '/srv/other');
  assert.deepEqual((await restoreFolder('h1')).questions, []);

  await deploy('inner', '/srv/data/uploads');
  await deploy('linked', '/srv/link');
  await assert.rejects(restoreFolder('h1'), { code: 'FOREIGN_DATA', message: /inner_app .*srv\/data on h1/ });
  const { questions, warnings } = await restoreFolder('h1', { accepted: { values: ['FOREIGN_DATA'] } });
  assert.deepEqual(questions.flatMap(({ objects }) => objects).sort(), ['inner_app', 'linked_app']);
  assert.deepEqual(
    warnings,
    questions.map(({ text }) => text),
  );
  assert.deepEqual((await restoreFolder('h2')).questions, []);
});

test('a set that lacks a later mount needs consent if the service keeps data outside the set', async () => {
  const uploads = { type: 'volume', source: 'uploads', target: '/data/uploads' } as const;
  const withMounts = (...mounts: MountInput[]): SpecOverrides => ({
    ...inStack('shop'),
    task_template: { container_spec: { image: 'app:1', mounts } },
  });
  for (const [type, source] of [
    ['bind', '/srv/db'],
    ['volume', 'db'],
  ] as const) {
    const hosts = await Hosts.start();
    const database = { type, source, target: '/data' };
    await hosts.cluster.deploy('shop_db', withMounts(database, uploads));
    const node = hosts.cluster.view.nodes.get('h1')!;
    const epoch = hosts.cluster.view.services.byName('shop_db')!.data_epoch ?? 0;
    const write = { service: 'shop_db', stack: 'shop', epoch, path: '/', last_write: formatRfc3339(0) };
    const write_records = [
      { ...write, target: '/data', ...(type === 'bind' ? { path: source } : { volume: source }) },
      { ...write, target: uploads.target, volume: uploads.source },
    ];
    const object = makeNode({ ...node, description: { ...node.description, write_records } });
    await hosts.cluster.change({ action: 'update', kind: 'node', object });

    const earlier = withMounts(database);
    await assert.rejects(restore(hosts, earlier), { code: 'EMPTY_DATA' });
    for (const request of [{ dry_run: true }, { accepted: { values: ['EMPTY_DATA'] } }])
      assert.match((await restore(hosts, earlier, request)).join(), /without its data at .* volume uploads on h/);
    assert.deepEqual(await restore(hosts, withMounts(database, uploads)), []);
    if (type === 'volume') assert.deepEqual(await restore(hosts, earlier, {}, [source]), []);
  }
});
