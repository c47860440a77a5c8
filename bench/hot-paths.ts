/*
 * Measures the hot paths in one process: `npm run bench -- [WORD...] [--scale N]`.
 *
 * Each case runs at two sizes, ten times apart. Words choose cases by their names, and `--scale` multiplies the sizes.
 * A figure is the mean processor time of one run, with garbage collection, so other load on the machine matters little.
 * Exit code 1 if a case has not done its work, or grows faster than its job.
 */
import { parseArgs } from 'node:util';
import { measure } from 'mitata';
import type { Case } from './hot-paths/case.js';
import { CASES } from './hot-paths/cases.js';

/** A larger case fits the processor's caches less well. An algorithm of the wrong order is off by ten times. */
const MARGIN = 3;
const JOB_GROWTH = { constant: 1, linear: 10 };
const SAMPLING = { now: processorNanos, min_cpu_time: 0.4e9, min_samples: 3, batch_samples: 256 };
/** A preparation may take much longer than its run. */
const PREPARATIONS_MAX = 200;

function processorNanos(): number {
  const { user, system } = process.cpuUsage();
  return 1000 * (user + system);
}

async function nanosOf({ setUp }: Case, size: number): Promise<number> {
  const { prepare, run, check } = await setUp(size);
  // mitata computes a parameter before each run, outside the measured time. Its types lack that form.
  const prepared = { 0: prepare, bench: (_prepared: unknown) => run() } as unknown as typeof run;
  const { avg } = await measure(
    function* () {
      yield prepare ? prepared : run;
    },
    { ...SAMPLING, ...(prepare && { batch_threshold: 0, max_samples: PREPARATIONS_MAX }) },
  );
  check();
  return avg;
}

function shown(nanos: number): string {
  const [unit, factor] = nanos < 1e6 ? ['µs', 1e3] : ['ms', 1e6];
  return `${Number((nanos / factor).toPrecision(2))} ${unit}`;
}

const { values, positionals: words } = parseArgs({
  options: { scale: { type: 'string', default: '1' } },
  allowPositionals: true,
});
const chosen = CASES.filter(({ name }) => words.length === 0 || words.some((word) => name.includes(word)));
if (chosen.length === 0) throw new Error(`no case has ${words.join(' or ')} in its name`);
if (!/^[1-9]\d*$/.test(values.scale)) throw new Error('--scale takes a whole number above 0');

console.log('| case | n | at n | at 10 n | growth | growth of its job |\n| --- | --- | --- | --- | --- | --- |');
for (const each of chosen) {
  const size = each.size * Number(values.scale);
  await nanosOf(each, size); // the time of the compiler would hide growth
  const large = await nanosOf(each, 10 * size);
  const small = await nanosOf(each, size);
  const [growth, job] = [large / small, JOB_GROWTH[each.job]];
  const isTooSteep = growth > MARGIN * job;
  if (isTooSteep) process.exitCode = 1;
  const verdict = isTooSteep ? `**${growth.toFixed(1)}**` : growth.toFixed(1);
  console.log(`| ${[each.name, size.toLocaleString('en-US'), shown(small), shown(large), verdict, job].join(' | ')} |`);
}
