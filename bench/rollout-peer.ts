/**
 * Deploys a changed variable to three hosts each of ours, of Docker Swarm and of Nomad, in turns. Ours also gets 20
 * requests a second, and the exit code is 1 if one fails. Docker's routing mesh needs IPVS, which a kernel may lack.
 * Docker runs twice: with its defaults, and with a `delay` between its batches that equals our trial of a new version.
 *
 * A stack is one job of Nomad, with a group for each service. Nomad has three servers, where the swarms have one
 * manager. It has no overlay network or load balancer to update, and runs no migration. Its agent makes the checks.
 * Nomad has no start-first: only a canary starts before an old task stops.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { haproxyImage } from '../e2e/images/haproxy.js';
import { loadImage } from '../e2e/images/load.js';
import { Load, PATIENT } from '../e2e/load/load.js';
import type { Cluster } from '../e2e/scenarios/cluster.js';
import { EngineClient } from '../engine/client.js';
import { TRIAL_PERIOD_MS } from '../model/service/monitor.js';
import { DockerSwarm } from './peers/docker-swarm.js';
import { lastStart } from './peers/engines.js';
import { jobOf, type Group } from './peers/nomad-job.js';
import { Nomad } from './peers/nomad.js';
import { ownVersion } from './peers/own-version.js';
import { followSteps } from './rollout-steps.js';

const HOSTS = { ours: ['h1', 'h2', 'h3'], docker: ['h4', 'h5', 'h6'], nomad: ['h7', 'h8', 'h9'] } as const;
const [DOCKER_MANAGER] = HOSTS.docker;
const SITE = 'shop.example.com';
const POLL_MS = 500;
const DEPLOY = ['stack', 'deploy', '--resolve-image', 'never', '-c', '-'];
const SERVER = ['sh', '-c', 'echo ok > /tmp/index.html; exec httpd -f -p 8080 -h /tmp'];

type Update = NonNullable<Group['update']>;
/** Nomad's defaults, and the settings that come closest to start-first with the swarms' `monitor`. */
const NOMAD_UPDATES: Record<string, Update> = {
  Nomad: { canaries: 0, minHealthySeconds: 10 },
  'Nomad, a canary, healthy for 5 s': { canaries: 1, minHealthySeconds: 5 },
};

/** What differs between the stack files of the swarms. */
interface Variant {
  isOurs: boolean;
  /** Between the batches of a service with several replicas. */
  delay?: string;
}
const DOCKER_VARIANTS: Record<string, Variant> = {
  'Docker Swarm': { isOurs: false },
  [`Docker Swarm, a delay of ${TRIAL_PERIOD_MS / 1000} s`]: { isOurs: false, delay: `${TRIAL_PERIOD_MS}ms` },
};

interface Stack {
  name: string;
  /** How many tasks and services a new version replaces, without jobs. */
  changes: { tasks: number; services: number };
  services: (version: number, variant: Variant) => object;
  groups: (version: number) => Group[];
  target: { port: number; site?: string };
  /** One row of ours for each. */
  flags: string[][];
}

const app = (version: number): object => ({
  image: 'busybox',
  init: true,
  environment: { VERSION: `${version}` },
  command: SERVER,
});
const replicated = (version: number, { delay }: Variant): object => ({
  ...app(version),
  deploy: { replicas: 2, update_config: { order: 'start-first', delay } },
});
const checkedEvery = (interval: string): object => ({
  healthcheck: { test: 'wget -q -O /dev/null http://127.0.0.1:8080/', interval },
});
const group = (name: string, count: number, version: number, checkSeconds?: number): Group => ({
  name,
  count,
  command: SERVER,
  init: true,
  env: { VERSION: `${version}` },
  port: checkSeconds === undefined ? undefined : 8080,
  checkSeconds,
});

const STACKS: Stack[] = [
  {
    name: 'three',
    changes: { tasks: 6, services: 3 },
    services: (version, variant) => {
      const each = { ...replicated(version, variant), ...checkedEvery('5s') };
      return { web: { ...each, ports: ['8080:8080'] }, api: each, admin: each };
    },
    groups: (version) => ['web', 'api', 'admin'].map((name) => group(name, 2, version, 5)),
    target: { port: 8080 },
    flags: [[]],
  },
  {
    // A site, a worker and a database, played by busybox. Docker has no migration and no order, and gets a health
    // check at the interval of `x-ready`.
    name: 'shop',
    changes: { tasks: 3, services: 2 },
    services: (version, variant) => {
      const own = {
        depends_on: { db: { condition: 'service_healthy' } },
        'x-pre-deploy': ['true'],
        'x-route': { host: SITE, port: 8080, tls: 'none' },
        'x-ready': '/',
      };
      return {
        web: {
          ...replicated(version, variant),
          ...(variant.isOurs ? own : { ...checkedEvery('2s'), ports: ['80:8080'] }),
        },
        worker: { ...app(version), depends_on: ['web'] },
        db: { ...app(0), ...checkedEvery('2s') },
      };
    },
    groups: (version) => [group('web', 2, version, 2), group('worker', 1, version), group('db', 1, 0, 2)],
    target: { port: 80, site: SITE },
    flags: [[], ['--rollback-on-failure']],
  },
];

/** Without a name, returns all. */
export function selectStacks(name: string | undefined): Stack[] {
  const stacks = STACKS.filter((stack) => name === undefined || stack.name === name);
  if (stacks.length === 0) throw new Error(`--stack must be one of: ${STACKS.map((stack) => stack.name).join(', ')}`);
  return stacks;
}

/** Seconds from the start of the command. Both swarms report a task as running only when its checks have passed. */
interface Times {
  healthy: number;
  ended: number;
}

const fileOf = (stack: Stack, version: number, variant: Variant): { input: string } => ({
  input: JSON.stringify({ version: '3.8', services: stack.services(version, variant) }),
});
const lastOf = (times: readonly string[], began: number): number => (Math.max(...times.map(Date.parse)) - began) / 1000;

async function deployOurs(cluster: Cluster, stack: Stack, version: number, flags: string[]): Promise<Times> {
  const began = Date.now();
  await cluster.lab.swarm('h1', [...DEPLOY, ...flags, stack.name], fileOf(stack, version, { isOurs: true }));
  const ended = (Date.now() - began) / 1000;
  const times = cluster.services
    .flatMap(({ spec }) => cluster.tasks(spec.name))
    .filter(({ spec, status }) => status.state === 'running' && spec.container_spec.env.includes(`VERSION=${version}`))
    .map((task) => task.running_since);
  if (times.length !== stack.changes.tasks) throw new Error(`${times.length} new tasks run after the deploy`);
  return { healthy: lastOf(times, began), ended };
}

interface DockerTask {
  Spec: { ContainerSpec: { Env?: string[] } };
  Status: { State: string; Timestamp: string };
}

/** Docker 20.10 does not wait for a stack, so its end is that of the last update. */
async function deployDockers({ lab }: Cluster, stack: Stack, version: number, variant: Variant): Promise<Times> {
  const client = new EngineClient(`unix://${lab.engineSocket(DOCKER_MANAGER)}`);
  const began = Date.now();
  await lab.must(DOCKER_MANAGER, ['docker', ...DEPLOY, stack.name], fileOf(stack, version, variant));
  for (; Date.now() < began + 120_000; await sleep(POLL_MS)) {
    const starts = (await client.get<DockerTask[]>('/tasks'))
      .filter(
        ({ Spec, Status }) => Status.State === 'running' && Spec.ContainerSpec.Env?.includes(`VERSION=${version}`),
      )
      .map(({ Status }) => Status.Timestamp);
    const ends = (await client.get<{ UpdateStatus?: { CompletedAt?: string } }[]>('/services'))
      .flatMap(({ UpdateStatus }) => UpdateStatus?.CompletedAt ?? [])
      .filter((time) => Date.parse(time) > began);
    if (starts.length === stack.changes.tasks && (version === 1 || ends.length >= stack.changes.services))
      return { healthy: lastOf(starts, began), ended: lastOf(ends, began) };
  }
  throw new Error(`Docker Swarm has not deployed the stack ${stack.name}`);
}

/** Nomad declares a task healthy when its checks have passed for the minimum time, so that time is subtracted. */
async function deployNomads(nomad: Nomad, stack: Stack, version: number, update: Update): Promise<Times> {
  // In the swarms too, only the services with several replicas are start-first.
  const groups = stack
    .groups(version)
    .map((each) => ({ ...each, update: each.count > 1 ? update : { ...update, canaries: 0 } }));
  const began = Date.now();
  await nomad.deploy(jobOf(stack.name, groups));
  const ended = (Date.now() - began) / 1000;
  return { healthy: ((await nomad.lastHealthy(stack.name)) - began) / 1000 - update.minHealthySeconds, ended };
}

interface Plan {
  rounds: number;
  peerRounds: number;
  withNomad: boolean;
  stacks: readonly Stack[];
  showsSteps: boolean;
}

export async function compareWithPeers(cluster: Cluster, plan: Plan): Promise<void> {
  const { rounds, peerRounds, withNomad, stacks, showsSteps } = plan;
  const withDocker = peerRounds > 0;
  const { lab } = cluster;
  const [nomad] = await Promise.all([
    withNomad ? Nomad.form(lab, HOSTS.nomad) : undefined,
    withDocker && DockerSwarm.form(lab, HOSTS.docker, { managers: 1 }),
    haproxyImage().then((image) => loadImage(lab, image, HOSTS.ours)),
  ]);
  console.log(await ownVersion(lab));
  if (nomad) console.log(await nomad.version());
  /** When the present measurement began. */
  let began: number | undefined;
  const say = (text: string): void => {
    if (began !== undefined) console.log(`${((Date.now() - began) / 1000).toFixed(2).padStart(8)}${text}`);
  };
  if (showsSteps) followSteps(cluster, say);

  for (const stack of stacks) {
    let version = 1;
    await Promise.all([
      deployOurs(cluster, stack, version, []),
      withDocker && deployDockers(cluster, stack, version, { isOurs: false }),
      nomad && deployNomads(nomad, stack, version, { canaries: 0, minHealthySeconds: 0 }),
    ]);
    const { port, ...site } = stack.target;
    const load = await Load.start(lab, 'h2', {
      url: `http://${lab.address('h1')}:${port}/`,
      ...site,
      rate: 20,
      ...PATIENT,
    });
    /** For all systems, the engines tell when the last new container started. */
    const measure = async (who: string, hosts: readonly string[], deploy: () => Promise<Times>): Promise<void> => {
      version++;
      began = Date.now();
      const { healthy, ended } = await deploy();
      const started = ((await lastStart(lab, hosts, stack.changes.tasks, `VERSION=${version}`)) - began) / 1000;
      began = undefined;
      const times = Object.entries({ started, healthy, ends: ended });
      console.log(`  ${who.padEnd(34)}${times.map(([what, time]) => `${what} after ${time.toFixed(1)} s`).join(', ')}`);
    };
    console.log(`stack "${stack.name}":`);
    for (let round = 0; round < Math.max(rounds, peerRounds); round++) {
      if (round < peerRounds) {
        for (const [who, variant] of Object.entries(DOCKER_VARIANTS))
          await measure(who, HOSTS.docker, () => deployDockers(cluster, stack, version, variant));
      }
      if (round < peerRounds && nomad) {
        for (const [who, update] of Object.entries(NOMAD_UPDATES))
          await measure(who, HOSTS.nomad, () => deployNomads(nomad, stack, version, update));
      }
      if (round < rounds) {
        for (const flags of stack.flags)
          await measure(['swarm-ts', ...flags].join(' '), HOSTS.ours, () => deployOurs(cluster, stack, version, flags));
      }
    }
    const { failed, sent } = await load.stop();
    console.log(`  ${failed} of ${sent} requests to swarm-ts failed`);
    if (failed > 0) process.exitCode = 1;
    await Promise.all([
      cluster.swarm('stack', 'rm', stack.name),
      withDocker && lab.must(DOCKER_MANAGER, ['docker', 'stack', 'rm', stack.name]),
      nomad?.remove(stack.name),
    ]);
  }
}
