import assert from 'node:assert/strict';
import test from 'node:test';
import { BASE_LABEL } from '../../../model/stack/payload-versions.js';
import type { ContainerSpecInput } from '../../../proto/gen/swarm/v1/ContainerSpec.js';
import type { MountInput } from '../../../proto/gen/swarm/v1/Mount.js';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import { makeNode, makeTask } from '../../../proto/objects.js';
import type { ServiceSpec } from '../../../proto/types.js';
import { callAs, labelsOf, PASSWORD, serviceOf, twoStacks } from '../../testing/roles.js';
import { bytesOf } from '../../testing/store.js';

const CI = callAs('deploy');
const holder = CI.caller.kind === 'user' ? CI.caller.holder : assert.fail();

const container = (container_spec: ContainerSpecInput): ServiceSpecInput => ({ task_template: { container_spec } });
const mount = (one: MountInput) => container({ mounts: [{ type: 'volume', target: '/x', ...one }] });
const network = (target: string, driver_opts = {}) => ({ task_template: { networks: [{ target, driver_opts }] } });
const sidecarOf = (network_owner: string) => ({ task_template: { networks: [], network_owner } });
const port = (published_port: number) => ({
  endpoint_spec: { ports: [{ published_port, target_port: 80, publish_mode: 'host' as const }] },
});
const BIND = mount({ type: 'bind', source: '/' });

async function setUp() {
  const world = await twoStacks();
  const { store, ask } = world;
  const file = { name: 'file', uid: '0', gid: '0', mode: 0o400 };
  const secret = (name: string) =>
    container({ secrets: [{ secret_id: store.view.secrets.byName(name)?.id ?? '', secret_name: name, file }] });
  const config = (name: string) =>
    container({ configs: [{ config_id: store.view.configs.byName(name)?.id ?? '', config_name: name, file }] });
  const update = (call: typeof CI, spec: ServiceSpec, more = {}) => {
    const version = store.view.services.byName(spec.name)?.version.index;
    return ask(call, 'updateService', { ref: spec.name, version, spec, ...more });
  };
  return { ...world, secret, config, update };
}

test('role deploy: no way of writing a service lets it reach a host or another stack', async () => {
  const { store, ask, secret, config, update } = await setUp();
  const bankNet = store.view.networks.byName('bank_net')?.id ?? '';
  const manager = {
    id: 'n1',

    manager_status: { addr: '10.0.0.1:2377' },
    description: { listeners: [{ flag: '--api', address: '127.0.0.1', port: 2376 }] },
  };
  await store.update(() => [{ action: 'create', kind: 'node', object: makeNode(manager) }]);
  const options = { type: 'none', o: 'bind', device: '/' };
  const gpu = { discrete_resource_spec: { kind: 'NVIDIA-GPU', value: 1 } };
  const backup = { target: 'any', method: 'live', service: 'bank_db', before: ['id'] } as const;
  const refused: [RegExp, ServiceSpecInput][] = [
    [/mounts \/ of its node/, BIND],
    [/with a driver or options/, mount({ source: 'shop_x', volume_options: { driver_config: { options } } })],
    [/with a driver or options/, mount({ volume_options: { driver_config: { name: 'rexray' } } })],
    [/uses the volume bank_data.*stack share shop volume:bank_data/, mount({ source: 'bank_data' })],
    [/by a template/, mount({ source: '{{index .Service.Labels "x"}}' })],
    [/volumes that begin with "sho"/, mount({ source: 'sho{{.Node.ID}}_data' })],
    [
      /has the label com.docker.swarm.half-volume/,
      container({ labels: { 'com.docker.swarm.half-volume': 'bank_data' } }),
    ],
    [/has the label/, mount({ source: 'shop_x', volume_options: { labels: { 'com.docker.swarm.staging-for': 'x' } } })],
    [/has no network/, { task_template: { networks: [] } }],
    [/the capability SYS_ADMIN/, container({ capability_add: ['CAP_SYS_ADMIN'] })],
    [/is privileged/, container({ privileged: true })],
    [/seccomp/, container({ privileges: { seccomp: { mode: 'seccomp_unconfined' } } })],
    [/seccomp/, container({ privileges: { app_armor: { mode: 'apparmor_disabled' } } })],
    [/seccomp/, container({ privileges: { se_linux_context: { disable: true } } })],
    [
      /the device \/dev\/sda/,
      container({ devices: [{ path_on_host: '/dev/sda', path_in_container: '/d', cgroup_permissions: 'r' }] }),
    ],
    [/device_cgroup_rules/, container({ device_cgroup_rules: ['a *:* rwm'] })],
    [
      /uses a GPU/,
      container({ device_requests: [{ driver: 'nvidia', count: -1, capabilities: [{ values: ['gpu'] }] }] }),
    ],
    [/uses a GPU/, { task_template: { resources: { reservations: { generic_resources: [gpu] } } } }],
    [/pid: host/, container({ pid_mode: 'host' })],
    [/ipc: host/, container({ ipc_mode: 'host' })],
    [/userns_mode: host/, container({ userns_mode: 'host' })],
    [/cgroup: host/, container({ cgroupns_mode: 'host' })],
    [/cgroup_parent/, container({ cgroup_parent: 'system.slice' })],
    [/runtime/, container({ runtime: 'other' })],
    [/annotations/, container({ annotations: { 'org.systemd.property.Slice': 'x' } })],
    [/storage_opt/, container({ storage_opt: { size: '1G' } })],
    [/oom_score_adj/, container({ oom_score_adj: -1000 })],
    [/sets kernel.shmmax/, container({ sysctls: { 'kernel.shmmax': '1' } })],
    [/logging.driver: syslog/, { task_template: { log_driver: { name: 'syslog' } } }],
    [/network "host"/, network('host')],
    [/network "bridge"/, network('bridge')],
    [/uses the network bank_net/, network('bank_net')],
    [/uses the network bank_net/, network(bankNet)],
    [/shares the network of the service bank_db/, sidecarOf('bank_db')],
    [/shares the network of the service bank_later/, sidecarOf('bank_later')],
    [/uses the secret bank_key/, secret('bank_key')],
    [/uses the config bank_conf/, config('bank_conf')],
    [/publishes the port 22/, port(22)],
    [/publishes the port 2376/, port(2376)],
  ];
  const before = bytesOf(store);
  for (const [message, more] of refused) {
    const [added, changed] = [serviceOf('shop', 'new', more), serviceOf('shop', 'web', more)];
    const expected = { code: 'UNCONFINED', message };
    await assert.rejects(ask(CI, 'preview', { specs: [added] }), expected);
    await assert.rejects(ask(CI, 'createService', { spec: added }), expected);
    await assert.rejects(update(CI, changed), expected);
    await assert.rejects(ask(CI, 'deployStack', { stack: 'shop', id: 'r1', services: [{ spec: added }] }), expected);
  }
  // The checks of specifications refuse some of these too, but a preview asks the role first.
  for (const [message, more] of [
    [/option rbind/, mount({ type: 'tmpfs', tmpfs_options: { options: [{ values: ['rbind'] }] } })],
    [/mounts \/run\/docker.sock/, mount({ type: 'tmpfs', source: '/run/docker.sock' })],
    [/driver_opts/, network('shop_net', { 'com.docker.network.endpoint.sysctls': 'x' })],
    [/option syslog-address/, { task_template: { log_driver: { options: { 'syslog-address': 'unix:///x' } } } }],
    [/commands in the service bank_db/, { volumes: [{ source: 'shop_x', backup }] }],
  ] as [RegExp, ServiceSpecInput][])
    await assert.rejects(ask(CI, 'preview', { specs: [serviceOf('shop', 'new', more)] }), { message });
  assert.deepEqual(bytesOf(store), before);
});

test('role deploy: it may use its own objects, and those that are shared with it', async () => {
  const { ask, asAdmin, secret, config, update } = await setUp();
  const own = [
    ...[secret('shop_key'), config('shop_conf'), network('shop_net'), network('none'), port(443), port(8080)],
    ...['', 'shop_data', '{{.Service.Name}}-{{.Task.Slot}}'].map((source) => mount({ source })),
    mount({ type: 'tmpfs', tmpfs_options: { options: [{ values: ['uid', '1000'] }] } }),
    container({ sysctls: { 'net.core.somaxconn': '1024' }, privileges: { no_new_privileges: true } }),
  ];
  for (const more of own) await update(CI, serviceOf('shop', 'web', more));
  await ask(CI, 'createService', { spec: serviceOf('shop', 'sidecar', sidecarOf('shop_web')) });
  const sharing = callAs('deploy', ['network:bank_net', 'secret:bank_key', 'volume:bank_data', 'port:25']);
  for (const more of [network('bank_net'), secret('bank_key'), mount({ source: 'bank_data' }), port(25)])
    await update(sharing, serviceOf('shop', 'web', more));
  const withPolicy = {
    ...mount({ source: 'bank_data' }),
    volumes: [{ source: 'bank_data', on_loss: 'empty' as const }],
  };
  await assert.rejects(update(sharing, serviceOf('shop', 'web', withPolicy)), { message: /sets a policy/ });
  await asAdmin('createSecret', { spec: { name: 'bank_key.v2', labels: labelsOf('bank'), data: Buffer.from('x') } });
  await update(sharing, serviceOf('shop', 'web', secret('bank_key.v2')));
  await assert.rejects(ask(sharing, 'removeNetwork', { ref: 'bank_net' }), { code: 'STACK_REFUSED' });
  await ask(sharing, 'createSecret', { spec: { name: 'shop_token', data: Buffer.from('x') } });
  await ask(sharing, 'removeSecret', { ref: 'shop_token' });
  await ask(sharing, 'setStopped', { refs: ['shop_web'], stopped: true });
  await ask(sharing, 'removeService', { ref: 'shop_web' });
});

test('role deploy: it neither changes the objects of others, nor learns whether it has guessed their data', async () => {
  const { store, ask, db } = await setUp();
  const data = Buffer.from(PASSWORD);
  const version = (name: string) => store.view.services.byName(name)?.version.index;
  const refused: [string, object][] = [
    ['createService', { spec: serviceOf('bank', 'new') }],
    ['createService', { spec: serviceOf('shop', 'new', { labels: labelsOf('bank') }) }],
    ['createService', { spec: serviceOf('shop', 'new', { name: 'plain', labels: {} }) }],
    ['updateService', { ref: 'bank_db', version: version('bank_db'), spec: db }],
    [
      'updateService',
      { ref: 'shop_web', version: version('shop_web'), spec: serviceOf('shop', 'web', { labels: labelsOf('bank') }) },
    ],
    ['removeService', { ref: 'bank_db' }],
    ['setStopped', { refs: ['shop_web', 'bank_db'], stopped: true }],
    ['deployStack', { stack: 'bank', id: 'r1', remove_services: ['bank_db'] }],
    ['preview', { specs: [serviceOf('shop', 'x', { name: 'bank_db' })] }],
    ['preview', { remove_services: ['bank_db'] }],
    ['resolveImage', { image: 'app:1', services: ['bank_db'] }],
    ['findImageVolumes', { lookups: [{ image: 'app:1', services: ['bank_db'] }] }],
    ['matchSecret', { ref: 'bank_key', data }],
    ['updateSecret', { ref: 'bank_key', spec: { name: 'bank_key', data, labels: labelsOf('shop') } }],
    ['updateConfig', { ref: 'bank_conf', spec: { name: 'bank_conf', data, labels: labelsOf('shop') } }],
    ['removeSecret', { ref: 'bank_key' }],
    ['removeConfig', { ref: 'bank_conf' }],
    ['removeNetwork', { ref: 'bank_net' }],
    ['createSecret', { spec: { name: 'bank_other', data } }],
    ['createConfig', { spec: { name: 'other', data } }],
    ['createConfig', { spec: { name: 'shop_x', labels: { [BASE_LABEL]: 'proxy_conf' }, data } }],
  ];
  const before = bytesOf(store);
  for (const [method, request] of refused)
    await assert.rejects(ask(CI, method, request), { code: 'STACK_REFUSED' }, method);
  const convert_folders = [{ path: '/srv/bank', volume: 'shop_data' }];
  await assert.rejects(ask(CI, 'deployStack', { stack: 'shop', id: 'r2', convert_folders }), {
    code: 'ACCESS_REFUSED',
  });
  await assert.rejects(ask(CI, 'measureHostFolder', { path: '/srv/bank' }), { code: 'ACCESS_REFUSED' });
  const labels = labelsOf('shop');
  for (const [message, method, spec] of [
    [/its name does not begin with "shop_"/, 'createSecret', { name: 'bank_next', labels, data }],
    [/its name does not begin with "shop_"/, 'createService', serviceOf('shop', 'x', { name: 'bank_web' })],
    [
      /chooses its subnet/,
      'createNetwork',
      { name: 'shop_x', labels, ipam: { configs: [{ subnet: '192.0.2.0/24' }] } },
    ],
    [/is an ingress network/, 'createNetwork', { name: 'shop_x', labels, ingress: true }],
  ] as const)
    await assert.rejects(ask(CI, method, { spec }), { code: 'UNCONFINED', message });
  assert.deepEqual(bytesOf(store), before);
});

test('role deploy: a longer name of a stack takes its objects away from the shorter one', async () => {
  const { asAdmin, update } = await setUp();
  const spec = serviceOf('shop', 'web', mount({ source: 'shop_test_data' }));
  await asAdmin('createService', { spec: serviceOf('shop_test', 'db') });
  await assert.rejects(update(CI, spec), { code: 'UNCONFINED', message: /uses the volume shop_test_data/ });
  await assert.rejects(update(CI, serviceOf('shop', 'web', mount({ source: 'shop_{{.Node.ID}}' }))), /another stack/);
  await asAdmin('removeService', { ref: 'shop_test_db' });
  await assert.rejects(update(CI, spec), { code: 'UNCONFINED' }, 'a rollback may bring it back');
  await asAdmin('purgeStack', { stack: 'shop_test' });
  await update(CI, spec);
});

test('role deploy: a service with more rights closes its whole stack, and no rollback brings one back', async () => {
  const { api, store, ask, asAdmin, update } = await setUp();
  const web = serviceOf('shop', 'web');
  const task = (id: string, { name, labels, task_template: spec }: ServiceSpec) =>
    makeTask({
      id,
      service_id: store.view.services.byName(name)?.id ?? '',
      service_name: name,
      service_labels: labels,
      spec,
    });
  const powerful = serviceOf('shop', 'web', BIND);
  for (const object of [task('own', web), task('old', powerful), task('other', serviceOf('bank', 'db'))])
    await store.update(() => [{ action: 'create', kind: 'task', object }]);
  api.holders.checkTask(holder, 'own');
  api.holders.checkImageName(holder, 'swarm.internal/shop/web:1');
  assert.throws(() => api.holders.checkTask(holder, 'old'), { code: 'UNCONFINED' });
  assert.throws(() => api.holders.checkTask(holder, 'other'), { code: 'STACK_REFUSED' });
  for (const image of ['swarm.internal/bank/db:1', 'traefik:3'])
    assert.throws(() => api.holders.checkImageName(holder, image), { code: 'STACK_REFUSED' });

  await asAdmin('createService', { spec: serviceOf('shop', 'agent', BIND) });
  const closed = { code: 'UNCONFINED', message: /changes of the stack shop: its service shop_agent mounts \// };
  await assert.rejects(update(CI, { ...web, sticky: true }), closed);
  await assert.rejects(update(CI, serviceOf('shop', 'agent')), closed);
  await assert.rejects(ask(CI, 'removeSecret', { ref: 'shop_key' }), closed);
  assert.throws(() => api.holders.checkTask(holder, 'own'), closed);
  assert.throws(() => api.holders.checkImageName(holder, 'swarm.internal/shop/web:1'), closed);
  await asAdmin('removeService', { ref: 'shop_agent' });

  await update(callAs('admin'), powerful);
  await update(callAs('admin'), web);
  for (const more of [{ rollback: true }, { rollback: true, to_revision: 2 }])
    await assert.rejects(update(CI, web, more), { code: 'UNCONFINED' });
});

test('role deploy: while no version has run well, a failed update must not return to one with more rights', async () => {
  const { asAdmin, update } = await setUp();
  const idle = { mode: { replicated: { replicas: 0 } } };
  await asAdmin('createService', { spec: serviceOf('shop', 'tool', { ...idle, ...BIND }) });
  await update(callAs('admin'), serviceOf('shop', 'tool', idle));
  const failing = { ...container({ args: ['false'] }), update_config: { failure_action: 'rollback' } } as const;
  await assert.rejects(update(CI, serviceOf('shop', 'tool', failing)), { message: /would return to: it mounts \// });
});
