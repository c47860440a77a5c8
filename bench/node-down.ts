import type { ClientReadableStream } from '@grpc/grpc-js';
import { spawn } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { createObservedState, applyWatchEvent, type ObservedState } from '../model/convergence/observed.js';
import { LOCAL_IMAGE } from '../e2e/lab/image.js';
import type { Lab } from '../e2e/lab/lab.js';
import { withLab } from '../e2e/lab/with-lab.js';
import { must } from '../lib/assert.js';
import { getErrorMessage } from '../lib/errors.js';
import type { ControlClient } from '../proto/gen/swarm/v1/Control.js';
import type { WatchEvent } from '../proto/gen/swarm/v1/WatchEvent.js';
import { Control } from '../proto/load.js';
import { connect, unary } from '../proto/rpc/client.js';
import { lastStart } from './peers/engines.js';
import { cutPeersNodes } from './peers/node-down.js';
import { ownVersion } from './peers/own-version.js';

/*
 * Measures how soon a dead node is noticed and its tasks run elsewhere:
 * `npm run bench:node-down -- --rounds 10 --load-minutes 10 --peer-rounds 1 --patience 330`.
 *
 * Uses four lab hosts, three of them managers. All run tasks of one service. Each round disconnects the network cable
 * of a worker, and then that of the leading manager, which also runs tasks. So no packet announces their end. A time
 * runs from just before the cut until another manager's event stream shows the node as down, and every replica as
 * running on other nodes. Then the cable is connected again, and the service is redistributed. At the end, four
 * processes keep both cores busy for some minutes, during which no node may be reported as down. Exit code 1 if a limit
 * is exceeded.
 *
 * Then Docker Swarm and Nomad get the same cuts, each cut in a new cluster of the same shape. With their defaults, they
 * mostly wait, so these cuts overlap. With short heartbeats, the cuts come in turns. Peers are not tested under load.
 * A peer's manager is asked ten times a second whether the node is down, for `--patience` seconds: Nomad's default
 * after an election is five minutes. For all systems, the engines tell when the last container started elsewhere.
 */

const HOSTS = ['h1', 'h2', 'h3', 'h4'] as const;
const MANAGERS = 3;
const REPLICAS = 8;
const HOGS = 4;
const WAIT_MS = 60_000;
const LIMITS = { worker: { seen: 3_000, replaced: 5_000 }, leader: { seen: 6_000, replaced: 6_000 } };

type Host = (typeof HOSTS)[number];
type Victim = keyof typeof LIMITS;

const STAGES = { seen: 'down', started: 'containers started elsewhere', replaced: 'all tasks elsewhere' };
type Stage = keyof typeof STAGES;
/** Milliseconds since the cut. */
type Times = Record<Stage, number>;

/** The event stream of one manager, and the state that it has shown so far. */
class Vantage {
  readonly seen: ObservedState = createObservedState();
  readonly #client: ControlClient;
  readonly #call: ClientReadableStream<WatchEvent>;
  #look: () => void = () => undefined;

  constructor(lab: Lab, host: Host) {
    const { init } = must(
      lab.hosts.find(({ name }) => name === host),
      host,
    );
    this.#client = connect(Control, { unix: `/proc/${must(init, host).pid}/root/run/swarm/swarm.sock` });
    this.#call = this.#client.Watch({ service_ids: [], nodes: true });
    this.#call.on('data', (event: WatchEvent) => {
      applyWatchEvent(this.seen, event);
      this.#look();
    });
    this.#call.on('error', () => undefined); // the deadline reports what was missing
  }
  /** Returns when the condition first held, as a value of Date.now(). */
  async until(what: string, holds: () => boolean): Promise<number> {
    const late = AbortSignal.timeout(WAIT_MS);
    return new Promise((resolve, reject) => {
      late.addEventListener('abort', () => reject(new Error(`${what}: not so after ${WAIT_MS / 1000} s`)));
      this.#look = () => {
        if (!this.seen.synced || !holds()) return;
        this.#look = () => undefined;
        resolve(Date.now());
      };
      this.#look();
    });
  }
  idOf(host: Host): string {
    const nodes = [...this.seen.nodes.values()];
    return must(
      nodes.find(({ description }) => description?.hostname === host),
      host,
    ).id;
  }
  async leader(): Promise<Host> {
    const { nodes } = await unary(this.#client, 'ListNodes', { filters: {} });
    return must(
      nodes.find(({ manager_status }) => manager_status?.leader),
      'a leader',
    ).description?.hostname as Host;
  }
  get allReady(): boolean {
    const nodes = [...this.seen.nodes.values()];
    const answers = nodes.every(({ manager_status }) => (manager_status?.reachability ?? 'reachable') === 'reachable');
    return nodes.length === HOSTS.length && answers && nodes.every(({ status }) => status.state === 'ready');
  }
  /** Returns the number of replicas that run on nodes other than this one. */
  runningOff(nodeId: string): number {
    const tasks = [...this.seen.tasks.values()].flatMap((ofService) => [...ofService.values()]);
    const running = tasks.filter(
      ({ status, desired_state }) => status.state === 'running' && desired_state === 'running',
    );
    return new Set(running.filter(({ node_id }) => node_id !== nodeId).map(({ slot }) => slot)).size;
  }
  close(): void {
    this.#call.cancel();
    this.#client.close();
  }
}

async function makeCluster(lab: Lab): Promise<void> {
  await Promise.all(HOSTS.map((host) => lab.startSwarmd(host)));
  const address = must(lab.hosts[0], 'h1').address;
  await lab.swarm('h1', ['init', '--advertise-addr', address]);
  for (const [i, host] of HOSTS.entries()) {
    if (i === 0) continue;
    const token = (await lab.swarm('h1', ['join-token', '-q', i < MANAGERS ? 'manager' : 'worker'])).trim();
    await lab.swarm(host, ['join', '--token', token, `${address}:2377`]);
  }
  const flags = ['--name', 'app', '--replicas', String(REPLICAS), '--quiet', '--stop-grace-period', '1s'];
  await lab.swarm('h1', ['service', 'create', ...flags, LOCAL_IMAGE, 'sleep', '1000000']);
}

async function round(lab: Lab, victim: Victim): Promise<Times> {
  const first = new Vantage(lab, 'h1');
  await first.until('all nodes are ready', () => first.allReady);
  const host: Host = victim === 'worker' ? 'h4' : await first.leader();
  first.close();
  const vantage = new Vantage(
    lab,
    must(HOSTS.slice(0, MANAGERS).filter((other) => other !== host)[0], 'another manager'),
  );
  try {
    await vantage.until('the service runs', () => vantage.runningOff('') === REPLICAS);
    const id = vantage.idOf(host);
    if (vantage.runningOff(id) === REPLICAS) throw new Error(`no task runs on ${host}`);
    const since = Date.now();
    await lab.cut(host);
    const down = await vantage.until(`${host} is down`, () => vantage.seen.nodes.get(id)?.status.state === 'down');
    const moved = await vantage.until('its tasks run elsewhere', () => vantage.runningOff(id) === REPLICAS);
    const others = HOSTS.filter((other) => other !== host);
    const started = await lastStart(lab, others, REPLICAS);
    await lab.heal(host);
    await vantage.until('all nodes are ready', () => vantage.allReady);
    await lab.swarm('h1', ['service', 'update', '--force', '--quiet', '--update-parallelism', '0', 'app']);
    return { seen: down - since, started: started - since, replaced: moved - since };
  } finally {
    vantage.close();
  }
}

/** Returns how often a leader has reported a node as down so far, according to the managers' logs. */
function downs(lab: Lab): number {
  const logs = HOSTS.map((host) => lab.log(host, 'swarmd', Infinity));
  return logs.join('\n').split('"msg":"node is down: no heartbeat"').length - 1;
}

/** Returns how many nodes were reported as down during the load. `expected`: the least number of earlier reports. */
async function load(lab: Lab, minutes: number, expected: number): Promise<number> {
  const vantage = new Vantage(lab, 'h1');
  await vantage.until('all nodes are ready', () => vantage.allReady);
  vantage.close();
  const before = downs(lab);
  if (before < expected) throw new Error(`the logs tell of ${before} dead nodes, and there were ${expected}`);
  const hogs = Array.from({ length: HOGS }, () => spawn(process.execPath, ['-e', 'for (;;);'], { stdio: 'ignore' }));
  try {
    await sleep(minutes * 60_000);
  } finally {
    for (const hog of hogs) hog.kill('SIGKILL');
  }
  return downs(lab) - before;
}

function report(victim: Victim, stage: Stage, times: readonly Times[]): boolean {
  const sorted = times.map((each) => each[stage]).sort((a, b) => a - b);
  const [median, most] = [sorted[sorted.length >> 1] ?? 0, sorted.at(-1) ?? 0];
  const limit = LIMITS[victim][stage === 'seen' ? 'seen' : 'replaced'];
  console.log(
    `${victim} cut off, ${STAGES[stage]}: median ${median} ms, longest ${most} ms of ${times.length} (limit ${limit})`,
  );
  return most <= limit;
}

async function run(lab: Lab, plan: { rounds: number; loadMinutes: number }): Promise<boolean> {
  console.log(await ownVersion(lab));
  await makeCluster(lab);
  const times: Record<Victim, Times[]> = { worker: [], leader: [] };
  const stages = Object.keys(STAGES) as Stage[];
  for (let i = 1; i <= plan.rounds; i++) {
    for (const victim of ['worker', 'leader'] as const) {
      const took = await round(lab, victim);
      const texts = stages.map((stage) => `${STAGES[stage]} after ${took[stage]} ms`);
      console.log(`round ${i}, ${victim}: ${texts.join(', ')}`);
      times[victim].push(took);
    }
  }
  const falseAlarms = plan.loadMinutes > 0 ? await load(lab, plan.loadMinutes, 2 * plan.rounds) : 0;
  if (plan.loadMinutes > 0) console.log(`full load for ${plan.loadMinutes} min: ${falseAlarms} nodes taken for down`);
  const good = (['worker', 'leader'] as const).flatMap((victim) =>
    stages.map((stage) => report(victim, stage, times[victim])),
  );
  return falseAlarms === 0 && good.every(Boolean);
}

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: {
      rounds: { type: 'string', default: '10' },
      'load-minutes': { type: 'string', default: '10' },
      'peer-rounds': { type: 'string', default: '1' },
      patience: { type: 'string', default: '330' },
    },
  });
  const plan = { rounds: Number(values.rounds), loadMinutes: Number(values['load-minutes']) };
  const isGood = await withLab({ name: `down-${process.pid}`, hosts: HOSTS.length }, (lab) => run(lab, plan));
  if (!isGood) process.exitCode = 1;
  const rounds = Number(values['peer-rounds']);
  if (rounds > 0) await cutPeersNodes({ rounds, replicas: REPLICAS, patienceMs: 1000 * Number(values.patience) });
}

try {
  await main();
} catch (error) {
  console.error(getErrorMessage(error));
  process.exitCode = 1;
}
