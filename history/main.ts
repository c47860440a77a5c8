/** `npm run history`: see README.md. The exit code is 1 if a seed fails, and 2 after a wrong option or file. */
import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { basename } from 'node:path';
import { parseArgs } from 'node:util';
import { stopSignal } from '../e2e/lab/signals.js';
import { MINUTE, SECOND, SystemClock } from '../lib/clock.js';
import { getErrorMessage } from '../lib/errors.js';
import { SystemRandom } from '../lib/random.js';
import { decodeHistory } from './history.js';
import type { JobOptions } from './job.js';
import { KNOWN_FAILURES } from './known-failures.js';
import { drawPlan, listVocabulary } from './plan.js';
import { renderFailure, Summary } from './report.js';
import { search } from './search.js';
import { judgeHistory, listUnknown } from './seed.js';

const USAGE = `npm run history -- [--real] [--seeds N] [--first K] [--minutes M]
npm run history -- [--real] --seed N [--steps 1,4,5] [--trace | --logs]
npm run history -- --check FILE...

--real         on real engines, which needs root (default: in the simulator)
--seeds N      how many seeds (100; with --real, 3; with --minutes, no limit)
--first K      the first of them (a random one)
--minutes M    begin no seed after this time
--jobs J       seeds at a time (as many as there are cores; with --real, 1)
--only LIST    draw only these commands and faults, such as "volume move,power-loss".
               What undoes them is drawn too, such as init, restore and join after leave
--find NAME    stop at the first seed with this known failure, and shrink it
--shrink N     shorter plans to try for a seed that fails (20; with --real or --seed, 0)
--save FOLDER  write each history to FOLDER/SEED.json
--seed N       only this one
--steps LIST   only these of its steps
--trace        print each command with its output
--logs         the same, with the logs of simulated daemons
--check        judge saved histories again`;

const PROGRESS_EVERY = MINUTE;
const [text, flag] = [{ type: 'string' }, { type: 'boolean' }] as const;
const OPTIONS = {
  ...{ seeds: text, first: text, minutes: text, jobs: text, only: text, find: text, shrink: text, save: text },
  ...{ seed: text, steps: text, real: flag, trace: flag, logs: flag, check: flag, help: flag },
};

const clock = new SystemClock();
const print = (line: string): void => void process.stdout.write(`${line}\n`);

function parseNumber(name: string, value: string | undefined, least = 1): number | undefined {
  if (value !== undefined && (!/^\d{1,9}$/.test(value) || Number(value) < least))
    throw new Error(`--${name} takes a whole number from ${least} on, and not "${value}"`);
  return value === undefined ? undefined : Number(value);
}

function parseChoice(name: string, value: string, choices: readonly string[]): string {
  if (!choices.includes(value)) throw new Error(`--${name} does not know "${value}". It takes: ${choices.join(', ')}`);
  return value;
}

function parseCommandLine() {
  const { values, positionals: files } = parseArgs({ options: OPTIONS, allowPositionals: true });
  if (values.check && files.length === 0) throw new Error('--check needs the files of histories');
  if (!values.check && files.length > 0) throw new Error(`"${files[0]}" is no option. For one seed, use --seed N`);
  const isReal = values.real ?? false;
  const [seed, minutes] = [parseNumber('seed', values.seed), parseNumber('minutes', values.minutes)];
  const isSingle = seed !== undefined;
  if (values.steps !== undefined && !isSingle) throw new Error('--steps needs --seed');
  if (isSingle && (values.seeds ?? values.first) !== undefined)
    throw new Error('--seed goes with neither --seeds nor --first');
  const job: JobOptions = {
    isReal,
    only: values.only?.split(',').map((name) => parseChoice('only', name.trim(), listVocabulary())),
    steps: values.steps?.split(',').flatMap((step) => parseNumber('steps', step) ?? []),
    wanted: values.find && parseChoice('find', values.find, Object.keys(KNOWN_FAILURES)),
    shrinkAttempts: parseNumber('shrink', values.shrink, 0) ?? (isReal || isSingle ? 0 : 20),
    trace: values.logs ? 'logs' : values.trace ? 'commands' : undefined,
    saveTo: values.save,
  };
  const count = seed === undefined ? Infinity : drawPlan(seed, { only: job.only }).steps.length;
  if (job.steps?.some((step) => step > count)) throw new Error(`seed ${seed} has the steps 1 to ${count}`);
  const isUnlimited = minutes !== undefined || job.wanted !== undefined;
  return {
    job,
    files,
    needsHelp: values.help,
    first: seed ?? parseNumber('first', values.first) ?? 1 + new SystemRandom().int(1e8),
    seeds: isSingle ? 1 : (parseNumber('seeds', values.seeds) ?? (isUnlimited ? Infinity : isReal ? 3 : 100)),
    duration: (minutes ?? Infinity) * MINUTE,
    jobs: parseNumber('jobs', values.jobs) ?? (isReal || isSingle || job.trace ? 1 : availableParallelism()),
  };
}
type CommandLine = ReturnType<typeof parseCommandLine>;

async function runSeeds({ job, first, seeds, duration, jobs }: CommandLine, summary: Summary): Promise<void> {
  const start = clock.monotonic();
  const state = { next: first, isOver: false, reportedAt: start };
  // A lab ends its seed at such a signal, and removes its hosts.
  if (job.isReal) void stopSignal().then(() => (state.isOver = true));
  const takeSeed = (): number | undefined =>
    state.isOver || state.next - first >= seeds || clock.monotonic() - start >= duration ? undefined : state.next++;
  print(`Beginning with seed ${first}, ${job.isReal ? 'on real engines' : 'in the simulator'}`);
  await search(jobs, job, takeSeed, ({ result, shrunk }) => {
    summary.add(result);
    if (shrunk) print(renderFailure(shrunk, job));
    state.isOver ||= job.wanted !== undefined && result.findings.some(({ known }) => known === job.wanted);
    if (clock.monotonic() - state.reportedAt < PROGRESS_EVERY) return;
    state.reportedAt = clock.monotonic();
    process.stderr.write(`${summary.renderTotals()}\n`);
  });
  const { user, system } = process.cpuUsage();
  const processorTime = job.isReal ? '' : `, and ${Math.round((user + system) / 1e6)} s of processor time`;
  print(`It took ${Math.round((clock.monotonic() - start) / SECOND)} s${processorTime}`);
}

function judgeFile(file: string): ReturnType<typeof judgeHistory> {
  try {
    return judgeHistory(decodeHistory(readFileSync(file, 'utf8')));
  } catch (error) {
    throw new Error(`${file} is no history from --save: ${getErrorMessage(error)}`, { cause: error });
  }
}

function checkFiles({ files, job }: CommandLine, summary: Summary): void {
  for (const file of files) {
    const verdict = judgeFile(file);
    const result = { ...verdict, seed: parseInt(basename(file), 10), steps: [] };
    const isWanted = result.findings.some(({ known }) => known !== undefined && known === job.wanted);
    summary.add(result);
    if (isWanted || listUnknown(result).length > 0) print(renderFailure(result, job));
  }
}

async function main(): Promise<number> {
  const commandLine = parseCommandLine();
  if (commandLine.needsHelp) {
    print(USAGE);
    return 0;
  }
  const summary = new Summary();
  if (commandLine.files.length > 0) checkFiles(commandLine, summary);
  else await runSeeds(commandLine, summary);
  print([summary.renderTotals(), ...summary.renderKnownFailures()].join('\n'));
  const { wanted } = commandLine.job;
  if (wanted !== undefined && !summary.hasMet(wanted)) print(`No seed has met ${wanted}`);
  return summary.failed.length > 0 ? 1 : 0;
}

process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code !== 'EPIPE') throw error; // a reader such as `head` may end first
});
process.exitCode = await main().catch((error: unknown) => {
  // The rest of a message of `parseArgs` is advice on "--", which misleads under npm.
  const message = getErrorMessage(error).replace(/\. To specify a positional.*/s, '');
  process.stderr.write(`${message}\nSee "npm run history -- --help".\n`);
  return 2;
});
// After an early end, the operator and the visitors of that seed are still at work.
process.stdout.write('', () => process.exit());
