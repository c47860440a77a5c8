import { join } from 'node:path';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { parseArgs } from 'node:util';
import { DAY, MINUTE, type Millis } from '../lib/clock.js';
import { measureFolderSize } from '../lib/history/sealed-db.js';
import { limits } from '../lib/limits.js';
import { SeededRandom } from '../lib/random.js';
import { UsageWorld } from '../manager/testing/usage.js';
import { UsagePointBlock, buildSeriesKey } from '../manager/monitoring/usage/history/block.js';
import { buildMinutePoint } from '../manager/monitoring/usage/history/point.js';
import type { UsageBlock } from '../proto/gen/swarm/v1/UsageBlock.js';

/*
 * Measures the resource history of one manager, on a real disk in virtual time: `npm run bench:usage`.
 *
 * It stores every minute of a month for 100 nodes and 500 services, and looks at the size of the folder each hour. Then
 * it restarts, and reads. Each read is the first of its kind; the files are in the kernel's cache. The month leaves room
 * in the bound: `--services 2900 --days 3` does not. Exit code 1 if a limit is missed.
 */

const READ_LIMIT: Millis = 200;
const MIB = 2 ** 20;

const text = (value: string) => ({ type: 'string', default: value }) as const;
const { values } = parseArgs({ options: { nodes: text('100'), services: text('500'), days: text('30') } });
const [nodes, services, days] = [Number(values.nodes), Number(values.services), Number(values.days)];
if (![nodes, services, days].every((count) => Number.isInteger(count) && count > 0)) {
  console.error('--nodes, --services and --days take whole numbers above 0');
  process.exit(1);
}

/** Nothing is compressed, so the values make no difference, and all minutes have the same. */
function anyMinute(): UsageBlock {
  const random = new SeededRandom(1);
  const block = new UsagePointBlock({ start: 0, step: MINUTE, covered: Buffer.of(1) });
  const add = (key: string, stack: string): void => {
    const some = (): number => random.int(1e9);
    const use = { cpu: some() / 1e9, memory: some(), received: some(), sent: some(), read: some(), written: some() };
    block.chunks.set(key, { stack, points: buildMinutePoint(use, use, { cpu: 2, memory: 2 ** 30 }) });
  };
  for (let i = 0; i < nodes; i++) add(buildSeriesKey('node', `worker-${i}`), '');
  for (let i = 0; i < services; i++)
    add(buildSeriesKey('service', `stack${Math.floor(i / 10)}_web${i % 10}`), `stack${Math.floor(i / 10)}`);
  return block.toMessage();
}

function report(what: string, value: number, unit: string, limit?: number): void {
  console.log(what.padEnd(44), `${value.toFixed(1).padStart(7)} ${unit}`, limit ? `(limit ${limit})` : '');
  if (limit && value > limit) process.exitCode = 1;
}

const world = await UsageWorld.create([]);
try {
  console.log(`${nodes} nodes, ${services} services, ${days} days`);
  let history = world.start('manager');
  const minute = anyMinute();
  // The last hour is nearly whole and still in the journal, which is the worst case for a reader.
  const [first, minutes] = [world.clock.now(), (days * DAY) / MINUTE];
  const delays = monitorEventLoopDelay({ resolution: 5 });
  const before = process.cpuUsage();
  let largest = 0;
  delays.enable();
  for (let i = 0; i < minutes; i++) {
    await history.addMinute({ ...minute, place: { start: first + i * MINUTE, step: MINUTE, covered: Buffer.of(1) } });
    if (i % 60 === 0 || i % 60 === 59) largest = Math.max(largest, await measureFolderSize(join(world.dir, 'manager')));
  }
  const { user, system } = process.cpuUsage(before);
  report('processor time to store a minute', (user + system) / 1000 / minutes, 'ms');
  report('largest size on the disk', largest / MIB, 'MiB', limits.usage_disk_bytes / MIB);

  await world.stop('manager');
  history = world.start('manager');
  const opening = performance.now();
  await history.listBlocks();
  report('open after a restart', performance.now() - opening, 'ms');
  const now = first + days * DAY;
  const read = async (what: string, span: Millis, request: { ref?: string; points: number }, limit?: number) => {
    const began = performance.now();
    const measures = request.ref ? [] : ['cpu', 'memory'];
    const { series } = await world.ask(history, now - span, now, { ...request, measures });
    if (!series[0]?.lines[0]) throw new Error(`${what}: the answer is empty`);
    report(`read ${what}`, performance.now() - began, 'ms', limit);
  };
  await read('a day of one service, each minute', DAY, { ref: 'stack0_web0', points: 1440 }, READ_LIMIT);
  await read('a day of a stack of 10, each minute', DAY, { ref: 'stack0', points: 1440 });
  await read('all days of one service', days * DAY, { ref: 'stack0_web0', points: 300 });
  await read('a day of all, as a summary', DAY, { points: 13 });
  report('longest turn of the event loop', delays.max / 1e6, 'ms');
} finally {
  await world.close();
}
