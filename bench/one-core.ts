import { existsSync, readFileSync } from 'node:fs';
import { Agent, get } from 'node:http';
import { availableParallelism, loadavg } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { processesOf, setCpuWeight } from '../e2e/lab/cgroups.js';
import { Lab } from '../e2e/lab/lab.js';
import { releaseOf } from '../e2e/lab/release.js';
import { must, run, until } from '../e2e/lab/run.js';
import { hostDir } from '../e2e/lab/state.js';
import { trySystemCall } from '../lib/system-errors.js';

/*
 * Measures an application's latency on a host with one core, while a volume moves away from that host and back:
 * `npm run bench:one-core -- --beside 2c51e60d4 --mib 256 --rounds 2`.
 *
 * The host is the swarm's manager, and is confined to the machine's last core. The other host and the client use the
 * first core. As under systemd, `swarmd` has a cgroup with the weight 1000, and the application one with 100. The client
 * sends requests at a fixed rate, whether or not the earlier ones were answered. Each round also times the two moves
 * without requests. With `--beside`, a second swarm runs that commit, and the two take turns. Exit code 1 if this
 * checkout's 99th percentile is above 100 ms. The machine must be idle, and have two cores.
 */

const P99_AIM_MS = 100;
/** Together about a third of the core. */
const [REQUESTS_PER_SECOND, WORK_MS] = [100, 3];
const BASELINE_MS = 2000;
const FILE_BYTES = 128 * 1024;
const LAST_CORE = availableParallelism() - 1;
const APP = join(import.meta.dirname, 'one-core/app.js');

const { values } = parseArgs({
  options: {
    beside: { type: 'string' },
    mib: { type: 'string', default: '256' },
    rounds: { type: 'string', default: '2' },
  },
});

interface Subject {
  name: string;
  lab: Lab;
  /** Latencies in milliseconds. */
  atRest: number[];
  duringMoves: number[];
  /** Seconds for one move. */
  idleMoves: number[];
  busyMoves: number[];
}

function findProcess(lab: Lab, program: string): number {
  const readCommand = (pid: number): string =>
    trySystemCall(
      () => readFileSync(`/proc/${pid}/cmdline`, 'utf8'),
      () => '',
    );
  const pid = [...processesOf(lab.name, 'h1')].find((each) => readCommand(each).includes(program));
  if (pid === undefined) throw new Error(`${program} does not run`);
  return pid;
}

const getAppSocket = (lab: Lab): string => join(hostDir(lab.name, 'h1'), 'app.sock');

async function setUp(lab: Lab, release: string | undefined): Promise<void> {
  for (const host of ['h1', 'h2']) {
    lab.install(host, release);
    await lab.startSwarmd(host);
  }
  await lab.swarm('h1', ['init', '--advertise-addr', lab.address('h1')]);
  const token = (await lab.swarm('h1', ['join-token', '-q', 'worker'])).trim();
  await lab.swarm('h2', ['join', '--token', token, `${lab.address('h1')}:2377`]);
  const fill = `cd "$(docker volume inspect -f '{{.Mountpoint}}' "$(docker volume create data)")"
    head -c ${values.mib}M /dev/urandom | split -a 6 -d -b ${FILE_BYTES}; sync`;
  await lab.must('h1', ['bash', '-ec', fill]);
  const mount = ['--mount', 'type=volume,source=data,target=/v'];
  await lab.swarm('h1', ['service', 'create', '--name', 'db', '--init', ...mount, 'busybox', 'sleep', '1d']);
  await lab.startProgram('h1', 'app', [process.execPath, APP, '/run/lab/app.sock', String(WORK_MS)]);
  await until('the application listens', () => existsSync(getAppSocket(lab)));
  setCpuWeight(lab.name, 'h1', findProcess(lab, '/node/main.js'), 1000);
  setCpuWeight(lab.name, 'h1', findProcess(lab, APP), 100);
  for (const [host, core] of Object.entries({ h1: LAST_CORE, h2: 0 }))
    for (const pid of processesOf(lab.name, host)) await run(['taskset', '-apc', String(core), String(pid)]);
}

/** Returns the seconds of each of the two moves. */
async function moveAndReturn(lab: Lab): Promise<number[]> {
  const durations: number[] = [];
  for (const to of ['h2', 'h1']) {
    const start = performance.now();
    await lab.swarm('h1', ['volume', 'move', 'data', to]);
    durations.push((performance.now() - start) / 1000);
  }
  return durations;
}

/** Returns the latencies of the requests that were due during `work`, each counted from the time when it was due. */
async function measureLatencies(lab: Lab, work: () => Promise<unknown>): Promise<number[]> {
  const agent = new Agent({ keepAlive: true, maxSockets: 32 });
  const request = (dueAt: number): Promise<number> =>
    new Promise((resolve, reject) => {
      get({ socketPath: getAppSocket(lab), agent }, (response) =>
        response.resume().on('end', () => resolve(performance.now() - dueAt)),
      ).on('error', reject);
    });
  const latencies: Promise<number>[] = [];
  const ended = new AbortController();
  const sendRequests = async (): Promise<void> => {
    for (let dueAt = performance.now(); !ended.signal.aborted; dueAt += 1000 / REQUESTS_PER_SECOND) {
      while (performance.now() < dueAt) await sleep(dueAt - performance.now());
      latencies.push(request(dueAt));
    }
  };
  await Promise.all([sendRequests(), work().finally(() => ended.abort())]);
  return Promise.all(latencies).finally(() => agent.destroy());
}

const computePercentile = (numbers: readonly number[], percent: number): number =>
  numbers.toSorted((a, b) => a - b)[Math.floor(((numbers.length - 1) * percent) / 100)] ?? NaN;

function printResult({ name, atRest, duringMoves, idleMoves, busyMoves }: Subject): void {
  const formatLatencies = (latencies: number[]): string =>
    `median ${computePercentile(latencies, 50).toFixed(1)} ms, 99th percentile ${computePercentile(latencies, 99).toFixed(0)} ms`;
  const formatSeconds = (moves: number[]): string => `${moves.map((seconds) => seconds.toFixed(1)).join(', ')} s`;
  console.log(`${name}:
  latency at rest: ${formatLatencies(atRest)}
  latency during moves: ${formatLatencies(duringMoves)} (${duringMoves.length} requests)
  moves without requests: ${formatSeconds(idleMoves)}
  moves with requests: ${formatSeconds(busyMoves)}`);
}

const releases = new Map<string, string | undefined>([['this checkout', undefined]]);
if (values.beside !== undefined) releases.set(values.beside, await releaseOf(values.beside));
const subjects: Subject[] = [];
try {
  for (const [name, release] of releases) {
    const lab = await Lab.up({ name: `core-${process.pid}-${subjects.length}`, hosts: 2, owned: true });
    subjects.push({ name, lab, atRest: [], duringMoves: [], idleMoves: [], busyMoves: [] });
    await setUp(lab, release);
  }
  await must(['taskset', '-apc', '0', String(process.pid)]);
  const loadBefore = loadavg()[0];
  for (let round = 0; round < Number(values.rounds); round++)
    for (const { lab, atRest, duringMoves, idleMoves, busyMoves } of subjects) {
      idleMoves.push(...(await moveAndReturn(lab)));
      atRest.push(...(await measureLatencies(lab, () => sleep(BASELINE_MS))));
      duringMoves.push(...(await measureLatencies(lab, async () => busyMoves.push(...(await moveAndReturn(lab))))));
    }
  console.log(`${values.mib} MiB. Load average: ${loadBefore?.toFixed(1)} before, ${loadavg()[0]?.toFixed(1)} after`);
  for (const subject of subjects) printResult(subject);
  process.exitCode = computePercentile(subjects[0]?.duringMoves ?? [], 99) <= P99_AIM_MS ? 0 : 1;
} finally {
  for (const { lab } of subjects) await lab.down();
}
