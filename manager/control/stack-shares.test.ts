import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../lib/assert.js';
import { getErrorMessage } from '../../lib/errors.js';
import { makeStackFollow } from '../../proto/follow-objects.js';
import type { ContainerSpecInput } from '../../proto/gen/swarm/v1/ContainerSpec.js';
import type { MountInput } from '../../proto/gen/swarm/v1/Mount.js';
import { makeBackupTarget, makeTask } from '../../proto/objects.js';
import type { ServiceSpec } from '../../proto/types.js';
import { callAs, serviceOf, twoStacks } from '../testing/roles.js';

const CI = callAs('deploy');
const HOLDER = CI.caller.kind === 'user' ? CI.caller.holder : assert.fail();
const REFUSED = { code: 'UNCONFINED' };

const bind = (source: string, more: MountInput = {}): MountInput => ({ type: 'bind', source, target: source, ...more });
const readOnly = (source: string): MountInput => bind(source, { read_only: true });
const createSpec = (name: string, container_spec: ContainerSpecInput, stack = 'shop'): ServiceSpec =>
  serviceOf(stack, name, { task_template: { container_spec } });

async function setUp() {
  const world = await twoStacks();
  const { store, ask, asAdmin } = world;
  return {
    ...world,
    share: (add: string[], more: object = {}) => asAdmin('shareWithStack', { stack: 'shop', add, ...more }),
    preview: (container: ContainerSpecInput) => ask(CI, 'preview', { specs: [createSpec('new', container)] }),
    listShares: () => store.view.cluster()?.shares,
  };
}

test('shares: one refusal has all that a deploy lacks, and its command grants that', async () => {
  const { store, ask, share, listShares } = await setUp();
  const target = makeBackupTarget({ id: 'v', spec: { name: 'vault', address: '/backups' } });
  await store.update(() => [{ action: 'create', kind: 'backup_target', object: target }]);
  const devices = [{ path_on_host: '/dev/dri/renderD128', path_in_container: '/dev/gpu', cgroup_permissions: 'rw' }];
  const specs = [
    createSpec('player', {
      mounts: [readOnly('/srv/media/films'), readOnly('/srv/music/'), bind('/etc/localtime')],
      devices,
    }),
    createSpec('loader', { mounts: [bind('/srv/media')], capability_add: ['CAP_NET_ADMIN', 'CAP_CHOWN'] }),
    serviceOf('shop', 'dns', {
      task_template: {
        networks: [{ target: 'bank_net' }],
        container_spec: { mounts: [{ type: 'volume', source: 'shop_zones', target: '/zones' }] },
      },
      endpoint_spec: { ports: [{ published_port: 53, target_port: 53, publish_mode: 'host' }] },
      volumes: [{ source: 'shop_zones', backup: { target: 'vault', method: 'live' } }],
    }),
  ];
  const message = await ask(CI, 'preview', { specs }).then(() => assert.fail('it was allowed'), getErrorMessage);
  assert.match(message, /shop_player mounts \/srv\/media\/films of its node, .*; shop_dns uses the network bank_net/);
  assert.doesNotMatch(message, /certificate|localtime|CHOWN/);
  const asked = must(/"swarm stack share shop (.*?)"/.exec(message)?.[1], message).split(' ');
  const items = [
    ...['capability:NET_ADMIN', 'device:/dev/dri/renderD128', 'network:bank_net', 'path:/srv/media'],
    ...['path:/srv/music:ro', 'port:53', 'target:vault'],
  ];
  assert.deepEqual(asked.toSorted(), items);

  await assert.rejects(ask(CI, 'shareWithStack', { stack: 'shop', add: asked }), { code: 'ACCESS_REFUSED' });
  await share(asked);
  assert.deepEqual(listShares(), [{ stack: 'shop', items }]);
  await ask(CI, 'preview', { specs });
  await ask(CI, 'createService', { spec: specs[0] });
  assert.deepEqual(
    store.view.services.byName('shop_player')?.confinement?.shares,
    items.filter((item) => /^(cap|dev|path)/.test(item)),
  );
});

test('shares: a refusal keeps what no share allows apart from the command', async () => {
  const { preview } = await setUp();
  await assert.rejects(preview({ privileged: true, mounts: [bind('/srv/a'), bind('/var/run/docker.sock')] }), {
    message:
      /"swarm stack share shop path:\/srv\/a"\. No share allows the rest: shop_new mounts \/var\/run\/docker.sock of its node, is privileged\. An admin/,
  });
});

test('shares: a share allows no other path, mode or stack', async () => {
  const { ask, share, preview } = await setUp();
  await share(['path:/srv/media:ro', 'path:/srv/app', 'device:/dev/dri']);
  for (const mount of [readOnly('/srv/media'), readOnly('/srv/media/a/b'), bind('/srv/app/x'), readOnly('/srv/app')])
    await preview({ mounts: [mount] });
  for (const mount of [
    ...['/srv/media', '/srv/app2', '/srv', '/srv/app/../other', '/srv/app/{{.Node.ID}}', '/srv/media:ro'].map((path) =>
      bind(path),
    ),
    ...['/usr/share/zoneinfo/../doc', '/etc/localtime2', '/usr/share/zoneinfo/{{.Node.ID}}'].map(readOnly),
    bind('/srv/media', { read_only: true, bind_options: { propagation: 'rslave' } }),
    bind('/srv/media', { read_only: true, bind_options: { read_only_non_recursive: true } }),
    bind('/srv/app', { bind_options: { propagation: 'rshared' } }),
  ])
    await assert.rejects(preview({ mounts: [mount] }), REFUSED, mount.source);
  for (const path_on_host of ['/dev/dri/../sda', '/dev/drive'])
    await assert.rejects(preview({ devices: [{ path_on_host }] }), REFUSED);
  const both = { ...CI, caller: { kind: 'user', holder: { ...HOLDER, stacks: ['shop', 'blog'] } } } as typeof CI;
  await assert.rejects(ask(both, 'preview', { specs: [createSpec('web', { mounts: [bind('/srv/app')] }, 'blog')] }), {
    message: /"swarm stack share blog path:\/srv\/app"/,
  });
});

test('shares: what amounts to root is refused, and what may is asked about', async () => {
  const { store, asAdmin, share, listShares } = await setUp();
  const paths = ['/', '/etc:ro', '/var', '/run/docker.sock', '/var/run/x', '/var/lib/swarm/agent:ro', '/srv/../proc/1'];
  for (const item of [...paths.map((path) => `path:${path}`), 'capability:all', 'device:/dev/shm/x'])
    await assert.rejects(share([item], { accepted: { values: ['HOST_ACCESS'] } }), { code: 'SHARE_REFUSED' }, item);
  for (const item of ['path:srv', 'path:/a:b', 'device:/dev', 'capability:FLY', 'folder:/srv'])
    await assert.rejects(share([item]), { code: 'INVALID_FIELD' }, item);

  await asAdmin('createService', {
    spec: createSpec('proxy', { mounts: [bind('/run/docker.sock'), bind('/srv/a/conf')] }, 'edge'),
  });
  const driver_config = { options: { type: 'none', o: 'bind', device: '/srv/b/db' } };
  const volume = { type: 'volume', source: 'edge_db', target: '/db', volume_options: { driver_config } } as const;
  await asAdmin('createService', { spec: createSpec('db', { mounts: [volume] }, 'edge') });
  const target = makeBackupTarget({ id: 'v', spec: { name: 'vault', address: '/srv/c/backups' } });
  await store.update(() => [{ action: 'create', kind: 'backup_target', object: target }]);
  const risky = [
    ...['/etc/cron.d', '/etc/letsencrypt:ro', '/home/ana', '/home/ana/.ssh:ro', '/usr/local/bin'].map(
      (path) => `path:${path}`,
    ),
    ...['path:/srv/a', 'path:/srv/b', 'path:/srv/c', 'capability:SYS_ADMIN', 'device:/dev/sda', 'network:host'],
  ];
  for (const item of risky) await assert.rejects(share([item]), { code: 'HOST_ACCESS' }, item);
  assert.deepEqual(listShares(), []);
  await share(['path:/home/ana/media', 'path:/srv/a:ro', 'path:/opt/apps/x', 'device:/dev/net/tun', 'device:gpu']);
  await share(risky, { accepted: { values: ['HOST_ACCESS'] } });
  await share(risky);
});

test('shares: none is withdrawn from a confined service, and a purge ends them', async () => {
  const { ask, asAdmin, share, preview, listShares } = await setUp();
  await share(['path:/srv/app', 'port:53']);
  await ask(CI, 'createService', { spec: createSpec('app', { mounts: [bind('/srv/app/data')] }) });
  const inUse = { code: 'SHARE_IN_USE', message: /its service shop_app mounts \/srv\/app\/data/ };
  await assert.rejects(share([], { remove: ['path:/srv/app'] }), inUse);
  await assert.rejects(share(['path:/srv/app:ro']), inUse);
  await assert.rejects(share([], { remove: ['path:/srv'] }), { code: 'SHARE_NOT_FOUND' });
  await ask(CI, 'removeService', { ref: 'shop_app' });
  await share([], { remove: ['path:/srv/app:ro'] });
  await assert.rejects(preview({ mounts: [readOnly('/srv/app')] }), REFUSED);
  assert.deepEqual(listShares(), [{ stack: 'shop', items: ['port:53'] }]);
  await asAdmin('removeService', { ref: 'shop_web' });
  await asAdmin('purgeStack', { stack: 'shop' });
  assert.deepEqual(listShares(), []);
});

test("shares: they open an administrator's stack to the role, but not the tasks that run without its limits", async () => {
  const { api, store, ask, asAdmin, share } = await setUp();
  const spec = createSpec('app', { mounts: [bind('/srv/app')] });
  await asAdmin('createService', { spec });
  const create = () => ask(CI, 'createSecret', { spec: { name: 'shop_token', data: Buffer.from('x') } });
  await assert.rejects(create(), { message: /its service shop_app mounts .*"swarm stack share shop path:\/srv\/app"/ });
  const service_id = must(store.view.services.byName('shop_app'), 'a service').id;
  const task = { service_id, service_name: spec.name, service_labels: spec.labels, spec: spec.task_template };
  await store.update(() => [
    { action: 'create', kind: 'task', object: makeTask({ ...task, id: 'free' }) },
    { action: 'create', kind: 'task', object: makeTask({ ...task, id: 'confined', confinement: { holder: 'ci' } }) },
  ]);
  await share(['path:/srv/app']);
  await create();
  api.holders.checkTask(HOLDER, 'confined');
  assert.throws(() => api.holders.checkTask(HOLDER, 'free'), { message: /"swarm service update --force shop_app"/ });
});

test('shares: only a commit that has lacked rights is tried again', async () => {
  for (const [error_code, tried] of [
    ['UNCONFINED', ''],
    ['BUILD_FAILED', 'c1'],
  ]) {
    const { store, share } = await setUp();
    const attempt = { id: 'a', commit: { id: 'c1' }, state: 'failed', error_code: error_code ?? '' } as const;
    const object = makeStackFollow({ id: 'shop', tried_commit: 'c1', attempt });
    await store.update(() => [{ action: 'create', kind: 'stack_follow', object }]);
    await share(['path:/srv/app']);
    const follow = store.view.stackFollows.get('shop');
    assert.deepEqual([follow?.tried_commit, follow?.pause], [tried, null]);
  }
});
