/** The peers' part of `bench:failover`. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Lab } from '../../e2e/lab/lab.js';
import { withLab } from '../../e2e/lab/with-lab.js';
import { must } from '../../lib/assert.js';
import { DOCKER_SWARM } from './docker-swarm.js';
import { hasNomad, NOMAD } from './nomad.js';
import type { PeerCluster } from './peer.js';
import { poll } from './poll.js';

const HOSTS = ['h1', 'h2', 'h3'] as const;
/** Pause after a refusal, as in ../writers.ts. */
const RETRY_MS = 10;
const WARM_UP_MS = 1_000;

interface Plan {
  kills: number;
  writers: number;
  replicas: number;
}

/** Sends SIGKILL to a daemon. Returns the time just before the signal, as a value of Date.now(). */
export async function killTimed(lab: Lab, host: string, daemon: string): Promise<number> {
  const script = `pid=$(cat /run/lab/${daemon}.pid); echo $EPOCHREALTIME; kill -9 $pid`;
  return Number((await lab.must(host, ['bash', '-c', script])).trim().replace(',', '.')) * 1000;
}

export async function killPeersLeaders({ kills, writers, replicas }: Plan): Promise<void> {
  for (const peer of (await hasNomad()) ? [DOCKER_SWARM, NOMAD] : [DOCKER_SWARM]) {
    await withLab({ name: `failover-${process.pid}`, hosts: HOSTS.length }, async (lab) => {
      const cluster = await peer.form(lab, HOSTS);
      await cluster.runService(replicas);
      console.log(await cluster.version());
      for (let round = 1; round <= kills; round++) {
        const leader = await cluster.settled();
        const time = await kill(lab, cluster, leader, writers);
        console.log(`${peer.name}, kill ${round}: a write was accepted after ${time.toFixed(0)} ms`);
        if (round < kills) await cluster.startDaemon(leader);
      }
    });
  }
}

/** Returns for how many milliseconds no write succeeded. */
async function kill(lab: Lab, cluster: PeerCluster, leader: string, writers: number): Promise<number> {
  const followers = HOSTS.filter((host) => host !== leader);
  const writes: { begunAt: number; acknowledgedAt: number }[] = [];
  let refusal: unknown = 'no answer';
  let isOver = false;
  const keepWriting = async (index: number): Promise<void> => {
    for (let attempt = index; !isOver;) {
      const begunAt = Date.now();
      try {
        await cluster.write(must(followers[attempt % followers.length], 'a follower'), `writer-${index}`, begunAt);
        writes.push({ begunAt, acknowledgedAt: Date.now() });
      } catch (error) {
        refusal = error;
        attempt++; // the other manager may succeed
        await sleep(RETRY_MS);
      }
    }
  };
  const firstAfter = (since: number): Promise<number> =>
    poll('a write is accepted', () => {
      const write = writes.find(({ begunAt }) => begunAt >= since);
      if (!write) throw refusal;
      return write.acknowledgedAt;
    });
  const loops = Array.from({ length: writers }, (_, index) => keepWriting(index));
  try {
    await firstAfter(Date.now() + WARM_UP_MS * (1 + Math.random()));
    const since = await killTimed(lab, leader, cluster.daemon);
    return (await firstAfter(since)) - since;
  } finally {
    isOver = true;
    await Promise.all(loops);
  }
}
