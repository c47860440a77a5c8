// Tier: promises
/** Tests `save` with a fake Docker Swarm, and `load` with the control API of a real manager. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { createServer } from 'node:http';
import { dirname, join } from 'node:path';
import test, { afterEach, beforeEach } from 'node:test';
import { SystemClock } from '../../lib/clock.js';
import type { Io } from '../app.js';
import { parseSocketPath } from '../connect.js';
import { FakeSwarm, type Result } from '../testing/fake-swarm.js';
import { decodeSwarm } from './docker-swarm.js';
import { withInMemoryManager } from './trial.js';

let fake: FakeSwarm;
beforeEach(async () => {
  fake = await FakeSwarm.start();
});
afterEach(() => fake.stop());

const clock = new SystemClock();
const node = (Hostname: string, Addr: string, Labels = {}, State = 'ready') => ({
  ID: `${Hostname}-${State}`,
  Spec: { Role: 'worker', Availability: 'active', Labels },
  Description: { Hostname },
  Status: { State, Addr },
});
const manager = (addr: string) => ({
  ...node('h1', '0.0.0.0'),
  Spec: { Role: 'manager', Availability: 'active' },
  ManagerStatus: { Addr: `${addr}:2377` },
});
const network = (Name: string, subnets: string[], more = {}) => ({
  Id: `${Name}-id`,
  Name,
  Driver: 'overlay',
  IPAM: { Driver: 'default', Config: subnets.map((Subnet) => ({ Subnet })) },
  Options: { 'com.docker.network.driver.overlay.vxlanid_list': '4096' },
  ...more,
});
const ingress = (subnet = '10.0.0.0/24', more = {}) => network('ingress', [subnet], { Ingress: true, ...more });
const service = (Name: string, container = {}, Ports: object[] = []) => ({
  ID: `${Name}-id`,
  Spec: { Name, TaskTemplate: { ContainerSpec: { Image: 'i', ...container } }, EndpointSpec: { Ports } },
});
const publishing = (Name: string, PublishedPort: number, Protocol = 'tcp') =>
  service(Name, {}, [{ TargetPort: 80, PublishedPort, Protocol, PublishMode: 'ingress' }]);
const ENCRYPTED = { Options: { encrypted: '' } };

/** Saves a Docker Swarm whose engine has these answers, by path. `out` is the file. */
async function save(more: Record<string, unknown>, io: Partial<Io> = {}): Promise<Result> {
  const answers: Record<string, unknown> = {
    info: { Swarm: { LocalNodeState: 'active', ControlAvailable: true } },
    swarm: {},
    nodes: [manager('192.0.2.1'), node('h2', '198.51.100.2')],
    networks: [ingress()],
    ...more,
  };
  const docker = createServer(({ url = '' }, response) =>
    response.end(JSON.stringify(answers[url.replace(/\?.*/, '').slice(1)] ?? [])),
  );
  const socket = join(fake.dir, 'engine.sock');
  await once(docker.listen(socket), 'listening');
  try {
    return await fake.swarm(['migrate', 'save', '--engine', `unix://${socket}`, '-'], { clock, ...io });
  } finally {
    await once(docker.close(), 'close');
  }
}

/** Runs commands on a new swarm of one host. Any file that they read has the text `file`. */
function inNewSwarm(file: string, use: (swarm: (line: string) => Promise<Result>) => Promise<void>): Promise<void> {
  const addressing = { default_addr_pool: [], subnet_size: 0, data_path_port: 0 };
  const hosts = [{ hostname: 'h1', addr: '192.0.2.1', isManager: true, availability: 'active' as const }];
  return withInMemoryManager(fake.io(), { addressing, hosts }, (SWARM_HOST) =>
    use((line) =>
      fake.swarm(line.split(' '), {
        clock,
        env: { SWARM_HOST },
        readBytes: () => Buffer.from(file),
        readLine: () => Promise.resolve('y'),
      }),
    ),
  );
}

test('migrate save: reports what load would refuse, of every kind of object, and still writes the file', async () => {
  const { code, out, err } = await save({
    swarm: { DataPathPort: 7789 },
    nodes: [manager('192.0.2.1'), node('h2', '198.51.100.2', { 'swarm.read': 'maybe', '': 'x' })],
    networks: [
      ingress(),
      network('lan', [], { Driver: 'macvlan' }),
      network('two', ['10.1.0.0/24', '10.2.0.0/24']),
      network('of-manager', ['192.0.2.0/24']),
      network('of-worker', ['198.51.100.0/24']),
      network('fine', ['10.0.1.0/24']),
    ],
    configs: [{ ID: 'c', Spec: { Name: 'page', Data: btoa('{{ nonsense'), Templating: { Name: 'golang' } } }],
    services: [
      publishing('raft', 2377),
      publishing('vxlan', 7789, 'udp'),
      service('caps', { CapabilityAdd: ['CAP_NONSENSE'] }),
      publishing('web', 80),
      service('odd', { Secrets: [{ SecretName: 'gone', File: { Name: 'gone' } }] }),
    ],
  });
  const refused = [...err.matchAll(/^ {2}Error: (\S+ \S+): /gm)].map(([, what]) => what);
  const networks = ['lan', 'of-manager', 'of-worker', 'two'].map((name) => `network ${name}`);
  const services = ['caps', 'odd', 'raft', 'vxlan'].map((name) => `service ${name}`);
  assert.deepEqual(refused, [...networks, 'config page', 'labels h2', ...services], err);
  assert.match(err, /network lan: network driver "macvlan" is not supported/);
  assert.match(err, /Do not leave the Docker Swarm yet\.\n$/);
  assert.deepEqual([code, decodeSwarm(Buffer.from(out), '-').networks.length], [1, 6]);
  assert.deepEqual(fake.requests, [], 'a swarm that runs on this host is left alone');
});

test('migrate save: passes with warnings if load would, also for secrets that users must create by hand', async () => {
  const job = service('once');
  const { code, err } = await save({
    nodes: [manager('10.0.0.5'), node('h2', '10.0.0.6', { a: '1' }), node('h2', '10.0.0.7', { b: '2' }, 'down')],
    secrets: [{ ID: 's', Spec: { Name: 'pw', Driver: { Name: 'vault' } } }],
    networks: [ingress('10.0.0.0/25'), network('first', ['10.0.1.0/24'])],
    services: [
      service('web', { Secrets: [{ SecretName: 'pw', File: { Name: 'pw', UID: '0', GID: '0' } }] }),
      { ...job, Spec: { ...job.Spec, Mode: { GlobalJob: {} } } },
    ],
  });
  assert.equal(code, 0, err);
  assert.match(err, /^ {2}Warning: service once is left out: it is a job/m);
  assert.match(
    err,
    /^ {2}Warning: ingress network ingress cannot keep the subnet 10\.0\.0\.0\/25, .* at 10\.0\.0\.[56]$/m,
  );
  assert.match(err, /has passed\.\n$/);
});

/** Saves a Docker Swarm of three hosts, each of which runs a replica of the service `web`. */
function saveReplicas(template: object, Labels = {}): Promise<Result> {
  const machine = {
    Platform: { Architecture: 'x86_64', OS: 'linux' },
    Resources: { NanoCPUs: 2e9, MemoryBytes: 2 ** 31 },
    Engine: { Labels: { disk: 'ssd' }, Plugins: [{ Type: 'Volume', Name: 'rexray' }] },
  };
  const nodes = [manager('192.0.2.1'), node('h2', '192.0.2.2'), node('h3', '192.0.2.3')].map((each) => ({
    ...each,
    Description: { ...each.Description, ...machine },
  }));
  const { ID, Spec } = publishing('web', 80);
  const TaskTemplate = { ...Spec.TaskTemplate, ...template };
  return save({
    nodes,
    networks: [ingress(), network('back', ['10.0.1.0/24'], ENCRYPTED)],
    services: [{ ID, Spec: { ...Spec, Labels, TaskTemplate, Mode: { Replicated: { Replicas: 3 } } } }],
    tasks: nodes.map((each) => ({ ServiceID: ID, NodeID: each.ID, Status: { State: 'running' } })),
  });
}
const volume = (Source: string, Target: string, more = {}) => ({ Type: 'volume', Source, Target, ...more });

test('migrate: replicas with a copy of their volumes on each host keep that, without a warning', async () => {
  const Mounts = [
    volume('uploads', '/app/uploads'),
    volume('state', '/data'),
    volume('remote', '/remote', { VolumeOptions: { DriverConfig: { Name: 'rexray' } } }),
    { Type: 'bind', Source: '/etc/app', Target: '/etc/app', ReadOnly: true },
  ];
  const saved = await saveReplicas({
    ContainerSpec: { Image: 'i', Mounts },
    Networks: [{ Target: 'back-id' }],
    Resources: { Reservations: { NanoCPUs: 2e9 } },
    Placement: { Constraints: ['engine.labels.disk==ssd'], Platforms: [{ Architecture: 'amd64', OS: 'linux' }] },
  });
  assert.doesNotMatch(saved.err, /reports/);
  assert.equal(saved.code, 0);
  await inNewSwarm(saved.out, async (swarm) => {
    await swarm('migrate load -d f');
    const { out } = await swarm('service inspect --pretty web');
    assert.equal(out.match(/Shared:\s+no, each node has its own copy/g)?.length, 2, out);
  });
});

test('migrate save: fails if load would leave a service down, or on fewer hosts', async () => {
  const database = { ContainerSpec: { Image: 'i', Args: ['serve'], Mounts: [volume('db', '/var/lib/mysql')] } };
  const table: [object, RegExp][] = [
    [database, /each have a copy of db, and would share one here.* label swarm\.volume\.db\.shared=false/],
    [{ Placement: { Constraints: ['node.id==gone'] } }, /it runs on h1, h2, h3, and only 0 of 3 tasks would start/],
    [{ Runtime: 'plugin' }, /plugin/],
  ];
  for (const [template, reason] of table) {
    const { code, err } = await saveReplicas(template);
    assert.match(/^ {2}Error: service web: .*/m.exec(err)?.[0] ?? err, reason);
    assert.deepEqual([code, err.endsWith('Do not leave the Docker Swarm yet.\n')], [1, true]);
  }
  const labeled = await saveReplicas(database, { 'swarm.volume.db.shared': 'false' });
  assert.equal(labeled.code, 0, labeled.err);
});

test('migrate save: fails if the trial cannot start, and says why', async () => {
  const missing = await save({}, { trialManager: [join(fake.dir, 'missing')] });
  assert.match(missing.err, /^Error: the file is not checked, .* did not start: .*ENOENT/m);
  const port = await save({ swarm: { DataPathPort: 80 } });
  assert.match(port.err, /did not start: Datapath port number is not in valid range/);
  assert.deepEqual([missing.code, port.code], [1, 1]);
});

test('migrate: the manager of a trial leaves nothing behind', async () => {
  const setup = { addressing: { default_addr_pool: [], subnet_size: 0, data_path_port: 0 }, hosts: [] };
  const host = await withInMemoryManager(fake.io(), setup, (host) => Promise.resolve(host));
  assert.equal(existsSync(dirname(parseSocketPath(host))), false);
});

test('migrate load: an encrypted ingress network with its own name and subnet is carried over, once', async () => {
  const mesh = ingress('10.77.0.0/20', { Name: 'mesh', ...ENCRYPTED });
  const saved = await save({ networks: [mesh, network('back', ['10.0.0.0/24'])], services: [publishing('web', 80)] });
  assert.equal(saved.code, 0, saved.err);
  await inNewSwarm(saved.out, async (swarm) => {
    const { out: plan } = await swarm('migrate load --plan f');
    assert.match(plan, /^removal +ingress .*\nnetwork +mesh +10\.77\.0\.0\/20, ingress, encrypted\n/m);
    const { code, out } = await swarm('migrate load -d f');
    const steps = 'Removed network ingress\nCreated network mesh\nCreated network back\nCreated service web\n';
    assert.deepEqual([code, out], [0, steps]);
    assert.match((await swarm('network inspect mesh')).out, /"encrypted"/);
    assert.doesNotMatch((await swarm('migrate load -d f')).err, /ingress/);
  });
});

test("migrate load: the ingress network stays if it is like Docker's, and makes way if Docker had none", async () => {
  const table: [object[], string][] = [
    [[ingress(), network('back', ['10.0.1.0/24'])], 'Created network back\n'],
    [[network('back', ['10.255.0.0/24'])], 'Removed network ingress\nCreated network back\nCreated network ingress\n'],
  ];
  for (const [networks, steps] of table)
    await inNewSwarm((await save({ networks })).out, async (swarm) => {
      const { code, out } = await swarm('migrate load -d f');
      assert.deepEqual([code, out], [0, steps]);
    });
});

test('migrate load: an ingress network that is in use or made by hand stays, and the differences are named', async () => {
  const { out: file } = await save({ networks: [ingress('10.77.0.0/20', ENCRYPTED)] });
  await inNewSwarm(file, async (swarm) => {
    await swarm('service create -d --no-resolve-image --name other -p 81:80 i');
    const used = await swarm('migrate load -d f');
    assert.match(used.err, /services publish ports through it\. .* it is not encrypted, and does not have .* 10\.77/);
    await swarm('service rm other');
    await swarm('network rm ingress');
    await swarm('network create --ingress --subnet 10.88.0.0/24 ingress');
    const own = await swarm('migrate load -d f');
    assert.match(own.err, /it is not the one of "swarm init"\. .* it is not encrypted/);
    assert.equal(used.out + own.out, '');
  });
});
