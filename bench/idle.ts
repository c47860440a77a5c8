import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { LOCAL_IMAGE } from '../e2e/lab/image.js';
import { Lab } from '../e2e/lab/lab.js';
import { releaseOf } from '../e2e/lab/release.js';
import { stopSignal } from '../e2e/lab/signals.js';
import { messageOf } from '../lib/errors.js';
import { TICKS_PER_SECOND, useOf, type Use } from './use.js';

/*
 * Measures what a cluster costs at rest, and while it deploys: `npm run bench:idle -- --seconds 60`.
 *
 * Our cluster and a Docker Swarm run side by side. Each has four lab hosts, three of them managers, and twelve tasks
 * in a network behind a published port. For each host it prints the processor time of `swarmd` with the programs that
 * it starts, and of the engine (`dockerd`, `containerd` and its shims), both in percent of one core. It also prints
 * their resident memory, and how often `swarmd` woke up per second. Then it repeats this while our service is updated.
 *
 * With `--beside COMMIT`, an earlier version takes the place of Docker Swarm. Runs at different times differ too much to
 * compare versions.
 */

interface Cluster {
  name: string;
  /** The folder with the programs of an earlier version. */
  release?: string;
  /** The last one is the worker. */
  hosts: readonly [string, ...string[]];
  /** What comes before `init` and `join`, and before `service`. */
  commands: { swarm: readonly string[]; other: readonly string[] };
}

const OURS: Cluster = {
  name: 'swarm-ts',
  hosts: ['h1', 'h2', 'h3', 'h4'],
  commands: { swarm: ['swarm'], other: ['swarm'] },
};
const DOCKERS: Cluster = {
  name: 'Docker Swarm',
  hosts: ['h5', 'h6', 'h7', 'h8'],
  commands: { swarm: ['docker', 'swarm'], other: ['docker'] },
};
/** Both clusters collect the garbage of their start in this time. */
const SETTLING_MS = 60_000;

const ask = (lab: Lab, { hosts: [first], commands }: Cluster, ...args: string[]): Promise<string> =>
  lab.must(first, [...commands.other, ...args]);

async function form(lab: Lab, cluster: Cluster): Promise<void> {
  const [first, ...others] = cluster.hosts;
  const on = (host: string, ...args: string[]): Promise<string> => lab.must(host, [...cluster.commands.swarm, ...args]);
  await on(first, 'init', '--advertise-addr', lab.address(first));
  for (const host of others) {
    const token = await on(first, 'join-token', '-q', host === others.at(-1) ? 'worker' : 'manager');
    await on(host, 'join', '--token', token.trim(), `${lab.address(first)}:2377`);
  }
  await ask(lab, cluster, 'network', 'create', '--driver', 'overlay', 'net');
  const flags = ['--name', 'web', '--network', 'net', '--replicas', '12', '--publish', '8080:80', '--no-resolve-image'];
  await ask(lab, cluster, 'service', 'create', '--quiet', ...flags, LOCAL_IMAGE, 'sleep', '100000');
}

async function update(lab: Lab, cluster: Cluster): Promise<void> {
  const how = ['--quiet', '--update-parallelism', '2', '--update-monitor', '0s', '--stop-grace-period', '0s'];
  for (const version of ['1', '2', '3'])
    await ask(lab, cluster, 'service', 'update', ...how, '--no-resolve-image', '--env-add', `V=${version}`, 'web');
}

/** Returns the hosts, each with its cluster and its role. */
async function labelsOf(lab: Lab, cluster: Cluster): Promise<[host: string, label: string][]> {
  const listed = await ask(lab, cluster, 'node', 'ls', '--format', '{{.Hostname}} {{.ManagerStatus}}');
  const roles = new Map(listed.split('\n').map((line) => line.split(' ') as [string, string]));
  const names: Record<string, string> = { Leader: 'leader', Reachable: 'follower' };
  return cluster.hosts.map((host) => [host, `${cluster.name}, ${names[roles.get(host) ?? ''] ?? 'worker'}`]);
}

/** Prints what each host of these clusters has used during `work`. */
async function measure(lab: Lab, clusters: readonly Cluster[], title: string, work: () => Promise<unknown>) {
  const hosts = (await Promise.all(clusters.map((cluster) => labelsOf(lab, cluster)))).flat();
  const look = (host: string) => ({ swarmd: useOf(lab, host, 'swarmd'), engine: useOf(lab, host, 'engine') });
  const starts = hosts.map(([host, label]) => ({ host, label, was: look(host) }));
  const since = performance.now();
  await work();
  const seconds = (performance.now() - since) / 1000;
  const cells = (ticks: number, bytes: number): string[] => [
    `${((100 * ticks) / TICKS_PER_SECOND / seconds).toFixed(2)} %`,
    `${(bytes / 2 ** 20).toFixed(0)} MiB`,
  ];
  const print = (label: string, row: string[]): void =>
    console.log(label.padEnd(24), ...row.map((cell) => cell.padStart(8)));
  console.log(`\n${title}, ${seconds.toFixed(0)} s`);
  print('host', ['swarmd', 'memory', 'wakes/s', 'engine', 'memory', 'both', 'memory']);
  for (const { host, label, was } of starts) {
    const now = look(host);
    const used = (program: keyof typeof now): Use => ({
      ticks: now[program].ticks - was[program].ticks,
      wakes: now[program].wakes - was[program].wakes,
      memory: now[program].memory,
    });
    const [swarmd, engine] = [used('swarmd'), used('engine')];
    print(label, [
      ...cells(swarmd.ticks, swarmd.memory),
      (swarmd.wakes / seconds).toFixed(0),
      ...cells(engine.ticks, engine.memory),
      ...cells(swarmd.ticks + engine.ticks, swarmd.memory + engine.memory),
    ]);
  }
}

async function run(lab: Lab, other: Cluster, seconds: number): Promise<void> {
  const clusters = [OURS, other];
  const earlier = other.release === undefined ? [] : other.hosts;
  for (const host of earlier) lab.install(host, other.release);
  await Promise.all([...OURS.hosts, ...earlier].map((host) => lab.startSwarmd(host)));
  await Promise.all(clusters.map((cluster) => form(lab, cluster)));
  await sleep(SETTLING_MS);
  await measure(lab, clusters, 'at rest', () => sleep(seconds * 1000));
  await measure(lab, [OURS], 'three updates of all tasks', () => update(lab, OURS));
}

async function clusterOf(commit: string): Promise<Cluster> {
  return { ...OURS, name: commit, hosts: DOCKERS.hosts, release: await releaseOf(commit) };
}

async function main(): Promise<void> {
  const { values } = parseArgs({ options: { seconds: { type: 'string', default: '60' }, beside: { type: 'string' } } });
  const other = values.beside === undefined ? DOCKERS : await clusterOf(values.beside);
  const stopped = stopSignal();
  const hosts = OURS.hosts.length + other.hosts.length;
  const lab = await Lab.up({ name: `idle-${process.pid}`, hosts, owned: true });
  try {
    const signal = await Promise.race([run(lab, other, Number(values.seconds)), stopped]);
    if (signal !== undefined) throw new Error(`ended by ${signal}`);
  } finally {
    await lab.down();
  }
}

try {
  await main();
} catch (error) {
  console.error(messageOf(error));
  process.exitCode = 1;
}
