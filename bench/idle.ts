import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { loadImage } from '../e2e/images/load.js';
import { resticImage } from '../e2e/images/restic.js';
import { LOCAL_IMAGE } from '../e2e/lab/image.js';
import { Lab } from '../e2e/lab/lab.js';
import { releaseOf } from '../e2e/lab/release.js';
import { stopSignal } from '../e2e/lab/signals.js';
import { getErrorMessage } from '../lib/errors.js';
import { hasNomad, Nomad } from './peers/nomad.js';
import { ownVersion } from './peers/own-version.js';
import { TICKS_PER_SECOND, useOf, type Program, type Use } from './use.js';

/*
 * Measures what a cluster costs at rest, and while it deploys: `npm run bench:idle -- --seconds 60`.
 *
 * Our cluster and a Docker Swarm run side by side. Each has four lab hosts, three of them managers, and twelve tasks
 * in a network behind a published port. For each host it prints the processor time of `swarmd` with the programs that
 * it starts, and of the engine (`dockerd`, `containerd` and its shims), both in percent of one core. It also prints
 * their resident memory, and how often `swarmd` woke up per second. Then it repeats this while our service is updated,
 * unless `--only-rest` is given. A further task has data in a volume, of which our cluster makes default backups. Only
 * `--seconds 900` is sure to include one.
 *
 * `--idle-services 800` then deploys that many services without tasks to our cluster, a quarter of them with a volume,
 * and measures it again.
 *
 * A Nomad of the same shape runs beside them, and its daemon is the agent with its processes for logs. Its tasks have
 * a port of their host each, but no overlay network and no load balancer. Resident memory counts a program's file again
 * in each of its processes, so the last column has only the anonymous memory of daemon and engine.
 *
 * With `--beside COMMIT`, an earlier version takes the place of both peers. Runs at different times differ too much to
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

interface Row {
  host: string;
  label: string;
  daemon: Program;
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
const NOMAD_HOSTS = ['h9', 'h10', 'h11', 'h12'] as const;
const REPLICAS = 12;
const SERVICES_PER_STACK = 100;
/** The clusters collect the garbage of their start in this time. */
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
  const flags = ['--name', 'web', '--network', 'net', '--replicas', `${REPLICAS}`, '--publish', '8080:80'];
  const task = ['--no-resolve-image', LOCAL_IMAGE, 'sleep', '100000'];
  await ask(lab, cluster, 'service', 'create', '--quiet', ...flags, ...task);
  const command = ['sh', '-c', 'head -c 1000000 /dev/urandom > /data/file; exec sleep 100000'];
  const services = { app: { image: LOCAL_IMAGE, command, volumes: ['data:/data'] } };
  await deploy(lab, cluster, 'shop', { services, volumes: { data: {} } });
}

const deploy = (lab: Lab, { hosts: [first], commands }: Cluster, stack: string, file: object): Promise<string> =>
  lab.must(first, [...commands.other, 'stack', 'deploy', '--resolve-image', 'never', '-c', '-', stack], {
    input: JSON.stringify({ version: '3.8', ...file }),
  });

async function deployIdleServices(lab: Lab, count: number): Promise<void> {
  const numbers = Array.from({ length: count }).keys();
  for (const [stack, members] of Map.groupBy(numbers, (number) => `idle${Math.floor(number / SERVICES_PER_STACK)}`)) {
    const volumes = members.filter((number) => number % 4 === 0).map((number) => `v${number}`);
    const toService = (number: number): object => ({
      image: LOCAL_IMAGE,
      deploy: { replicas: 0 },
      volumes: volumes.includes(`v${number}`) ? [`v${number}:/data`] : [],
    });
    await deploy(lab, OURS, stack, {
      services: Object.fromEntries(members.map((number) => [`s${number}`, toService(number)])),
      volumes: Object.fromEntries(volumes.map((name) => [name, {}])),
    });
  }
}

async function formNomad(lab: Lab): Promise<Nomad> {
  const nomad = await Nomad.form(lab, NOMAD_HOSTS);
  await nomad.runService(REPLICAS, 80);
  console.log(await nomad.version());
  return nomad;
}

async function update(lab: Lab, cluster: Cluster): Promise<void> {
  const how = ['--quiet', '--update-parallelism', '2', '--update-monitor', '0s', '--stop-grace-period', '0s'];
  for (const version of ['1', '2', '3'])
    await ask(lab, cluster, 'service', 'update', ...how, '--no-resolve-image', '--env-add', `V=${version}`, 'web');
}

/** Returns the hosts, each with its cluster and its role. */
async function rowsOf(lab: Lab, cluster: Cluster): Promise<Row[]> {
  const listed = await ask(lab, cluster, 'node', 'ls', '--format', '{{.Hostname}} {{.ManagerStatus}}');
  const roles = new Map(listed.split('\n').map((line) => line.split(' ') as [string, string]));
  const names: Record<string, string> = { Leader: 'leader', Reachable: 'follower' };
  const roleOf = (host: string): string => names[roles.get(host) ?? ''] ?? 'worker';
  return cluster.hosts.map((host) => ({ host, label: `${cluster.name}, ${roleOf(host)}`, daemon: 'swarmd' }));
}

async function rowsOfNomad(nomad: Nomad): Promise<Row[]> {
  const leader = await nomad.settled();
  const roleOf = (host: string): string =>
    host === leader ? 'leader' : host === NOMAD_HOSTS.at(-1) ? 'worker' : 'follower';
  return NOMAD_HOSTS.map((host) => ({ host, label: `Nomad, ${roleOf(host)}`, daemon: 'nomad' }));
}

/** Prints what each host has used during `work`. */
async function measure(lab: Lab, rows: readonly Row[], title: string, work: () => Promise<unknown>) {
  const look = ({ host, daemon }: Row) => ({ daemon: useOf(lab, host, daemon), engine: useOf(lab, host, 'engine') });
  const starts = rows.map((row) => ({ row, was: look(row) }));
  const since = performance.now();
  await work();
  const seconds = (performance.now() - since) / 1000;
  const mebibytes = (bytes: number): string => `${(bytes / 2 ** 20).toFixed(0)} MiB`;
  const cells = (ticks: number, bytes: number): string[] => [
    `${((100 * ticks) / TICKS_PER_SECOND / seconds).toFixed(2)} %`,
    mebibytes(bytes),
  ];
  const print = (label: string, row: string[]): void =>
    console.log(label.padEnd(24), ...row.map((cell) => cell.padStart(8)));
  console.log(`\n${title}, ${seconds.toFixed(0)} s`);
  print('host', ['daemon', 'memory', 'wakes/s', 'engine', 'memory', 'both', 'memory', 'anon']);
  for (const { row, was } of starts) {
    const now = look(row);
    const used = (program: keyof typeof now): Use => ({
      ...now[program],
      ticks: now[program].ticks - was[program].ticks,
      wakes: now[program].wakes - was[program].wakes,
    });
    const [daemon, engine] = [used('daemon'), used('engine')];
    print(row.label, [
      ...cells(daemon.ticks, daemon.memory),
      // Only the main thread's are counted, which say little about a program in Go.
      row.daemon === 'swarmd' ? (daemon.wakes / seconds).toFixed(0) : '-',
      ...cells(engine.ticks, engine.memory),
      ...cells(daemon.ticks + engine.ticks, daemon.memory + engine.memory),
      mebibytes(daemon.anonymous + engine.anonymous),
    ]);
  }
}

interface Plan {
  other: Cluster;
  withNomad: boolean;
  seconds: number;
  onlyRest: boolean;
  idleServices: number;
}

async function run(lab: Lab, { other, withNomad, seconds, onlyRest, idleServices }: Plan): Promise<void> {
  console.log(await ownVersion(lab));
  const clusters = [OURS, other];
  const earlier = other.release === undefined ? [] : other.hosts;
  for (const host of earlier) lab.install(host, other.release);
  await loadImage(lab, await resticImage(), OURS.hosts);
  await Promise.all([...OURS.hosts, ...earlier].map((host) => lab.startSwarmd(host)));
  await Promise.all(clusters.map((cluster) => form(lab, cluster)));
  const nomad = withNomad ? await formNomad(lab) : undefined;
  await ask(lab, OURS, 'stack', 'backup', 'shop');
  await sleep(SETTLING_MS);
  const rows = await Promise.all([rowsOf(lab, OURS), rowsOf(lab, other), nomad ? rowsOfNomad(nomad) : []]);
  await measure(lab, rows.flat(), 'at rest', () => sleep(seconds * 1000));
  if (!onlyRest) await measure(lab, await rowsOf(lab, OURS), 'three updates of all tasks', () => update(lab, OURS));
  if (idleServices === 0) return;
  await deployIdleServices(lab, idleServices);
  await sleep(SETTLING_MS);
  const title = `with ${idleServices} services without tasks`;
  await measure(lab, await rowsOf(lab, OURS), title, () => sleep(Math.min(seconds, 120) * 1000));
}

async function clusterOf(commit: string): Promise<Cluster> {
  return { ...OURS, name: commit, hosts: DOCKERS.hosts, release: await releaseOf(commit) };
}

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: {
      seconds: { type: 'string', default: '60' },
      beside: { type: 'string' },
      'idle-services': { type: 'string', default: '0' },
      'only-rest': { type: 'boolean', default: false },
    },
  });
  const other = values.beside === undefined ? DOCKERS : await clusterOf(values.beside);
  const withNomad = other === DOCKERS && (await hasNomad());
  const stopped = stopSignal();
  const hosts = OURS.hosts.length + other.hosts.length + (withNomad ? NOMAD_HOSTS.length : 0);
  const lab = await Lab.up({ name: `idle-${process.pid}`, hosts, owned: true });
  try {
    const plan = {
      other,
      withNomad,
      seconds: Number(values.seconds),
      onlyRest: values['only-rest'],
      idleServices: Number(values['idle-services']),
    };
    const signal = await Promise.race([run(lab, plan), stopped]);
    if (signal !== undefined) throw new Error(`ended by ${signal}`);
  } finally {
    await lab.down();
  }
}

try {
  await main();
} catch (error) {
  console.error(getErrorMessage(error));
  process.exitCode = 1;
}
