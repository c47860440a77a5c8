import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { usedByLab } from '../e2e/lab/cgroups.js';
import { EngineApi } from '../e2e/lab/engine-api.js';
import { LOCAL_IMAGE } from '../e2e/lab/image.js';
import type { Lab } from '../e2e/lab/lab.js';
import { withLab } from '../e2e/lab/with-lab.js';
import { EngineClient } from '../engine/client.js';
import { must } from '../lib/assert.js';
import { getErrorMessage } from '../lib/errors.js';
import { timeStarts } from './converge/starts.js';
import { DOCKER_SWARM, ENGINES_ALONE, NOMAD, SWARM_TS } from './converge/systems.js';
import type { ComparedSystem, ScalableService } from './converge/systems.js';
import { hasNomad } from './peers/nomad.js';
import type { Hosts } from './peers/peer.js';
import { poll } from './peers/poll.js';

/*
 * Measures how soon new replicas run: `npm run bench:converge -- --rounds 3 --peers docker,nomad,engines`.
 *
 * Each system has three lab hosts, all of them managers, and a service of three BusyBox tasks in an overlay network.
 * Nomad has no such network, and the engines alone use a bridge network. The swarms name the image by its id, and
 * Nomad by a tag that it does not pull, so no registry is asked. In each round, the service is scaled to 30 replicas
 * once and to 4 replicas three times, and back after each. The systems take turns at every step, so that other load on
 * the machine affects all of them. A time runs from just before the system's own command (`scale --detach`) to the
 * `StartedAt` that the engines record. Processor time is that of the system's hosts, until half a second after the last
 * start. `--peers none` runs only swarm-ts. Exit code 1 if a ratio of medians is above its aim.
 */

const HOSTS_EACH = 3;
const BASE_REPLICAS = 3;
/** For the work that follows a start or a removal. */
const SETTLE_MS = 500;
const PEERS: Record<string, ComparedSystem> = { docker: DOCKER_SWARM, nomad: NOMAD, engines: ENGINES_ALONE };

/** Seconds. */
type Timing = Record<'first' | 'half' | 'all' | 'processor', number>;

interface Case {
  name: string;
  replicas: number;
  repeats: number;
  aims: readonly { stage: keyof Timing; peer: ComparedSystem; ratio: number }[];
}

const CASES: readonly Case[] = [
  {
    name: 'from 3 to 30 replicas',
    replicas: 30,
    repeats: 1,
    aims: [
      { stage: 'half', peer: DOCKER_SWARM, ratio: 0.7 },
      { stage: 'all', peer: DOCKER_SWARM, ratio: 1 },
      { stage: 'all', peer: ENGINES_ALONE, ratio: 1.5 },
    ],
  },
  { name: 'one more replica', replicas: 4, repeats: 3, aims: [{ stage: 'all', peer: DOCKER_SWARM, ratio: 1 }] },
];

interface Contender {
  system: ComparedSystem;
  hosts: Hosts;
  service: ScalableService;
  timings: Map<Case, Timing[]>;
}

/** Each host has imported the image by itself, so the ids differ. Returns the id of the first host's. */
async function shareImage(lab: Lab, [first, ...others]: Hosts): Promise<string> {
  const engine = new EngineClient(`unix://${lab.engineSocket(first)}`, { keepAlive: false });
  const { bytes: input } = await engine.fetch('GET', `/images/${LOCAL_IMAGE}/get`);
  await Promise.all(others.map((host) => lab.must(host, ['docker', 'load'], { input })));
  return (await engine.get<{ Id: string }>(`/images/${LOCAL_IMAGE}/json`)).Id;
}

async function prepare(lab: Lab, system: ComparedSystem, index: number): Promise<Contender> {
  const [first, ...others] = lab.hosts.slice(HOSTS_EACH * index, HOSTS_EACH * (index + 1)).map(({ name }) => name);
  const hosts: Hosts = [must(first, 'a host'), ...others];
  const service = await system.createService(lab, hosts, await shareImage(lab, hosts));
  await timeStarts(lab, hosts, BASE_REPLICAS, () => service.scale(BASE_REPLICAS));
  console.log(`${system.name}: ${service.version}`);
  return { system, hosts, service, timings: new Map(CASES.map((each) => [each, []])) };
}

async function measure(lab: Lab, { hosts, service }: Contender, replicas: number): Promise<Timing> {
  const readProcessor = () => hosts.reduce((sum, host) => sum + usedByLab(lab.name, host), 0);
  const before = readProcessor();
  const starts = await timeStarts(lab, hosts, replicas - BASE_REPLICAS, () => service.scale(replicas));
  await sleep(SETTLE_MS);
  const processor = readProcessor() - before;
  await service.scale(BASE_REPLICAS);
  const engines = hosts.map((host) => new EngineApi(lab.engineSocket(host)));
  const list = async () => (await Promise.all(engines.map((engine) => engine.listContainers({ all: true })))).flat();
  await poll('the new containers are removed', async () => (await list()).length === BASE_REPLICAS, { everyMs: 250 });
  await sleep(SETTLE_MS);
  const findTime = (count: number) => must(starts[Math.ceil(count) - 1], 'a start') / 1000;
  return { first: findTime(1), half: findTime(starts.length / 2), all: findTime(starts.length), processor };
}

function findMedians({ timings }: Contender, scaling: Case): Timing {
  const findMedian = (stage: keyof Timing): number => {
    const sorted = (timings.get(scaling) ?? []).map((timing) => timing[stage]).sort((a, b) => a - b);
    return must(sorted[sorted.length >> 1], 'the median');
  };
  return {
    first: findMedian('first'),
    half: findMedian('half'),
    all: findMedian('all'),
    processor: findMedian('processor'),
  };
}

function formatTiming({ first, half, all, processor }: Timing, { replicas }: Case): string {
  const stages = replicas === BASE_REPLICAS + 1 ? { running: all, processor } : { first, half, all, processor };
  return Object.entries(stages)
    .map(([stage, seconds]) => `${stage} ${seconds.toFixed(2)} s`)
    .join(', ');
}

/** Returns whether all aims are met. */
function report(contenders: readonly Contender[], scaling: Case): boolean {
  const medians = new Map(contenders.map((each) => [each.system, findMedians(each, scaling)]));
  console.log(`\n${scaling.name}, medians:`);
  for (const [{ name }, timing] of medians) console.log(`  ${name}: ${formatTiming(timing, scaling)}`);
  const verdicts = scaling.aims.map(({ stage, peer, ratio }) => {
    const theirs = medians.get(peer);
    if (!theirs) return true;
    const found = must(medians.get(SWARM_TS), 'our timing')[stage] / theirs[stage];
    console.log(`  ${stage}: ${found.toFixed(2)} of the time of ${peer.name} (aim ${ratio})`);
    return found <= ratio;
  });
  return verdicts.every(Boolean);
}

async function compare(lab: Lab, systems: readonly ComparedSystem[], rounds: number): Promise<boolean> {
  const contenders = await Promise.all(systems.map((system, index) => prepare(lab, system, index)));
  const steps = CASES.flatMap((scaling) => Array<Case>(scaling.repeats).fill(scaling));
  for (let round = 1; round <= rounds; round++) {
    for (const scaling of steps) {
      for (const contender of contenders) {
        const timing = await measure(lab, contender, scaling.replicas);
        contender.timings.get(scaling)?.push(timing);
        console.log(`round ${round}, ${scaling.name}, ${contender.system.name}: ${formatTiming(timing, scaling)}`);
      }
    }
  }
  return CASES.map((scaling) => report(contenders, scaling)).every(Boolean);
}

async function main(): Promise<void> {
  const known = Object.keys(PEERS).join();
  const { values } = parseArgs({
    options: { rounds: { type: 'string', default: '3' }, peers: { type: 'string', default: known } },
  });
  if (!/^[1-9]\d*$/.test(values.rounds)) throw new Error('--rounds takes a whole number, 1 or more');
  const systems = [SWARM_TS];
  for (const name of values.peers === 'none' ? [] : new Set(values.peers.split(','))) {
    const peer = PEERS[name];
    if (!peer) throw new Error(`--peers takes "none", or some of ${known}`);
    if (peer !== NOMAD || (await hasNomad())) systems.push(peer);
  }
  const options = { name: `bench-${process.pid}`, hosts: HOSTS_EACH * systems.length };
  if (!(await withLab(options, (lab) => compare(lab, systems, Number(values.rounds))))) process.exitCode = 1;
}

try {
  await main();
} catch (error) {
  console.error(getErrorMessage(error));
  process.exitCode = 1;
}
