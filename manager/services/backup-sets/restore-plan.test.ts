import assert from 'node:assert/strict';
import test from 'node:test';
import { FEATURE_LEVEL } from '../../../lib/version.js';
import { listServiceViolations } from '../../../model/access/confinement.js';
import { formatCapabilityShare } from '../../../model/access/shares.js';
import { CONTAINED_CAPABILITIES } from '../../../model/service/capabilities.js';
import { STACK_LABEL } from '../../../model/labels.js';
import type { ContainerSpecInput } from '../../../proto/gen/swarm/v1/ContainerSpec.js';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import type { SetManifestInput } from '../../../proto/gen/swarm/v1/SetManifest.js';
import { getCodec } from '../../../proto/messages.js';
import {
  makeBackupTarget,
  makeCluster,
  makeNode,
  makeSecret,
  makeService,
  makeTask,
  makeVolume,
} from '../../../proto/objects.js';
import type { SetManifest } from '../../../proto/types.js';
import { createEmptyTables } from '../../store/kinds.js';
import type { BindKind } from './copy-binds.js';
import { planStackRestore, type StackRestoreOptions } from './restore-plan.js';

const labels = { [STACK_LABEL]: 'shop' };
const mounting = (...sources: string[]) => ({
  mounts: sources.map((source, at) => ({
    type: source.startsWith('/') ? ('bind' as const) : ('volume' as const),
    source,
    target: `/${at}`,
  })),
});
const service = (name: string, container: ContainerSpecInput = {}, spec: ServiceSpecInput = {}) =>
  makeService({
    id: name,
    spec: {
      name,
      labels,
      mode: { replicated: { replicas: 1 } },
      ...spec,
      task_template: { ...spec.task_template, container_spec: { image: 'app', ...container } },
    },
  });
const volume = (name: string, services: string[], node = 'lost') => ({
  id: name,
  name,
  services,
  node,
  policy: {},
  backup: { target: 'vault' },
});

function clusterOf(...hosts: string[]) {
  const view = createEmptyTables();
  view.clusters.put(makeCluster({ id: 'new', feature_level: FEATURE_LEVEL }));
  view.backupTargets.put(makeBackupTarget({ id: 'v', spec: { name: 'vault' } }));
  for (const id of hosts)
    view.nodes.put(
      makeNode({
        id,
        status: { state: 'ready' },
        description: { hostname: id, feature_level: FEATURE_LEVEL, resources: { nano_cpus: 4e9 } },
      }),
    );
  let ids = 0;
  const plan = (
    content: SetManifestInput,
    overrides: Partial<StackRestoreOptions> = {},
    binds: Record<string, BindKind> = {},
  ) =>
    planStackRestore(
      { view, now: 0, newId: () => `id${++ids}` },
      getCodec<object, SetManifest>('SetManifest').canonical({ set: { stack: 'shop' }, ...content }),
      {
        ...{ stack: 'shop', allow_egress: false, drop_constraints: false },
        ...overrides,
      },
      new Map(Object.entries(binds)),
    );
  return { view, plan };
}
const places = ({ volumes }: ReturnType<typeof planStackRestore>) =>
  volumes.map(({ record, nodeId }) => `${nodeId}:${record.name}`).sort();

test('volumes that tasks connect go to one node, and others spread', () => {
  const services = [
    service('a', mounting('xx', 'yy')),
    service('b', mounting('yy', 'zz')),
    service('c', mounting('own')),
  ];
  const volumes = [volume('xx', ['a']), volume('zz', ['b']), volume('yy', ['a', 'b']), volume('own', ['c'])];
  const plan = clusterOf('h1', 'h2').plan({ services, volumes });
  assert.deepEqual(places(plan), ['h1:xx', 'h1:yy', 'h1:zz', 'h2:own']);
  assert.equal(plan.replaces, false);
});

test('a smaller cluster says which copies of replicas it leaves out', () => {
  const services = [service('a', mounting('cache'), { mode: { global: {} } })];
  const plan = clusterOf('h2').plan({ services, volumes: [volume('cache', [], 'h1'), volume('cache', [], 'h2')] });
  assert.deepEqual(
    plan.volumes.map(({ source }) => source.node),
    ['h2'],
  );
  assert.match(plan.warnings.join(), /no node is left for the copy of cache that a replica had on h1/);
});

test('a constraint that names a lost host is refused, or dropped on request', () => {
  const services = [
    service('a', {}, { task_template: { placement: { constraints: ['node.hostname==lost', 'node.role==worker'] } } }),
  ];
  const { plan } = clusterOf('h1');
  assert.throws(() => plan({ services }), /a needs a node with node.hostname==lost\. .*--drop-constraints/);
  assert.throws(
    () => plan({ services }, { stack: 'shop-rehearsal', automatic: true }),
    /use "swarm stack restore --test --drop-constraints shop"/,
  );
  assert.deepEqual(
    plan({ services }, { drop_constraints: true }).services[0]!.spec.task_template.placement?.constraints,
    ['node.role==worker'],
  );
});

test('a refusal names the node that meets a constraint, if that takes no tasks', () => {
  const { view, plan } = clusterOf('h1');
  view.nodes.put(makeNode({ id: 'h2', status: { state: 'down' }, description: { hostname: 'h2' } }));
  const services = [service('a', {}, { task_template: { placement: { constraints: ['node.hostname==h2'] } } })];
  assert.throws(() => plan({ services }), /h2 is such a node, but takes no tasks now/);
});

test('a plan does not miss a volume in memory, and names a volume with o: bind by its folder', () => {
  const withOptions = (source: string, options: Record<string, string>) => ({
    type: 'volume' as const,
    source,
    target: `/${source}`,
    volume_options: { driver_config: { name: 'local', options } },
  });
  const mounts = [
    withOptions('cache', { type: 'tmpfs', device: 'tmpfs' }),
    withOptions('db', { type: 'none', o: 'bind', device: '/srv/db' }),
    ...mounting('files').mounts,
  ];
  const { warnings } = clusterOf('h1').plan({ services: [service('a', { mounts })] });
  assert.deepEqual(
    warnings.map((warning) => warning.split('. ')[0]),
    ['the volume files is not in the set', '/srv/db belongs to a host, and is not in the set'],
  );
});

test('a secret that has changed comes back as a new version, once', () => {
  const secret = (id: string, text: string) =>
    makeSecret({ id, spec: { name: 'shop_key', labels, data: Buffer.from(text) } });
  const { view, plan } = clusterOf('h1');
  view.secrets.put(secret('present', 'rotated'));
  const secrets = [{ secret_id: 'old', secret_name: 'shop_key', file: { name: 'key', uid: '0', gid: '0' } }];
  const set = { services: [service('a', { secrets })], secrets: [secret('old', 'former')] };
  const {
    creations: [created],
    services,
  } = plan(set);
  assert.ok(created?.kind === 'secret');
  assert.deepEqual([created.object.spec.name, String(created.object.spec.data)], ['shop_key.v2', 'former']);
  assert.equal(services[0]!.spec.task_template.container_spec.secrets[0]!.secret_id, created.object.id);
  view.secrets.put(created.object);
  assert.deepEqual(plan(set).creations, []);
});

test('a finished job runs again only to fill a volume that the set lacks', () => {
  const job = (name: string) => ({
    ...service(name, mounting(name), { mode: { replicated_job: {} } }),
    run_skipped: true,
  });
  const { services } = clusterOf('h1').plan({ services: [job('db'), job('assets')], volumes: [volume('db', ['db'])] });
  assert.deepEqual(
    services.map(({ run_skipped }) => run_skipped),
    [true, false],
  );
});

test("a copy reaches none of the original's data, visitors or schedules", () => {
  const nfs = {
    type: 'volume',
    source: 'media',
    target: '/media',
    volume_options: { driver_config: { name: 'local', options: { type: 'nfs' } } },
  } as const;
  const web = service(
    'shop_web',
    { mounts: [...mounting('{{.Service.Name}}-{{.Task.Slot}}', '/srv/data', '/var/run/docker.sock').mounts, nfs] },
    {
      labels: { ...labels, 'traefik.enable': 'true' },
      routes: [{ host: 'shop.example.com', port: 3000 }],
      stack_backup: { target: 'vault' },
      task_template: { ready: { path: '/up' }, networks: [{ target: 'host' }] },
    },
  );
  const mail = service('shop_mail', mounting('outbox'), { mode: { replicated_job: {} }, schedule: '@daily' });
  const plan = clusterOf('h1').plan(
    { services: [web, mail], volumes: [volume('shop_web-1', ['shop_web'])] },
    { stack: 'try' },
    { '/srv/data': 'folder' },
  );
  const [{ spec }, job] = [plan.services[0]!, plan.services[1]!];
  assert.deepEqual(
    spec.task_template.container_spec.mounts.map((mount) => [
      mount.source,
      mount.read_only,
      mount.volume_options?.driver_config ?? null,
    ]),
    [
      ['try_ext-{{.Service.Name}}-{{.Task.Slot}}', false, null],
      ['/srv/data', true, null],
      ['try_ext-media', false, null],
    ],
  );
  assert.deepEqual(places(plan), ['h1:try_ext-try_web-1']);
  assert.deepEqual(
    [spec.routes, spec.stack_backup, spec.labels['traefik.enable'], spec.task_template.ready?.port],
    [[], null, undefined, 3000],
  );
  assert.match(plan.warnings.join(), /\/srv\/data belongs to a host, and is not in the set/);
  assert.deepEqual([job.spec.schedule, job.run_skipped], ['', true]);
  assert.deepEqual(plan.steps[0], { kind: 'network', name: 'try_isolated', action: 'create', detail: 'internal' });
});

test('a copy has no way to its host, its devices or its log server', () => {
  const radio = service(
    'shop_radio',
    {
      privileged: true,
      devices: [{ path_on_host: '/dev/ttyUSB0' }],
      device_cgroup_rules: ['c 188:* rwm'],
      device_requests: [{ count: -1, capabilities: [{ values: ['gpu'] }] }],
      ...{ pid_mode: 'host', ipc_mode: 'host', userns_mode: 'host', cgroupns_mode: 'host', cgroup_parent: 'shop' },
      ...{ runtime: 'nvidia', annotations: { 'cdi.k8s.io/gpu': 'nvidia.com/gpu=all' }, oom_score_adj: -900 },
      privileges: { seccomp: { mode: 'seccomp_unconfined' }, no_new_privileges: true },
      mounts: [{ type: 'bind', source: '/srv', target: '/srv', bind_options: { read_only_non_recursive: true } }],
    },
    { task_template: { log_driver: { name: 'syslog', options: { 'syslog-address': 'udp://logs.example.com' } } } },
  );
  const vpn = service('shop_vpn', { capability_add: ['CAP_NET_ADMIN', 'CAP_SYS_MODULE'], runtime: 'runsc' });
  const all = service('shop_all', { capability_add: ['ALL'], capability_drop: ['CAP_NET_RAW'] });
  const plan = clusterOf('h1').plan({ services: [radio, vpn, all] }, { stack: 'try' }, { '/srv': 'folder' });
  const [first, second, third] = plan.services.map(({ spec }) => spec.task_template.container_spec);
  assert.deepEqual(
    listServiceViolations(plan.services[0]!.spec, [
      'path:/srv:ro',
      ...CONTAINED_CAPABILITIES.map(formatCapabilityShare),
    ]),
    [],
  );
  assert.deepEqual(
    [first!.privileges?.no_new_privileges, first!.mounts[0]!.bind_options?.read_only_non_recursive],
    [true, false],
  );
  assert.deepEqual([second!.capability_add, second!.runtime], [['CAP_NET_ADMIN'], 'runsc']);
  assert.doesNotMatch([first!, third!].flatMap((each) => each.capability_add).join(), /ALL|SYS_ADMIN|RAWIO|MODULE/);
  assert.ok(third!.capability_add.includes('CAP_NET_ADMIN') && !third!.capability_add.includes('CAP_NET_RAW'));
  assert.match(plan.warnings.join(), /try_radio does not get privileged mode, the device \/dev\/ttyUSB0, /);
});

test('a copy gets no path of a host that has a socket, or where another service may create one', () => {
  const binds = {
    '/srv/mysql': 'socket',
    '/srv/db/run': 'folder',
    '/srv/site': 'folder',
    '/srv/db/conf': 'file',
  } as const;
  const web = service('shop_web', mounting(...Object.keys(binds), '/srv/unknown', '/etc/db.sock', '/etc/localtime'));
  const plan = clusterOf('h1').plan(
    { services: [web, service('shop_db', mounting('/srv/db'))] },
    { stack: 'try' },
    binds,
  );
  assert.deepEqual(
    plan.services[0]!.spec.task_template.container_spec.mounts.map(({ source }) => source),
    ['/srv/site', '/srv/db/conf', '/etc/localtime'],
  );
  assert.match(plan.warnings.join(), /try_web does not get \/srv\/db\/run of its host: shop_db mounts it writable/);
});

test('the plan does not promise a pushed image whose tag is in use', () => {
  const { view, plan } = clusterOf('h1');
  const web = service('shop_web', { image: 'mine:latest', never_pull: true });
  const set = { services: [web], images: [{ name: 'mine:latest' }] };
  assert.deepEqual([plan(set).steps[0]?.action, plan(set).warnings], ['load', []]);
  view.services.put(web);
  assert.equal(plan(set).steps[0]?.action, 'keep');
  assert.match(plan(set).warnings.join(), /mine:latest is in use.* the newer image runs on the restored data/);
});

test('a copy never replaces another stack, and a restore never takes the name of its service', () => {
  const { view, plan } = clusterOf('h1');
  view.services.put(service('shop_web', {}, { labels: { [STACK_LABEL]: 'blog' } }));
  assert.throws(
    () => plan({ services: [service('shop_web')] }, { stack: 'blog' }),
    /the stack blog exists, and is no copy/,
  );
  assert.throws(() => plan({ services: [service('shop_web')] }), /shop_web.* already exists/);
});

test('a copy gets the stored variables under its own name, also those that no service has', () => {
  const secrets = ['KEY', 'TAG'].map((id) =>
    makeSecret({ id, spec: { name: `shop/${id}.v4`, data: Buffer.from(id) } }),
  );
  const services = [
    service('shop_web', { variables: [{ name: 'KEY', secret_id: 'KEY', secret_name: 'shop/KEY.v4' }] }),
  ];
  const { creations, variables } = clusterOf('h1').plan(
    { services, secrets, variables: { secret_ids: ['KEY', 'TAG'] } },
    { stack: 'copy' },
  );
  const made = creations.flatMap(({ kind, object }) => (kind === 'secret' ? object : []));
  assert.deepEqual(
    made.map(({ spec }) => `${spec.name} ${spec.data.toString()}`),
    ['copy/KEY.v1 KEY', 'copy/TAG.v1 TAG'],
  );
  assert.deepEqual(
    variables?.secret_ids,
    made.map(({ id }) => id),
  );
});

test('the members of a clustered store get different nodes, even if other volumes make those look fuller', () => {
  const members = service('kv', mounting('kv-{{.Task.Slot}}'), { mode: { replicated: { replicas: 2 } } });
  const volumes = [volume('own', ['app'], 'h2'), volume('kv-1', ['kv'], 'h1'), volume('kv-2', ['kv'])];
  const plan = clusterOf('h1', 'h2').plan({ services: [service('app', mounting('own')), members], volumes });
  assert.deepEqual(places(plan), ['h1:kv-1', 'h2:kv-2', 'h2:own']);
});

const onePerNode = (replicas: number) =>
  service('shop_kv', mounting('shop_kv-{{.Task.Slot}}'), {
    mode: { replicated: { replicas } },
    task_template: { placement: { max_replicas: 1 } },
  });
const memberVolumes = (...nodes: string[]) => nodes.map((node, at) => volume(`shop_kv-${at + 1}`, ['shop_kv'], node));
const threeCpus = { resources: { reservations: { nano_cpus: 3e9 } } };

test('without room for a task beside its volume, a test is refused and a restore warns', () => {
  const set = { services: [onePerNode(3)], volumes: memberVolumes('h1', 'h2', 'h3') };
  const { plan } = clusterOf('h1', 'h2');
  assert.throws(
    () => plan(set, { stack: 'shop-rehearsal' }),
    /room for the tasks that need shop-rehearsal_kv-3: h1 cannot take .*max replicas per node: 1 of 1/,
  );
  for (const stack of ['shop', 'copy'])
    assert.match(plan(set, { stack }).warnings.join(), /_kv-3: h1 cannot take .*"swarm volume move"/);
  assert.doesNotMatch(plan({ ...set, services: [{ ...onePerNode(3), stopped: true }] }).warnings.join(), /room/);
  assert.deepEqual(clusterOf('h1', 'h2', 'h3').plan(set, { stack: 'shop-rehearsal' }).warnings, []);
});

test('volumes whose tasks exclude each other by a host port or by reservations get different nodes', () => {
  const hostPort: ServiceSpecInput = {
    endpoint_spec: { ports: [{ publish_mode: 'host', published_port: 80, target_port: 80 }] },
  };
  const replicas = { mode: { replicated: { replicas: 2 } } };
  for (const spec of [hostPort, { task_template: threeCpus }]) {
    const services = [
      service('shop_kv', mounting('shop_kv-{{.Task.Slot}}'), { ...replicas, ...spec, quorum: { disabled: true } }),
    ];
    const plan = clusterOf('h1', 'h2').plan({ services, volumes: memberVolumes('h1', 'h1') });
    assert.deepEqual([places(plan), plan.warnings], [['h1:shop_kv-1', 'h2:shop_kv-2'], []]);
  }
});

test("the original's tasks take room from a copy, but not from the restore that replaces them", () => {
  const { view, plan } = clusterOf('h1', 'h2');
  const db = service('shop_db', mounting('shop_data'), { task_template: threeCpus });
  view.tasks.put(
    makeTask({
      ...{ id: 'db.1', node_id: 'h1', service_labels: labels, spec: db.spec.task_template },
      ...{ desired_state: 'running', status: { state: 'running' } },
    } as const),
  );
  const set = { services: [db], volumes: [volume('shop_data', ['shop_db'], 'h1')] };
  assert.deepEqual(places(plan(set)), ['h1:shop_data']);
  assert.deepEqual(places(plan(set, { stack: 'shop-rehearsal' })), ['h2:shop-rehearsal_data']);
});

test('a volume that needs another node does not take the room of one that can stay', () => {
  const { view, plan } = clusterOf('h1', 'h2');
  view.volumes.put(makeVolume({ id: 'shop_kv-2', name: 'shop_kv-2', node_id: 'h1', services: ['shop_kv'] }));
  const set = { services: [onePerNode(2)], volumes: memberVolumes('h1', 'lost') };
  assert.deepEqual(places(plan(set)), ['h1:shop_kv-2', 'h2:shop_kv-1']);
});
