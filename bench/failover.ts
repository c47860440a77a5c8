import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { spawn, type ChildProcess } from 'node:child_process';
import { must } from '../lib/assert.js';
import { getErrorMessage } from '../lib/errors.js';
import { LOCAL_IMAGE } from '../e2e/lab/image.js';
import { EngineApi } from '../e2e/lab/engine-api.js';
import type { Lab } from '../e2e/lab/lab.js';
import { until } from '../e2e/lab/run.js';
import { withLab } from '../e2e/lab/with-lab.js';
import type { ControlClient } from '../proto/gen/swarm/v1/Control.js';
import { Control } from '../proto/load.js';
import { connect, unary } from '../proto/rpc/client.js';
import { killPeersLeaders, killTimed } from './peers/failover.js';
import { ownVersion } from './peers/own-version.js';
import { Writers } from './writers.js';

/*
 * Measures how long the cluster accepts no writes after its leader fails:
 * `npm run bench:failover -- --kills 50 --cuts 50 --rests 20 --load-minutes 10 --peer-rounds 5`.
 *
 * Uses three lab hosts. All are managers, and also run a service. Four clients write continuously, through any manager
 * that answers. Then these tests run repeatedly:
 *   kill   The leader's swarmd gets SIGKILL. After the next accepted write it is started again, and the next round
 *          waits until all three managers are reachable.
 *   cut    The leader's network cable is disconnected, and connected again after the next accepted write. The returning
 *          manager must change neither the leader nor the duration of writes.
 *   load   Four processes keep both cores busy for some minutes. No other leader may be elected.
 *   rest   Like cut, but nobody has written for seconds, so raft rests. One client writes right after the cut.
 * A time runs from just before the signal or the cut to the first acknowledgement of a write that started after it, as
 * the client sees it. At the end, every acknowledged write must be stored, and every container must be the same one,
 * without a restart. Exit code 1 if any of this fails, or if a time is above its limit. The machine must be idle: a
 * killed daemon that restarts slowly is declared down, and its containers are replaced.
 *
 * Then Docker Swarm and Nomad, with their defaults, get the test "kill" on new lab hosts, with as many tasks and
 * clients. The signal goes to the leader's dockerd, or to its Nomad agent. The clients change a service or job without
 * replicas, through the HTTP API of the followers. The peers' writes and containers are not checked afterwards.
 */

const HOSTS = ['h1', 'h2', 'h3'] as const;
const WRITERS = 4;
const REPLICAS = 6;
const HOGS = 4;
const P50_MAX_MS = 600;
const P99_MAX_MS = 1_000;
/** Limit for a write while a manager returns. A loaded machine may cause this delay, but an election takes longer. */
const RETURN_MAX_MS = 350;
/** Pause after a cut. TCP retransmits at growing intervals, so some connections stay silent for longer (RFC 6298). */
const LINKS_REST_MS = 3_000;
const QUIET_MS = 1_000;

type Host = (typeof HOSTS)[number];

class Bench {
  readonly #lab: Lab;
  readonly #clients = new Map<Host, ControlClient>();
  /** Clients of earlier rounds, which may still have open calls. */
  readonly #retired: ControlClient[] = [];
  readonly #engines: EngineApi[];
  readonly writers = new Writers(WRITERS, () => [...this.#clients.values()]);
  #containers: string[] = [];

  constructor(lab: Lab) {
    this.#lab = lab;
    this.#engines = lab.hosts.map((host) => new EngineApi(lab.engineSocket(host.name)));
  }

  async makeCluster(): Promise<void> {
    await Promise.all(HOSTS.map((host) => this.#lab.startSwarmd(host)));
    const [address] = this.#lab.hosts.map((host) => host.address);
    await this.#lab.swarm('h1', ['init', '--advertise-addr', must(address, 'the address of h1')]);
    const token = (await this.#lab.swarm('h1', ['join-token', '-q', 'manager'])).trim();
    for (const host of ['h2', 'h3']) await this.#lab.swarm(host, ['join', '--token', token, `${address}:2377`]);
    for (const host of HOSTS) this.#open(host);
    const flags = ['--name', 'app', '--replicas', String(REPLICAS), '--quiet'];
    await this.#lab.swarm('h1', ['service', 'create', ...flags, LOCAL_IMAGE, 'sleep', '1000000']);
    this.#containers = await this.#list();
    await this.#settled();
    await this.writers.start();
  }

  /** Returns for how many milliseconds no write succeeded after the leader was killed. */
  async kill(): Promise<number> {
    const leader = await this.leader();
    this.#leave(leader);
    const since = await killTimed(this.#lab, leader, 'swarmd');
    const time = (await this.writers.firstAfter(since)) - since;
    await until(`swarmd of ${leader} has ended`, () => !this.#lab.isRunning(leader, 'swarmd'));
    await this.#lab.startSwarmd(leader);
    this.#open(leader);
    await this.#settled();
    return time;
  }

  /** Does the same for a leader whose cable is disconnected. `returning`: the slowest write while it came back. */
  async cut(): Promise<{ time: number; returning: number; deposed: boolean }> {
    const before = await this.leader();
    this.#leave(before);
    const since = Date.now();
    await this.#lab.cut(before);
    const time = (await this.writers.firstAfter(Date.now())) - since;
    const leader = await this.leader();
    const healed = Date.now();
    await this.#lab.heal(before);
    await sleep(LINKS_REST_MS);
    const returning = this.writers.longestSince(healed); // through the others: its own clients wait until it is back
    this.#open(before);
    await this.#settled();
    return { time, returning, deposed: (await this.leader()) !== leader };
  }

  /** Does the same for a cluster at rest. */
  async cutAtRest(): Promise<number> {
    await this.writers.stop();
    const leader = await this.leader();
    this.#leave(leader);
    await sleep(QUIET_MS * (1 + Math.random())); // ends at any point between two heartbeats
    const since = Date.now();
    await this.#lab.cut(leader);
    await this.writers.writeOnce();
    const time = Date.now() - since;
    await this.#lab.heal(leader);
    await sleep(LINKS_REST_MS);
    this.#open(leader);
    await this.#settled();
    return time;
  }

  /** Returns the number of elections while both cores were busy, and the slowest write. */
  async load(minutes: number): Promise<{ leaders: number; longest: number; writes: number }> {
    const before = this.#elections();
    const written = this.writers.acknowledged;
    const began = Date.now();
    const hogs = Array.from({ length: HOGS }, () => spawn(process.execPath, ['-e', 'for (;;);'], { stdio: 'ignore' }));
    try {
      await sleep(minutes * 60_000);
    } finally {
      for (const hog of hogs) await ended(hog);
    }
    const longest = this.writers.longestSince(began);
    return { leaders: this.#elections() - before, longest, writes: this.writers.acknowledged - written };
  }

  /** Throws if a write was lost or a container has changed. */
  async check(): Promise<void> {
    await this.writers.stop();
    await this.writers.check(must(this.#clients.get('h1'), 'the client of h1'));
    const now = await this.#list();
    if (now.join() !== this.#containers.join()) {
      throw new Error(`containers have changed:\nbefore ${this.#containers.join(' ')}\nnow    ${now.join(' ')}`);
    }
  }

  close(): void {
    for (const client of [...this.#clients.values(), ...this.#retired]) client.close();
  }

  async leader(): Promise<Host> {
    const found = (await this.#managers()).find(({ leader }) => leader);
    return must(found, 'the leader').host;
  }

  async #managers(): Promise<{ host: Host; leader: boolean; reachable: boolean }[]> {
    const client = must([...this.#clients.values()][0], 'a manager that answers');
    const { nodes } = await unary(client, 'ListNodes', { filters: {} });
    return nodes.map(({ description, manager_status: status }) => ({
      host: description?.hostname as Host,
      leader: status?.leader ?? false,
      reachable: status?.reachability === 'reachable',
    }));
  }

  /** Waits until all three managers are reachable and accept calls. */
  async #settled(): Promise<void> {
    const all = async (): Promise<boolean> => {
      try {
        const managers = await this.#managers();
        for (const client of this.#clients.values()) await unary(client, 'GetCluster', {}, { timeoutMs: 2_000 });
        return managers.length === HOSTS.length && managers.every(({ reachable }) => reachable);
      } catch (error) {
        lastProblem = getErrorMessage(error); // shown when the deadline passes
        return false;
      }
    };
    let lastProblem = 'none';
    await until('all managers are reachable', all, { everyMs: 100 }).catch((error: unknown) => {
      throw new Error(`${getErrorMessage(error)}; last refusal: ${lastProblem}`, { cause: error });
    });
  }

  /** Returns the number of elections so far, according to the managers' logs. */
  #elections(): number {
    const logs = HOSTS.map((host) => this.#lab.log(host, 'swarmd', Infinity));
    return logs.join('\n').split('"msg":"leading"').length - 1;
  }

  #open(host: Host): void {
    const { init } = must(
      this.#lab.hosts.find(({ name }) => name === host),
      host,
    );
    const unix = `/proc/${must(init, host).pid}/root/run/swarm/swarm.sock`;
    this.#clients.set(host, connect(Control, { unix }));
  }

  /** Sends no new calls to this host. */
  #leave(host: Host): void {
    this.#retired.push(must(this.#clients.get(host), host));
    this.#clients.delete(host);
  }

  /** Returns every container of the service, with its start time. */
  async #list(): Promise<string[]> {
    const lists = this.#engines.map(async (engine) => {
      const found = await engine.listContainers({ all: true });
      const facts = found.map(async ({ Id }) => {
        const { State } = await engine.getContainer(Id).inspect();
        return `${Id.slice(0, 12)}@${State.StartedAt}${State.Running ? '' : ' (ended)'}`;
      });
      return (await Promise.all(facts)).sort();
    });
    return (await Promise.all(lists)).flat();
  }
}

function ended(child: ChildProcess): Promise<void> {
  return new Promise((resolve) => {
    child.once('exit', () => resolve());
    child.kill('SIGKILL');
  });
}

function quantile(values: readonly number[], share: number): number {
  const sorted = [...values].sort((a, b) => a - b);
  return must(sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))], 'a quantile');
}

/** Prints the times, and returns whether they are within the limits. */
function report(what: string, times: readonly number[]): boolean {
  if (times.length === 0) return true;
  const [p50, p99] = [quantile(times, 0.5), quantile(times, 0.99)];
  const text = `p50 ${p50.toFixed(0)} ms (limit ${P50_MAX_MS}), p99 ${p99.toFixed(0)} ms (limit ${P99_MAX_MS})`;
  console.log(`${what}, ${times.length} times: ${text}, longest ${Math.max(...times).toFixed(0)} ms`);
  return p50 <= P50_MAX_MS && p99 <= P99_MAX_MS;
}

interface Plan {
  kills: number;
  cuts: number;
  rests: number;
  loadMinutes: number;
  peerRounds: number;
}

async function run(lab: Lab, { kills, cuts, rests, loadMinutes }: Plan): Promise<boolean> {
  const bench = new Bench(lab);
  try {
    console.log(await ownVersion(lab));
    await bench.makeCluster();
    const killed: number[] = [];
    const cutOff: number[] = [];
    const atRest: number[] = [];
    let isGood = true;
    for (let round = 1; round <= kills; round++) {
      killed.push(await bench.kill());
      console.log(`kill ${round}: a write was accepted after ${killed.at(-1)?.toFixed(0)} ms`);
    }
    for (let round = 1; round <= cuts; round++) {
      const { time, returning, deposed } = await bench.cut();
      cutOff.push(time);
      const came = `${deposed ? 'NEW LEADER' : 'leader kept'}, longest write ${returning} ms`;
      console.log(`cut ${round}: a write was accepted after ${time.toFixed(0)} ms; as it came back: ${came}`);
      isGood &&= !deposed && returning <= RETURN_MAX_MS;
    }
    if (loadMinutes > 0) {
      const { leaders, longest, writes } = await bench.load(loadMinutes);
      console.log(`load, ${loadMinutes} min: ${leaders} elections, ${writes} writes, the longest took ${longest} ms`);
      isGood &&= leaders === 0;
    }
    for (let round = 1; round <= rests; round++) {
      atRest.push(await bench.cutAtRest());
      console.log(`rest ${round}: a write was accepted after ${atRest.at(-1)?.toFixed(0)} ms`);
    }
    await bench.check();
    console.log(`acknowledged writes: ${bench.writers.acknowledged}, all there; refused: ${bench.writers.refusals}`);
    console.log('containers: the same as before, none restarted');
    isGood = report('leader killed', killed) && isGood;
    isGood = report('leader cut off', cutOff) && isGood;
    return report('leader cut off at rest', atRest) && isGood;
  } finally {
    await bench.writers.stop();
    bench.close();
  }
}

function plan(): Plan {
  const { values } = parseArgs({
    options: {
      kills: { type: 'string', default: '50' },
      cuts: { type: 'string', default: '50' },
      rests: { type: 'string', default: '20' },
      'load-minutes': { type: 'string', default: '10' },
      'peer-rounds': { type: 'string', default: '5' },
    },
  });
  const { kills, cuts, rests } = values;
  return {
    kills: Number(kills),
    cuts: Number(cuts),
    rests: Number(rests),
    loadMinutes: Number(values['load-minutes']),
    peerRounds: Number(values['peer-rounds']),
  };
}

async function main(): Promise<void> {
  const planned = plan();
  await withLab({ name: `failover-${process.pid}`, hosts: HOSTS.length }, async (lab) => {
    try {
      if (!(await run(lab, planned))) process.exitCode = 1;
    } catch (error) {
      for (const { name } of lab.hosts) console.error(`${name}, end of swarmd.log:\n${lab.log(name, 'swarmd')}`);
      throw error;
    }
  });
  if (planned.peerRounds > 0)
    await killPeersLeaders({ kills: planned.peerRounds, writers: WRITERS, replicas: REPLICAS });
}

try {
  await main();
} catch (error) {
  console.error(getErrorMessage(error));
  process.exitCode = 1;
}
