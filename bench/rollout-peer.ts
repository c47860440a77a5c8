/**
 * Deploys a changed variable to three hosts of ours and to three of a Docker Swarm, in turns. Ours also gets 20 requests
 * a second, and the exit code is 1 if one fails. Docker's routing mesh needs IPVS, which a lab's kernel may lack.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { haproxyImage } from '../e2e/images/haproxy.js';
import { loadImage } from '../e2e/images/load.js';
import { Load, PATIENT } from '../e2e/load/load.js';
import type { Cluster } from '../e2e/scenarios/cluster.js';
import { EngineClient } from '../engine/client.js';

const DOCKER = { manager: 'h4', workers: ['h5', 'h6'] };
const SITE = 'shop.example.com';
const POLL_MS = 500;
const DEPLOY = ['stack', 'deploy', '--resolve-image', 'never', '-c', '-'];

interface Stack {
  name: string;
  /** How many tasks and services a new version replaces, without jobs. */
  changes: { tasks: number; services: number };
  services: (version: number, isOurs: boolean) => object;
  target: { port: number; site?: string };
  /** One row of ours for each. */
  flags: string[][];
}

const app = (version: number): object => ({
  image: 'busybox',
  init: true,
  environment: { VERSION: `${version}` },
  command: ['sh', '-c', 'echo ok > /tmp/index.html; exec httpd -f -p 8080 -h /tmp'],
});
const replicated = (version: number): object => ({
  ...app(version),
  deploy: { replicas: 2, update_config: { order: 'start-first' } },
});
const checkedEvery = (interval: string): object => ({
  healthcheck: { test: 'wget -q -O /dev/null http://127.0.0.1:8080/', interval },
});

const STACKS: Stack[] = [
  {
    name: 'three',
    changes: { tasks: 6, services: 3 },
    services: (version) => {
      const each = { ...replicated(version), ...checkedEvery('5s') };
      return { web: { ...each, ports: ['8080:8080'] }, api: each, admin: each };
    },
    target: { port: 8080 },
    flags: [[]],
  },
  {
    // The tutorial's settings, with busybox for its programs. Docker has no migration and no order, and gets a health
    // check at the interval of `x-ready`.
    name: 'tutorial',
    changes: { tasks: 3, services: 2 },
    services: (version, isOurs) => {
      const own = {
        depends_on: { db: { condition: 'service_healthy' } },
        'x-pre-deploy': ['true'],
        'x-route': { host: SITE, port: 8080, tls: 'none' },
        'x-ready': '/',
      };
      return {
        web: { ...replicated(version), ...(isOurs ? own : { ...checkedEvery('2s'), ports: ['80:8080'] }) },
        worker: { ...app(version), depends_on: ['web'] },
        db: { ...app(0), ...checkedEvery('2s') },
      };
    },
    target: { port: 80, site: SITE },
    flags: [[], ['--rollback-on-failure']],
  },
];

/** Seconds from the start of the command. Both systems report a task as running only when its checks have passed. */
interface Times {
  healthy: number;
  ended: number;
}

const fileOf = (stack: Stack, version: number, isOurs: boolean): { input: string } => ({
  input: JSON.stringify({ version: '3.8', services: stack.services(version, isOurs) }),
});
const lastOf = (times: readonly string[], began: number): number => (Math.max(...times.map(Date.parse)) - began) / 1000;

async function deployOurs(cluster: Cluster, stack: Stack, version: number, flags: string[]): Promise<Times> {
  const began = Date.now();
  await cluster.lab.swarm('h1', [...DEPLOY, ...flags, stack.name], fileOf(stack, version, true));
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
async function deployDockers({ lab }: Cluster, stack: Stack, version: number): Promise<Times> {
  const client = new EngineClient(`unix://${lab.engineSocket(DOCKER.manager)}`);
  const began = Date.now();
  await lab.must(DOCKER.manager, ['docker', ...DEPLOY, stack.name], fileOf(stack, version, false));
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

export async function compareWithDocker(cluster: Cluster, rounds: number): Promise<void> {
  const { lab } = cluster;
  const docker = (host: string, ...args: string[]): Promise<string> => lab.must(host, ['docker', ...args]);
  await loadImage(lab, await haproxyImage(), ['h1', 'h2', 'h3']);
  await docker(DOCKER.manager, 'swarm', 'init', '--advertise-addr', lab.address(DOCKER.manager));
  const token = (await docker(DOCKER.manager, 'swarm', 'join-token', '-q', 'worker')).trim();
  for (const host of DOCKER.workers)
    await docker(host, 'swarm', 'join', '--token', token, `${lab.address(DOCKER.manager)}:2377`);

  for (const stack of STACKS) {
    let version = 1;
    await Promise.all([deployOurs(cluster, stack, version, []), deployDockers(cluster, stack, version)]);
    const { port, ...site } = stack.target;
    const load = await Load.start(lab, 'h2', {
      url: `http://${lab.address('h1')}:${port}/`,
      ...site,
      rate: 20,
      ...PATIENT,
    });
    const print = (who: string, { healthy, ended }: Times): void =>
      console.log(`  ${who.padEnd(32)}healthy after ${healthy.toFixed(1)} s, ends after ${ended.toFixed(1)} s`);
    console.log(`stack "${stack.name}":`);
    for (let round = 0; round < rounds; round++) {
      print('Docker Swarm', await deployDockers(cluster, stack, ++version));
      for (const flags of stack.flags)
        print(['swarm-ts', ...flags].join(' '), await deployOurs(cluster, stack, ++version, flags));
    }
    const { failed, sent } = await load.stop();
    console.log(`  ${failed} of ${sent} requests to swarm-ts failed`);
    if (failed > 0) process.exitCode = 1;
    await Promise.all([cluster.swarm('stack', 'rm', stack.name), docker(DOCKER.manager, 'stack', 'rm', stack.name)]);
  }
}
