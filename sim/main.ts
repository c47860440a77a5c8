/** `npm run sim`: see README.md. The exit code is 1 if a seed failed. */
import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { SystemClock } from '../lib/clock.js';
import { renderOutcome, renderTally } from './cluster/report.js';
import { sweepClusters, type Tally } from './cluster/sweep.js';
import { simulateCluster, WORLDS, type WorldName } from './cluster/simulate.js';
import { renderFailure, renderSummary, SECONDS } from './report.js';
import { spread } from './failover.js';
import { simulateStandby } from './standby/world.js';
import { sweep, type Sweep } from './sweep.js';
import { simulate } from './world.js';

const USAGE = `npm run sim -- [--seeds N] [--first K] [--jobs J] [--failures F] [--seconds S]
npm run sim -- --seed N [--seconds S] [--trace]
npm run sim -- --failover N
npm run sim -- --clusters …
npm run sim -- --standby …

--seeds N     how many seeds (1000; of clusters, 100)
--first K     the first of them (1)
--jobs J      threads (as many as there are cores)
--failures F  stop after so many that fail (10)
--seconds S   simulated time with faults in each seed (${SECONDS})
--seed N      only this one
--failover N  how long N groups of three are without a leader when it is lost
--trace       print what happens in it
--clusters    whole clusters, with agents and engines, instead of raft groups; with the options of the first two lines
--world W     of clusters: services or data (services for odd seeds, data for even seeds)
--standby     the model of a database with a standby; with the same options, on one thread
`;
const PROGRESS_EVERY = 1000; // seeds
const CLUSTERS_PROGRESS_EVERY = 100;

process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code !== 'EPIPE') throw error; // a reader such as `head` may end first
});

const clock = new SystemClock();
const print = (text: string): void => void process.stdout.write(`${text}\n`);

function readOptions(): Map<string, string | boolean | undefined> {
  const text = { type: 'string' } as const;
  const flag = { type: 'boolean' } as const;
  const options = { seed: text, seeds: text, failover: text, first: text, jobs: text, failures: text, seconds: text };
  const { values } = parseArgs({
    options: { ...options, world: text, trace: flag, help: flag, clusters: flag, standby: flag },
  });
  return new Map(Object.entries(values));
}

const options = readOptions();
function number(name: string, otherwise: number): number {
  const value = options.get(name);
  if (value === undefined) return otherwise;
  if (!/^[1-9]\d{0,8}$/.test(String(value))) throw new Error(`--${name} takes a whole number from 1 on`);
  return Number(value);
}

function world(): WorldName | undefined {
  const name = options.get('world');
  const names = Object.keys(WORLDS) as WorldName[];
  const found = names.find((each) => each === name);
  if (name !== found) throw new Error(`--world takes one of ${names.join(', ')}`);
  return found;
}

const seconds = number('seconds', SECONDS);

const range = (seeds: number): Sweep => ({
  first: number('first', 1),
  seeds: number('seeds', seeds),
  seconds,
  jobs: number('jobs', availableParallelism()),
  failuresMax: number('failures', 10),
});

function one(seed: number): void {
  const trace = options.get('trace') ? { trace: print } : {};
  const result = simulate(seed, { seconds, ...trace });
  if (result.failure) {
    print(renderFailure(result, seconds));
    process.exitCode = 1;
  } else {
    print(renderSummary({ seeds: 1, stats: result.stats, failures: [] }));
  }
}

async function many(): Promise<void> {
  const begin = clock.monotonic();
  let told = 0;
  const summary = await sweep(range(1000), (sofar) => {
    if (sofar.seeds - told < PROGRESS_EVERY) return;
    told = sofar.seeds;
    process.stderr.write(`${renderSummary(sofar)}\n`);
  });
  for (const failure of summary.failures) print(renderFailure(failure, seconds));
  print(`${renderSummary(summary)} (${((clock.monotonic() - begin) / 1000).toFixed(0)} s)`);
  if (summary.failures.length > 0) process.exitCode = 1;
}

async function oneCluster(seed: number): Promise<void> {
  const outcome = await simulateCluster(seed, {
    seconds,
    world: world(),
    trace: options.get('trace') ? print : undefined,
  });
  print(outcome.failure ? renderOutcome(outcome, seconds) : `cluster ${seed} is well`);
  if (outcome.failure) process.exitCode = 1;
}

async function manyClusters(): Promise<void> {
  const told = (tally: Tally): string => {
    const { user, system } = process.cpuUsage();
    return `${renderTally(tally)} (${((user + system) / 1e6).toFixed(0)} s of processor time)`;
  };
  const tally = await sweepClusters({ ...range(100), world: world() }, (outcome, sofar) => {
    if (outcome.failure) print(renderOutcome(outcome, seconds));
    if (sofar.seeds % CLUSTERS_PROGRESS_EVERY === 0) process.stderr.write(`${told(sofar)}\n`);
  });
  print(told(tally));
  if (tally.failed.length > 0) process.exitCode = 1;
}

function standbys({ first, seeds, failuresMax }: Sweep): void {
  const sum = { seeds: 0, confirmed: 0, failovers: 0, failures: 0 };
  for (; sum.seeds < seeds && sum.failures < failuresMax; sum.seeds++) {
    const seed = first + sum.seeds;
    const { confirmed, failovers, failure } = simulateStandby(seed, seconds, options.get('trace') ? print : undefined);
    sum.confirmed += confirmed;
    sum.failovers += failovers;
    if (failure === undefined) continue;
    sum.failures++;
    print(`seed ${seed}: ${failure}`);
  }
  print(`${sum.seeds} seeds, ${sum.failures} failed: ${sum.confirmed} confirmed commits, ${sum.failovers} failovers`);
  if (sum.failures > 0) process.exitCode = 1;
}

function failover(seeds: number): void {
  for (const loss of ['machine', 'process'] as const) {
    const { p50, p99, max } = spread(seeds, loss);
    print(`${loss} lost: p50 ${p50.toFixed(0)} ms, p99 ${p99.toFixed(0)} ms, max ${max.toFixed(0)} ms`);
  }
}

if (options.get('help')) print(USAGE);
else if (options.get('clusters')) await (options.has('seed') ? oneCluster(number('seed', 1)) : manyClusters());
else if (options.get('standby'))
  standbys(options.has('seed') ? { ...range(1), first: number('seed', 1) } : range(1000));
else if (options.has('failover')) failover(number('failover', 1));
else if (options.has('seed')) one(number('seed', 1));
else await many();
