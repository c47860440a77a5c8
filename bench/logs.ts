import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { LOCAL_IMAGE } from '../e2e/lab/image.js';
import { asSoonAs, run } from '../e2e/lab/run.js';
import { stopSignal } from '../e2e/lab/signals.js';
import { Cluster } from '../e2e/scenarios/cluster.js';
import { foundLines } from '../e2e/scenarios/monitoring/found-lines.js';
import { HOUR, formatRfc3339, SECOND } from '../lib/clock.js';
import { getErrorMessage } from '../lib/errors.js';
import { measureFolderSize } from '../lib/history/sealed-db.js';
import { LocalNode } from '../proto/load.js';
import { connect, unary } from '../proto/rpc/client.js';
import { fill, SERVICE } from './logs/fill.js';
import { TICKS_PER_SECOND, useOf } from './use.js';

/*
 * Measures kept log lines on a worker with a real engine: `npm run bench:logs -- [PART...] [--mib 1024]`. Exit code 1 if
 * an aim is missed.
 *
 * steady  A task prints ten lines every 10 ms. The cost is the difference between `--keep-logs off` and the default.
 * flood   A task prints as fast as it can. Heartbeats are sent by a timer of the main thread, so none is later than the
 *         longest wait for an answer of that thread, which is asked every 20 ms. Each has half a period to spare.
 * search  The store gets a day of JSON lines. Searches go through the manager, as the page's do. zgrep gets the same
 *         lines without their times, and must find as many. All files are in the kernel's cache.
 * quiet   As steady, with 50 tasks that have printed one line.
 */

const MIB = 2 ** 20;
const SETTLING = 3 * SECOND;
const WINDOW = 15 * SECOND;
const STEADY = `now() { read up _ </proc/uptime; now=\${up%.*}\${up#*.}; }; now; start=$now; n=0
  while usleep 5000; do now; while [ $n -lt $(((now - start) * 10)) ]; do n=$((n + 1))
    echo "level=info method=GET path=/api/orders/$RANDOM status=200 ms=$((RANDOM % 900)) trace=$RANDOM$RANDOM$RANDOM n=$n"
  done; done`;

const { values, positionals } = parseArgs({
  options: { mib: { type: 'string', default: '1024' } },
  allowPositionals: true,
});

function report(what: string, value: number, unit: string, most = Infinity): void {
  const aim = most < Infinity ? `aim: ${most.toFixed(1)}${value > most ? ', MISSED' : ''}` : '';
  console.log(what.padEnd(60), value.toFixed(1).padStart(9), unit.padEnd(12), aim);
  if (value > most) process.exitCode = 1;
}

async function timed<Result>(work: () => Promise<Result>): Promise<[number, Result]> {
  const since = performance.now();
  const result = await work();
  return [performance.now() - since, result];
}

async function start(cluster: Cluster, name: string, script: string, replicas = 1): Promise<void> {
  const flags = ['--detach', '--no-resolve-image', '--stop-grace-period', '0s', '--constraint', 'node.hostname==h2'];
  const program = [LOCAL_IMAGE, 'sh', '-c', script];
  await cluster.swarm('service', 'create', '--name', name, '--replicas', String(replicas), ...flags, ...program);
  await cluster.until(`${name} runs`, () => cluster.running(name).length === replicas);
}

/** Returns what the worker's daemons use, in percent of a core and in MB. */
async function use({ lab }: Cluster): Promise<{ swarmd: number; engine: number; memory: number }> {
  const look = () => ({ swarmd: useOf(lab, 'h2', 'swarmd'), engine: useOf(lab, 'h2', 'engine') });
  await sleep(SETTLING);
  const before = look();
  const [ms] = await timed(() => sleep(WINDOW));
  const after = look();
  const share = (of: keyof typeof after): number =>
    (100 * (after[of].ticks - before[of].ticks)) / TICKS_PER_SECOND / (ms / SECOND);
  return { swarmd: share('swarmd'), engine: share('engine'), memory: after.swarmd.memory / 1e6 };
}

async function cost(cluster: Cluster, what: string, begin: () => Promise<void>, aims: { core: number; mb?: number }) {
  await cluster.swarm('update', '--keep-logs', 'off');
  await begin();
  const off = await use(cluster);
  await cluster.swarm('update', '--keep-logs', '14d');
  await sleep(SETTLING); // it catches up
  const on = await use(cluster);
  report(`${what}: swarmd`, on.swarmd - off.swarmd, '% of a core', aims.core);
  report(`${what}: the engine`, on.engine - off.engine, '% of a core');
  report(`${what}: memory of swarmd`, on.memory - off.memory, 'MB', aims.mb);
}

async function steady(cluster: Cluster): Promise<void> {
  await cost(cluster, 'keeping 1,000 lines a second', () => start(cluster, 'steady', STEADY), { core: 10, mb: 30 });
  const { texts, gaps } = await foundLines(cluster.lab, 'steady');
  if (texts.length < 30_000 || gaps.length > 0 || texts.some((text, i) => !text.endsWith(` n=${i + 1}`)))
    throw new Error(`the ${texts.length} lines that were kept are not those that were printed`);
}

async function quiet(cluster: Cluster): Promise<void> {
  const begin = () => start(cluster, 'quiet', 'echo ready; exec sleep 1d', 50);
  await cost(cluster, '50 quiet tasks', begin, { core: 0.5 });
}

async function flood(cluster: Cluster): Promise<void> {
  await cluster.swarm('update', '--keep-logs-size', '8MiB');
  await start(cluster, 'flood', 'base64 </dev/urandom');
  const client = connect(LocalNode, { unix: cluster.lab.controlSocket('h2') });
  const ask = () => unary(client, 'GetStatus', {});
  await ask();
  let longest = 0;
  const used = use(cluster);
  for (const end = performance.now() + SETTLING + WINDOW; performance.now() < end; await sleep(20))
    longest = Math.max(longest, (await timed(ask))[0]);
  client.close();
  report('a flood: longest wait for the thread that sends heartbeats', longest, 'ms', 500);
  report('a flood: swarmd, with these questions', (await used).swarmd, '% of a core');
  report('a flood: memory of swarmd, in all', (await used).memory, 'MB');
  await cluster.swarm('update', '--keep-logs-size', '1GiB');
}

async function search({ lab }: Cluster): Promise<void> {
  const disk = lab.controlSocket('h2').replace('/run/swarm/swarm.sock', '/var/lib');
  await lab.kill('h2', 'swarmd', 'SIGTERM');
  await fill(`${disk}/swarm`, `${disk}/lines.gz`, Number(values.mib) * MIB);
  report(`${values.mib} MiB of lines on the disk`, (await measureFolderSize(`${disk}/swarm/logs`)) / MIB, 'MiB');
  const [opening] = await timed(async () => {
    await lab.startSwarmd('h2');
    await asSoonAs('h2 answers', async () => (await foundLines(lab, SERVICE, {}, { limit: 1 })).texts.length > 0);
  });
  report('from the start of swarmd to its first answer', opening / SECOND, 's');
  const since = formatRfc3339(Date.now() - HOUR);
  for (const pattern of ['error', 'status":5\\d\\d']) {
    const first = { newest_first: true, limit: 10 };
    const [ms, { texts }] = await timed(() => foundLines(lab, SERVICE, { pattern, since }, first));
    if (texts.length !== first.limit) throw new Error(`${pattern} has ${texts.length} matches`);
    report(`first matches of the last hour: ${pattern}`, ms, 'ms', 300);
  }
  for (const [flag, pattern] of [
    ['-F', 'deadlock'],
    ['-i', 'DeadLock'],
    ['-E', '(deadlock|timeout) in .* [0-9]+'],
  ] as const) {
    const [theirs, { stdout }] = await timed(() => run(['zgrep', '-c', flag, pattern, `${disk}/lines.gz`]));
    const [ours, { texts }] = await timed(() => foundLines(lab, SERVICE, { pattern, ignore_case: flag === '-i' }));
    if (texts.length !== Number(stdout)) throw new Error(`${pattern}: ${texts.length} matches, zgrep has ${stdout}`);
    report(`all lines; the aim is zgrep ${flag} ${pattern}`, ours / SECOND, 's', theirs / SECOND);
  }
}

const PARTS = { steady, flood, search, quiet };

async function measure(after: (cleanUp?: (...args: never[]) => unknown) => void): Promise<void> {
  const parts = Object.entries(PARTS).filter(([name]) => positionals.length === 0 || positionals.includes(name));
  if (parts.length < positionals.length) throw new Error(`the parts are ${Object.keys(PARTS).join(', ')}`);
  if (!(Number(values.mib) >= 64)) throw new Error('--mib takes a number from 64 on');
  const cluster = await Cluster.up({ after }, 2);
  for (const [i, [, part]] of parts.entries()) {
    if (i > 0) await cluster.clear();
    await part(cluster);
  }
}

const cleanUps: (() => unknown)[] = [];
try {
  const signal = await Promise.race([measure((cleanUp) => void (cleanUp && cleanUps.push(cleanUp))), stopSignal()]);
  if (signal !== undefined) throw new Error(`ended by ${signal}`);
} catch (error) {
  console.error(getErrorMessage(error));
  process.exitCode = 1;
} finally {
  for (const cleanUp of cleanUps) await cleanUp();
}
