// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import type { Millis } from '../../../lib/clock.js';
import type { Task } from '../../../proto/types.js';
import { haproxyImage } from '../../images/haproxy.js';
import { loadImage } from '../../images/load.js';
import { pause, until } from '../../lab/run.js';
import { Load } from '../../load/load.js';
import { loadProbeImage, PROBE_IMAGE } from '../../load/probe-image.js';
import { describe } from '../../load/report.js';
import { Curl } from '../../routes/curl.js';
import { available } from '../available.js';
import { Cluster, type ContainerFacts } from '../cluster.js';
import { hostOf, HTTP } from '../probe.js';

const HOSTS = ['h1', 'h2', 'h3', 'h4', 'h5'];
const MANAGERS = ['h1', 'h2', 'h3'];
const CLIENT_HOST = 'h2';
/** Each has a database and a site. They stall together to save time, and are too few to suspend evictions. */
const DATABASE_HOSTS = [
  { host: 'h3', daemon: 'engine' },
  { host: 'h4', daemon: 'swarmd' },
] as const;
const CONTAINERD_HOST = 'h5';

const LEADER_STALL: Millis = 10_000;
const DATABASE_STALL: Millis = 40_000;
/** The promise is about a minute. The rest is for a busy machine. */
const UNHEALTHY_WITHIN: Millis = 100_000;
/** The timeout is far below the stall, so that a request fails if it is only held until the node returns. */
const PACE = { rate: 5, timeout: 10_000 };
const UNHEALTHY = new RegExp(`node ${CONTAINERD_HOST} cannot start containers.*\\n.*containerd`);
const IDLE = ['--stop-signal', 'SIGKILL', 'busybox', 'sleep', '1d'];

const pinTo = (host: string): string[] => ['--constraint', `node.hostname==${host}`];
const avoid = (host: string): string[] => ['--constraint', `node.hostname!=${host}`];

test('stalled daemons: working containers keep running, and keep their traffic', async (t) => {
  const proxy = await available(t, haproxyImage());
  if (!proxy) return;
  const cluster = await Cluster.up(t, HOSTS.length, HOSTS.length, MANAGERS.length);
  const { lab } = cluster;
  const probeHosts = [CLIENT_HOST, ...DATABASE_HOSTS.map(({ host }) => host)];
  await Promise.all([loadImage(lab, proxy), loadProbeImage(lab, probeHosts)]);
  await createApplication(cluster);

  await t.test("the leader's swarmd stalls for 10 s, and no container is replaced", () => stallLeader(cluster));

  // A hung containerd takes a minute to show, so it overlaps the stalls of the databases' hosts.
  await lab.signal(CONTAINERD_HOST, 'containerd', 'SIGSTOP');
  const stoppedAt = performance.now();
  const elsewhere = DATABASE_HOSTS.flatMap(({ host }) => avoid(host));
  await createService(cluster, 'queue', '--detach', '--replicas', '3', ...elsewhere, ...IDLE);
  await cluster.until('a task is assigned to the hung node', () => listTasksOnHungNode(cluster).length > 0);

  await t.test('swarmd and dockerd stall for 40 s, and clients keep reaching the databases and sites', () =>
    stallDatabaseHosts(cluster),
  );

  await t.test('a node whose containerd hangs is named, and gets no tasks until it continues', async () => {
    const isNamed = async (): Promise<boolean> => {
      const { stdout } = await cluster.trySwarm('status');
      if (UNHEALTHY.test(stdout)) return true;
      assert.ok(performance.now() - stoppedAt < UNHEALTHY_WITHIN, `status still says: ${stdout}`);
      return false;
    };
    await until('status names the node', isNamed, { everyMs: 1000 });
    await cluster.until('its task runs on another node', () => cluster.running('queue').length === 3);

    const before = listTasksOnHungNode(cluster).map(({ id }) => id);
    await cluster.swarm('service', 'scale', 'queue=4');
    const after = listTasksOnHungNode(cluster).filter(({ id }) => !before.includes(id));
    assert.deepEqual(after, [], 'it has the fewest tasks, and still gets none');

    await lab.signal(CONTAINERD_HOST, 'containerd', 'SIGCONT');
    const isHealthy = async (): Promise<boolean> => !UNHEALTHY.test((await cluster.trySwarm('status')).stdout);
    await until('status no longer names it', isHealthy, { everyMs: 1000 });
    await cluster.swarm('service', 'scale', 'queue=5');
    await until('the engines run five containers, one of them on that node', async () => {
      const lists = await Promise.all(HOSTS.map((host) => cluster.containers(host, 'queue')));
      const counts = lists.map((list) => list.filter(({ running }) => running).length);
      return counts.join() === '2,2,0,0,1';
    });
  });
});

function createService(cluster: Cluster, name: string, ...args: string[]): Promise<string> {
  return cluster.swarm('service', 'create', '--name', name, '--no-resolve-image', '--update-monitor', '1s', ...args);
}

/** The probe's server stands in for a database: only its volume, its name and its port matter here. */
async function createApplication(cluster: Cluster): Promise<void> {
  await cluster.swarm('network', 'create', 'back');
  await Promise.all([
    createService(cluster, 'web', '--replicas', String(HOSTS.length), ...IDLE),
    createService(cluster, 'client', '--network', 'back', ...pinTo(CLIENT_HOST), PROBE_IMAGE),
    ...DATABASE_HOSTS.flatMap(({ host }) => {
      const volume = ['--mount', `type=volume,source=data-${host},target=/data`];
      const route = ['--route', `${host}.test:${HTTP},tls=none`];
      return [
        createService(cluster, `db-${host}`, '--network', 'back', ...volume, ...pinTo(host), PROBE_IMAGE),
        createService(cluster, `site-${host}`, ...route, ...pinTo(host), PROBE_IMAGE),
      ];
    }),
  ]);
  const curl = new Curl(cluster, CLIENT_HOST, CLIENT_HOST);
  for (const { host } of DATABASE_HOSTS) await curl.until(200, `http://${host}.test/`);
}

/** Asks the engines. */
async function listContainers(cluster: Cluster, hosts: string[], services: string[]): Promise<ContainerFacts[]> {
  const lists = hosts.flatMap((host) => services.map((service) => cluster.containers(host, service)));
  return (await Promise.all(lists)).flat();
}

function listTasksOnHungNode(cluster: Cluster): Task[] {
  return cluster.tasks('queue').filter(({ node_id }) => node_id === cluster.node(CONTAINERD_HOST).id);
}

async function stallLeader(cluster: Cluster): Promise<void> {
  const { lab } = cluster;
  const leader = await cluster.agreed(MANAGERS);
  const services = cluster.services.map(({ spec }) => spec.name);
  const before = await listContainers(cluster, HOSTS, services);
  assert.equal((await cluster.containers(leader, 'web')).length, 1, 'the leader has a task that could be replaced');

  await lab.signal(leader, 'swarmd', 'SIGSTOP');
  await pause(LEADER_STALL);
  await lab.signal(leader, 'swarmd', 'SIGCONT');

  await cluster.agreed(MANAGERS);
  // Once the node runs a new task, it has also received any earlier order to stop one.
  await createService(cluster, 'later', ...pinTo(leader), ...IDLE);
  assert.deepEqual(await listContainers(cluster, HOSTS, services), before);
  await cluster.swarm('service', 'rm', 'web', 'later');
  await until('their containers are gone', async () => {
    return (await listContainers(cluster, HOSTS, ['web', 'later'])).length === 0;
  });
}

/** Each request has a new connection, and those to a database look up its name. */
function startClients(cluster: Cluster): Promise<Load[]> {
  const { lab } = cluster;
  const client = must(cluster.running('client')[0], 'the task of the client');
  const container = must(client.status.container_status, 'its container').container_id;
  const proxy = `http://${cluster.address(CLIENT_HOST)}/`;
  return Promise.all(
    DATABASE_HOSTS.flatMap(({ host }) => [
      Load.start(lab, hostOf(cluster, client), { url: `http://db-${host}:${HTTP}/`, ...PACE }, container),
      Load.start(lab, CLIENT_HOST, { url: proxy, site: `${host}.test`, ...PACE }),
    ]),
  );
}

async function stallDatabaseHosts(cluster: Cluster): Promise<void> {
  const hosts = DATABASE_HOSTS.map(({ host }) => host);
  const services = hosts.flatMap((host) => [`db-${host}`, `site-${host}`]);
  const signalAll = (signal: NodeJS.Signals): Promise<string[]> =>
    Promise.all(DATABASE_HOSTS.map(({ host, daemon }) => cluster.lab.signal(host, daemon, signal)));
  const waitForState = (state: string): Promise<void> =>
    cluster.until(`both nodes are ${state}`, () => hosts.every((host) => cluster.node(host).status.state === state));
  const before = await listContainers(cluster, hosts, services);
  const loads = await startClients(cluster);
  const sendMore = (): Promise<void[]> => Promise.all(loads.map((load) => load.more(3)));

  await signalAll('SIGSTOP');
  await Promise.all([pause(DATABASE_STALL), waitForState('down').then(sendMore)]);
  await signalAll('SIGCONT');
  await waitForState('ready');
  await cluster.until('their tasks are reported again', () =>
    services.every((service) => cluster.running(service).some(({ status }) => !status.unheard)),
  );
  await sendMore();

  const summaries = await Promise.all(loads.map((load) => load.stop()));
  const failures = summaries.flatMap((each, index) => (each.failed > 0 ? `${services[index]}: ${describe(each)}` : []));
  assert.equal(failures.length, 0, failures.join('\n'));
  assert.deepEqual(await listContainers(cluster, hosts, services), before);
}
