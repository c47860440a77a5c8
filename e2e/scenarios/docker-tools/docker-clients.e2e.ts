// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Task } from '../../../proto/types.js';
import { show } from '../../lab/patience.js';
import { until } from '../../lab/run.js';
import { Cluster } from '../cluster.js';

const SOCKET = 'unix:///run/swarm/docker.sock';
const API = 'http://127.0.0.1:9090/api/v1/targets';
const ROLES = ['nodes', 'services', 'tasks'] as const;
/** Nothing answers the scrapes. Only the discovered targets count. */
const DAY = '1d';
/** Prometheus uses this port for a service without published ports. */
const DEFAULT_PORT = 80;

const SERVICES: Readonly<Record<string, readonly string[]>> = {
  direct: ['--network', 'app', '--publish', 'mode=host,published=8181,target=80'],
  mesh: ['--network', 'app', '--publish', '8182:80'],
  published: ['--publish', '8183:80'], // without its own network
  'round-robin': ['--network', 'app', '--endpoint-mode', 'dnsrr'],
  everywhere: ['--mode', 'global'],
  'on-the-host': ['--network', 'host'], // for such a service, Docker reports an address that Prometheus cannot parse
};

interface Answer {
  data: { activeTargets: { scrapePool: string; discoveredLabels: Record<string, string> }[] };
}

const withoutPrefix = (address = ''): string => address.replace(/\/\d+$/, '');

test('docker clients: Prometheus finds nodes, services and tasks; the docker command waits for changes', async (t) => {
  const cluster = await Cluster.up(t, 2);
  const { lab } = cluster;
  const docker = async (...args: string[]): Promise<void> => {
    await lab.must('h1', ['docker', '--host', SOCKET, ...args]);
    await cluster.caughtUp();
  };
  const create = ['service', 'create', '--detach=false', '--update-monitor', '1s', '--no-resolve-image'];
  await docker('network', 'create', '--driver', 'overlay', 'app');
  for (const [name, options] of Object.entries(SERVICES))
    await docker(...create, '--name', name, ...options, 'busybox', 'sleep', '100000');

  const jobs = ROLES.map((role) => ({
    job_name: role,
    scrape_interval: DAY,
    dockerswarm_sd_configs: [{ host: SOCKET, role, refresh_interval: '1s' }],
  }));
  const config = JSON.stringify({ scrape_configs: jobs }); // JSON is YAML
  await lab.must('h1', ['tee', '/run/lab/prometheus.yml'], { input: config });
  const flags = ['--config.file=/run/lab/prometheus.yml', '--storage.tsdb.path=/var/lib/prometheus-of-the-lab'];
  await lab.startProgram('h1', 'prometheus', ['prometheus', ...flags, '--web.listen-address=127.0.0.1:9090']);

  const found = async (): Promise<string[]> => {
    const { code, stdout } = await lab.exec('h1', ['curl', '--silent', '--fail', API]);
    if (code !== 0) return [];
    const { activeTargets } = (JSON.parse(stdout) as Answer).data;
    return activeTargets
      .map(({ scrapePool, discoveredLabels: labels }) => `${scrapePool} ${labels.__address__}`)
      .sort();
  };
  let last = '';
  t.after(show(() => `found by Prometheus:\n${last}\nthere:\n${targetsOf(cluster).sort().join('\n')}`));
  const finds = async (what: string): Promise<void> => {
    const wanted = targetsOf(cluster).sort().join('\n');
    await until(`Prometheus finds ${what}`, async () => (last = (await found()).join('\n')) === wanted);
  };
  await finds('all there is');

  await docker('service', 'scale', '--detach=false', 'mesh=3');
  assert.equal(cluster.tasks('mesh').filter(({ status }) => status.state === 'running').length, 3);
  await finds('a new task');
  const log = await lab.must('h1', ['cat', '/run/lab/prometheus.log']);
  assert.doesNotMatch(log, /Unable to refresh/);
});

/**
 * Returns the targets that Prometheus should derive from the cluster's objects, by its documentation of
 * dockerswarm_sd_config.
 */
function targetsOf(cluster: Cluster): string[] {
  const nodes = cluster.nodes.map(({ status }) => `nodes ${status.addr}:${DEFAULT_PORT}`);
  const services = ['direct', 'mesh', 'published'].flatMap((name) => {
    const { ports = [], virtual_ips = [] } = cluster.service(name).endpoint ?? {};
    assert.ok(virtual_ips.length > 0, name);
    return virtual_ips.map(({ addr }) => `services ${withoutPrefix(addr)}:${ports[0]?.published_port}`);
  });
  const tasks = Object.keys(SERVICES).flatMap((name) => cluster.tasks(name).flatMap((task) => ofTask(task, cluster)));
  return [...nodes, ...services, ...tasks];
}

function ofTask({ networks, ports, node_id }: Task, cluster: Cluster): string[] {
  const [port] = ports;
  const inside = networks.map(
    ({ addresses }) => `tasks ${withoutPrefix(addresses[0])}:${port?.published_port ?? DEFAULT_PORT}`,
  );
  const node = cluster.nodes.find(({ id }) => id === node_id);
  return port?.publish_mode === 'host' ? [...inside, `tasks ${node?.status.addr}:${port.published_port}`] : inside;
}
