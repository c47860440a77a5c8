/**
 * Runs one target under caps on memory and processor time: `node supervisor.js TARGET SEED MINUTES`. Both are measured
 * for the whole process, so each target has its own. The inputs run in a thread, which can be stopped at any point.
 */
import { once } from 'node:events';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { Worker } from 'node:worker_threads';
import { generateInput } from './inputs.js';
import { loadTarget } from './targets.js';
import type { Job } from './worker.js';

const HEAP_MB_MAX = 256;
/** Buffers are outside the heap. */
const PROCESS_MB_MAX = 768;
/** For one input, with its oracle. Unlike the time on the clock, this does not grow on a busy machine. */
const PROCESSOR_SECONDS_MAX = 2;
const WATCH_EVERY_MS = 100;
const SHOWN_BYTES = 300;
/** The number of the present input while the thread loads its modules. */
const STARTING = -1;

function processorSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

/** Rejects if the present input fails or exceeds a cap. */
async function supervise(job: Job, minutes: number): Promise<void> {
  const resourceLimits = { maxOldGenerationSizeMb: HEAP_MB_MAX };
  const worker = new Worker(new URL('worker.js', import.meta.url), { workerData: job, resourceLimits });
  let end: NodeJS.Timeout | undefined;
  worker.once('message', () => (end = setTimeout(() => Atomics.store(job.stop, 0, 1), minutes * 60_000)));
  let seen = { index: STARTING, at: 0 };
  let exceeded: string | undefined;
  const watch = setInterval(() => {
    const now = { index: Atomics.load(job.index, 0), at: processorSeconds() };
    if (now.index !== seen.index || now.index === STARTING) seen = now;
    if (now.at - seen.at > PROCESSOR_SECONDS_MAX) exceeded = `${PROCESSOR_SECONDS_MAX} s of processor time`;
    if (process.memoryUsage.rss() > PROCESS_MB_MAX * 2 ** 20) exceeded = `${PROCESS_MB_MAX} MiB of memory`;
    if (exceeded !== undefined) void worker.terminate();
  }, WATCH_EVERY_MS);
  try {
    await once(worker, 'exit');
  } finally {
    clearTimeout(end);
    clearInterval(watch);
  }
  if (exceeded !== undefined) throw new Error(`needs more than ${exceeded}`);
}

async function reportFailure({ name, seed, index }: Job, error: unknown): Promise<void> {
  const number = Atomics.load(index, 0);
  const { input } = await generateInput(await loadTarget(name), seed, number);
  const file = join(mkdtempSync(join(tmpdir(), 'fuzz-')), name);
  writeFileSync(file, input);
  console.error(`${name}: FAILED with seed ${seed} at input ${number} (${input.length} bytes, saved as ${file})`);
  console.error(JSON.stringify(input.subarray(0, SHOWN_BYTES).toString('latin1')));
  console.error(inspect(error, { maxStringLength: SHOWN_BYTES, maxArrayLength: 10 }).slice(0, 10 * SHOWN_BYTES));
}

const [name = '', seed, minutes] = process.argv.slice(2);
const shared = (value: number): Int32Array => new Int32Array(new SharedArrayBuffer(4)).fill(value);
const job: Job = { name, seed: Number(seed), index: shared(STARTING), stop: shared(0) };
try {
  await supervise(job, Number(minutes));
  const used = `${minutes} min (${processorSeconds().toFixed(0)} s of processor time)`;
  console.log(`${name}: passed ${Atomics.load(job.index, 0)} inputs with seed ${seed} in ${used}`);
} catch (error) {
  await reportFailure(job, error);
  process.exitCode = 1;
}
