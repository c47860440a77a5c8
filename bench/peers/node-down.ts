/** The peers' part of `bench:node-down`. */
import { setTimeout as sleep } from 'node:timers/promises';
import { EngineApi } from '../../e2e/lab/engine-api.js';
import type { Lab } from '../../e2e/lab/lab.js';
import { withLab } from '../../e2e/lab/with-lab.js';
import { must } from '../../lib/assert.js';
import { DOCKER_SWARM, TUNED_DOCKER_SWARM } from './docker-swarm.js';
import { lastStart } from './engines.js';
import { hasNomad, NOMAD, TUNED_NOMAD } from './nomad.js';
import { MANAGERS, seconds, type Hosts, type Peer, type PeerCluster } from './peer.js';
import { poll, TooLate } from './poll.js';

const HOSTS = MANAGERS + 1;
const VICTIMS = ['worker', 'leader'] as const;

interface Plan {
  rounds: number;
  replicas: number;
  patienceMs: number;
}

interface Trial {
  peer: Peer;
  victim: (typeof VICTIMS)[number];
}

interface Prepared extends Trial {
  cluster: PeerCluster;
  hosts: Hosts;
}

export async function cutPeersNodes(plan: Plan): Promise<void> {
  const withNomad = await hasNomad();
  for (let round = 0; round < plan.rounds; round++) {
    await measure(withNomad ? [DOCKER_SWARM, NOMAD] : [DOCKER_SWARM], 'at once', plan);
    await measure([TUNED_DOCKER_SWARM], 'in turns', plan);
    if (withNomad) await measure([TUNED_NOMAD], 'in turns', plan);
  }
}

/** Each trial gets a new cluster. No cable is cut before all clusters are at rest. */
function measure(peers: readonly Peer[], cuts: 'at once' | 'in turns', plan: Plan): Promise<void> {
  const trials = peers.flatMap((peer) => VICTIMS.map((victim) => ({ peer, victim })));
  return withLab({ name: `down-${process.pid}`, hosts: HOSTS * trials.length }, async (lab) => {
    const prepare = async (trial: Trial, index: number): Promise<Prepared> => {
      const [first, ...others] = lab.hosts.slice(HOSTS * index, HOSTS * (index + 1)).map(({ name }) => name);
      const hosts: Hosts = [must(first, 'a host'), ...others];
      const cluster = await trial.peer.form(lab, hosts);
      await cluster.runService(plan.replicas);
      return { ...trial, cluster, hosts };
    };
    const report = async (trial: Prepared): Promise<string> => {
      const version = await trial.cluster.version();
      return `${trial.peer.name}, ${trial.victim}: ${await cut(lab, trial, plan)} [${version}]`;
    };
    const prepared = await Promise.all(trials.map(prepare));
    if (cuts === 'at once') console.log((await Promise.all(prepared.map(report))).join('\n'));
    else for (const trial of prepared) console.log(await report(trial));
  });
}

async function cut(lab: Lab, { peer, victim, cluster, hosts }: Prepared, plan: Plan): Promise<string> {
  await sleep(peer.heartbeatMs * Math.random()); // ends at any point between two heartbeats
  const leader = await cluster.settled();
  const host = victim === 'leader' ? leader : must(hosts.at(-1), 'a worker');
  const others = hosts.filter((other) => other !== host);
  const via = must(others[0], 'another manager');
  const lost = (await new EngineApi(lab.engineSocket(host)).listContainers()).length;
  if (lost === 0) throw new Error(`no task of ${peer.name} runs on ${host}`);
  const since = Date.now();
  await lab.cut(host);
  try {
    await poll(`${host} is down`, () => cluster.isDown(via, host), { patienceMs: plan.patienceMs });
  } catch (error) {
    if (error instanceof TooLate) return `not down within ${seconds(plan.patienceMs)}`;
    throw error;
  }
  const down = Date.now() - since;
  const alsoDown = (await Promise.all(others.map((other) => cluster.isDown(via, other)))).filter(Boolean).length;
  const started = (await lastStart(lab, others, plan.replicas)) - since;
  const mistakes = alsoDown > 0 ? `; live nodes taken for down: ${alsoDown}` : '';
  return `down after ${seconds(down)}, its ${lost} containers started elsewhere after ${seconds(started)}${mistakes}`;
}
