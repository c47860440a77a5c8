import { randomInt } from 'node:crypto';
import { mkdtempDisposableSync } from 'node:fs';
import { availableParallelism, loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { releaseOf } from '../e2e/lab/release.js';
import { withLab } from '../e2e/lab/with-lab.js';
import { CASES } from './everyday/inputs.js';
import { JOBS } from './everyday/jobs.js';
import { INTERFACES, measureJobs, type Measurement, type Selection } from './everyday/run.js';
import { HOSTS, Stage } from './everyday/stage.js';
import { formatTable } from './everyday/table.js';

/*
 * Times every everyday job through the command, the web UI's server and the Docker API, each beside its floor:
 * `npm run bench:everyday -- --seed 1 --only small,command,restore`. bench/README.md has the method.
 *
 * `--only` takes jobs, interfaces and cases. `--commit COMMIT` measures that commit instead of this checkout, and
 * `--beside COMMIT` both. Exit code 1 if a job does not have its result. The machine must be idle.
 */

const { values } = parseArgs({
  options: {
    only: { type: 'string' },
    seed: { type: 'string', default: String(randomInt(1e6)) },
    commit: { type: 'string' },
    beside: { type: 'string' },
  },
});
const jobNames = JOBS.map(({ name }) => name);
const words = values.only?.split(',') ?? [];
const known: string[] = [...jobNames, ...INTERFACES, ...CASES];
const unknown = words.find((word) => !known.includes(word));
if (unknown !== undefined) throw new Error(`--only has "${unknown}", and takes: ${known.join(', ')}`);
if (!/^\d+$/.test(values.seed)) throw new Error('--seed takes a whole number');

function select<Name extends string>(names: readonly Name[]): Name[] {
  const named = names.filter((name) => words.includes(name));
  return named.length > 0 ? named : [...names];
}

const selection: Selection = {
  jobs: select(jobNames),
  interfaces: select(INTERFACES),
  cases: select(CASES),
  seed: Number(values.seed),
};

async function measure(commit: string | undefined): Promise<Measurement[]> {
  const release = commit === undefined ? undefined : await releaseOf(commit);
  using folder = mkdtempDisposableSync(join(tmpdir(), 'swarm-bench-'));
  return await withLab({ name: `everyday-${process.pid}`, hosts: HOSTS.length }, async (lab) => {
    const stage = await Stage.create(lab, join(folder.path, 'shop'), release);
    const measurements: Measurement[] = [];
    for await (const one of measureJobs(stage, selection, release)) {
      console.error(`${one.size}, ${one.via}, ${one.job}: ${one.seconds.toFixed(2)} s`);
      measurements.push(one);
    }
    return measurements;
  });
}

console.log(`seed ${selection.seed}, ${values.commit ?? 'this checkout'}`);
const own = await measure(values.commit);
const other =
  values.beside === undefined ? undefined : { commit: values.beside, measurements: await measure(values.beside) };
console.log(formatTable(own, other));
console.log(`${availableParallelism()} cores, load ${loadavg()[1]?.toFixed(1)}`);
