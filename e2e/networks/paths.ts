/** For the scenarios and the benchmark about broken paths. */
import { asSoonAs } from '../lab/run.js';
import type { Cluster } from '../scenarios/cluster.js';

const SERVE = 'mkdir /www; cd /www; echo $HOST >small; (seq 20000; cat small) >large; exec httpd -f';

/** Creates the service `web` in the network `net`. `/small` and `/large` end with the name of the task's host. */
export async function createWeb(cluster: Cluster, ...flags: string[]): Promise<void> {
  await cluster.swarm('network', 'create', 'net');
  const usual = ['--name', 'web', '--init', '--mode', 'global', '--network', 'net', '--env', 'HOST={{.Node.Hostname}}'];
  await cluster.swarm('service', 'create', ...usual, ...flags, 'busybox', 'sh', '-c', SERVE);
}

/** Returns what `swarm status` prints, in one line. */
export const statusOf = async (cluster: Cluster): Promise<string> =>
  (await cluster.trySwarm('status')).stdout.replace(/\s+/g, ' ');

export async function untilStatus(cluster: Cluster, wanted: RegExp): Promise<string> {
  let status = '';
  await asSoonAs(`status says ${String(wanted)}`, async () => wanted.test((status = await statusOf(cluster))), {
    everyMs: 1_000,
  });
  return status;
}

/**
 * Makes twelve requests with these arguments of wget, from a container in `network` of a host. Returns the hosts that
 * have answered. The first request without an answer adds "failed", and is the last.
 */
export async function answersTo(cluster: Cluster, host: string, network: string, wget: string): Promise<string> {
  const script = `for i in $(seq 12); do timeout 15 wget -qO /got ${wget} || { echo failed; break; }; tail -n 1 /got; done`;
  const lines = await cluster.lab.must(host, [
    'docker',
    'run',
    '--rm',
    '--network',
    network,
    'busybox',
    'sh',
    '-c',
    script,
  ]);
  return [...new Set(lines.trim().split('\n'))].sort().join(' ');
}

/** The same from the task of `web` on a host, to the virtual address. */
export async function answersToTask(cluster: Cluster, host: string, path: string): Promise<string> {
  const task = cluster.running('web').find(({ node_id }) => node_id === cluster.node(host).id);
  return answersTo(cluster, host, `container:${task?.status.container_status?.container_id}`, `http://web${path}`);
}
