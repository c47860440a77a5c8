/** Services with the probe image (e2e/load), for the scenarios about networks. */
import { must } from '../../lib/assert.js';
import type { Task } from '../../proto/types.js';
import type { Result } from '../lab/run.js';
import type { Cluster } from './cluster.js';

export const HTTP = 8080;
export const UDP = 8081;

/**
 * Creates a service whose servers report their name and the client's address. A task counts as running once it answers.
 * After SIGTERM, it serves connections that the kernel has accepted for another `drain` milliseconds. That is long
 * enough to reach them, but too short to hide that new clients are still sent there.
 */
export async function createProbe(
  cluster: Cluster,
  name: string,
  flags: readonly string[],
  { version = 'v1', drain = 100 } = {},
): Promise<void> {
  const env = ['TASK={{.Task.ID}}', `VERSION=${version}`, `DRAIN_MS=${drain}`].flatMap((each) => ['--env', each]);
  const health = ['--health-cmd', `wget -q -O /dev/null http://127.0.0.1:${HTTP}/health`];
  // Each check costs the engine a tenth of a second. On a busy machine, it takes long but still succeeds.
  const pace = ['--health-interval', '2s', '--health-timeout', '2m', '--health-retries', '2'];
  await cluster.swarm('service', 'create', '--name', name, ...env, ...health, ...pace, ...flags, 'probe');
}

/** Returns the name of the host on which the task runs. */
export function hostOf(cluster: Cluster, task: Pick<Task, 'node_id'>): string {
  const node = must(
    cluster.nodes.find(({ id }) => id === task.node_id),
    'the node of a task',
  );
  return must(node.description, 'its description').hostname;
}

/** Runs a command in a running task's container. */
export function inTask(cluster: Cluster, task: Task, argv: readonly string[]): Promise<Result> {
  const id = must(task.status.container_status, 'the container of a task').container_id;
  return cluster.lab.exec(hostOf(cluster, task), ['docker', 'exec', id, ...argv]);
}
export async function mustInTask(cluster: Cluster, task: Task, argv: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await inTask(cluster, task, argv);
  if (code !== 0) throw new Error(`${argv.join(' ')} in ${task.service_name}.${task.slot}: ${stdout}${stderr}`);
  return stdout;
}

export interface Told {
  server: string;
  version: string;
  client: string;
}

/** Returns a server's answer from `url`, requested by a task or, with a name, by a host. */
export async function ask(cluster: Cluster, from: Task | string, url: string): Promise<Told> {
  const text =
    typeof from === 'string' ? await cluster.lab.fetch(from, url) : await mustInTask(cluster, from, fetching(url));
  return JSON.parse(text) as Told;
}

/**
 * Returns a command that prints the content of `url`, for a container of the probe image. It does not use busybox,
 * whose tools cannot look up names. The timeout allows for a container that has just been run by hand, whose address
 * the other nodes do not know yet.
 */
export const fetching = (url: string): string[] => [
  ...[
    'node',
    '-e',
    `const over = new AbortController(); let turns = 0;
    setInterval(() => ++turns === 200 && over.abort(new Error('timeout')), 100).unref();
    const call = require('http').get(process.argv[1], { agent: false, signal: over.signal });
    require('events').once(call, 'response').then(([answer]) => require('stream/consumers').text(answer)).then(console.log)`,
  ],
  url,
];

/**
 * Looks up a name in a task. Returns its addresses in order, or none if it does not exist. In a lab, there is no other
 * name server, so the error is SERVFAIL.
 */
export async function lookUp(cluster: Cluster, from: Task, name: string): Promise<string[]> {
  const program = `require('dns').promises.resolve4(process.argv[1]).then((all) => console.log(all.sort().join(' ')), (error) => {
    if (['ENOTFOUND', 'ENODATA', 'ESERVFAIL'].includes(error.code)) return; console.error(String(error)); process.exitCode = 1; })`;
  const found = await mustInTask(cluster, from, ['node', '-e', program, name]);
  return found.trim().split(' ').filter(Boolean);
}

/** Returns a task's address in the network with that name. */
export async function addressIn(cluster: Cluster, task: Task, network: string): Promise<string> {
  return attachedAt(task, await networkId(cluster, network));
}
export async function networkId(cluster: Cluster, network: string): Promise<string> {
  const [id = ''] = (await cluster.swarm('network', 'inspect', '--format', '{{.Id}}', network)).trim().split('\n');
  return id;
}
export function attachedAt(task: Task, networkId: string): string {
  const attachment = must(
    task.networks.find(({ network_id }) => network_id === networkId),
    'the network of a task',
  );
  return must(attachment.addresses[0], 'an address').replace(/\/.*/, '');
}

/** Runs `swarm network verify` on the manager. Returns its output if anything differs, otherwise "". */
export async function differences(cluster: Cluster): Promise<string> {
  const { code, stdout, stderr } = await cluster.trySwarm('network', 'verify');
  return code === 0 ? '' : `${stdout}${stderr}`;
}

/** Returns everything in a host's network that a test could leave behind. */
export function traces(cluster: Cluster, host: string): Promise<string> {
  const look = [
    // Ignores interfaces of containers, and the state of the engine's own bridge, which changes with them.
    `ip -o link show | awk '{print $2}' | grep -v '^veth' | sort`,
    'ip rule show',
    'ip -4 route show table all | grep -v docker0 | sort',
    'nft list tables | grep -v -E "table ip6? (nat|filter|raw|mangle)" | sort',
    'iptables-save | grep -E "^-A" | grep -v docker0 | sort',
    `docker network ls --format '{{.Name}}' | sort`,
  ];
  return cluster.lab.must(host, ['bash', '-c', look.join('; ')]);
}
