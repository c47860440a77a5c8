import { availableParallelism } from 'node:os';
import { relative } from 'node:path';
import { CHECKOUT } from '../e2e/lab/programs.js';
import { must } from '../lib/assert.js';
import { Room, takeStock, type PerCore } from './processor-time.js';
import { withSourcePlaces } from './source-places.js';
import type { Costs } from './test-costs.js';
import { TestFile, type Outcome } from './test-file.js';
import { Progress } from './test-progress.js';
import type { Journal, TimeRecord } from './test-record.js';
import type { TestReport } from './test-reporter.js';

export interface Tally {
  passed: number;
  failed: number;
  skipped: number;
}

/** How a file runs, if not as the others do. */
export interface Setup {
  variables: Record<string, string>;
  /** Follows the file's name in the output. */
  label: string;
  /** Runs the file in the same way. It is printed with each failure. */
  command: string;
}

export interface TestRun {
  /** Compiled test files. Each runs in a process of its own. */
  files: string[];
  /** Those of the files that run one by one, before the others. */
  alone?: readonly string[];
  /** Runs beside the files in `alone`. The other files wait for it. */
  otherWork?: Promise<unknown> | undefined;
  /** By file. */
  setups?: Readonly<Record<string, Setup>>;
  perCore: PerCore;
  /** Whether to print a line for every test, or only for those that did not pass. */
  verbose: boolean;
  /** Gets the time of each file. Long files start first, so that none runs alone at the end. */
  record: TimeRecord;
  /** Gets the files that pass. Those that it already has are left out. */
  journal?: Journal | undefined;
  /** Gets the name of each file that passes. */
  onPass?: ((name: string) => void) | undefined;
  /** Whether a skipped test fails the run. */
  skipsFail?: boolean;
  /** Gets the costs of each file that has ended. */
  onCosts?: (name: string, costs: Costs) => void;
}

/** A measurement reads the state of every process, which takes some hundredths of a second. */
const LOOK_MS = 3000;
/** The first measurement is short, because only one file runs until then. */
const FIRST_LOOK_MS = 200;

export const getTestFileName = (path: string): string =>
  relative(CHECKOUT, path)
    .replace(/^dist\//, '')
    .replace(/\.js$/, '.ts');

/** Runs test files, and prints each failed test with its place and reason. */
export async function runTests(run: TestRun): Promise<Tally> {
  const { files: all, alone = [], otherWork, setups = {}, perCore, verbose, record, journal, skipsFail, onCosts } = run;
  const tally = { passed: 0, failed: 0, skipped: 0 };
  const files = all
    .filter((path) => !journal?.hasPassed(getTestFileName(path)))
    .sort((a, b) => record.expected(getTestFileName(b)) - record.expected(getTestFileName(a)));
  if (files.length < all.length) console.log(`${all.length - files.length} of ${all.length} files have passed before`);
  if (files.length === 0) return tally;
  const progress = new Progress(files.length, verbose);
  const failures: string[] = [];
  const skips: { path: string; name: string; reason: string }[] = [];
  const note = (path: string, told: TestReport): void => {
    const where = `${getTestFileName(path)}: `;
    switch (told.type) {
      case 'begun':
        return;
      case 'passed':
        tally.passed += 1;
        if (verbose) console.log(`✔ ${told.name} (${told.seconds.toFixed(1)} s)`);
        return;
      case 'skipped':
        skips.push({ path, ...told });
        console.log(`- ${where}${told.name}: skipped${told.reason && `, ${told.reason}`}`);
        return;
      case 'diagnostic':
        if (verbose) console.log(told.message.replace(/^/gm, '  '));
        return;
      case 'warned':
        console.log(withSourcePlaces(told.message));
        return;
      case 'failed': {
        tally.failed += 1;
        const repeat = setups[path] ? `\nTo repeat it: ${setups[path].command}` : '';
        const failure = `✖ ${where}${told.name}\n${(withSourcePlaces(told.reason) + repeat).replace(/^/gm, '    ')}\n`;
        failures.push(failure);
        console.log(failure);
      }
    }
  };
  const start = (path: string): TestFile =>
    new TestFile(path, verbose, (told) => note(path, told), setups[path]?.variables);
  const onEnd = (path: string, { times, costs, hasPassed }: Outcome): void => {
    progress.add(getTestFileName(path) + (setups[path] ? ` ${setups[path].label}` : ''), times);
    onCosts?.(getTestFileName(path), costs);
    if (!hasPassed) return;
    record.add(getTestFileName(path), times);
    journal?.add(getTestFileName(path));
    run.onPass?.(getTestFileName(path));
  };
  const runTogether = (paths: string[]) => runAll(paths, new Room(availableParallelism(), perCore), start, onEnd);
  for (const path of files.filter((each) => alone.includes(each))) await runTogether([path]);
  await otherWork;
  await runTogether(files.filter((path) => !alone.includes(path)));
  // A failure skips the rest of its scenario, and reporting those tests too would bury it.
  if (!skipsFail || tally.failed > 0) tally.skipped = skips.length;
  else
    for (const { path, name, reason } of skips)
      note(path, { type: 'failed', name, reason: `it must run, but was skipped: ${reason}` });
  progress.printSlowest();
  // The end of a long output is what people read, and often all that CI keeps.
  if (failures.length > 0 && files.length > 1) console.log(`\nFailed:\n\n${failures.join('\n')}`);
  console.log(`${tally.passed} of ${tally.passed + tally.failed} tests in ${files.length} files passed`);
  return tally;
}

/** Runs as many files at a time as the machine has room for. */
function runAll(
  paths: readonly string[],
  room: Room,
  start: (path: string) => TestFile,
  onEnd: (path: string, outcome: Outcome) => void,
): Promise<void> {
  const waiting = [...paths];
  const running = new Set<TestFile>();
  let last = { at: performance.now(), stock: takeStock() };

  return new Promise((resolve, reject) => {
    const fill = (): void => {
      while (waiting.length > 0 && room.admit(running.size)) {
        const path = must(waiting.shift(), 'a waiting file');
        const file = start(path);
        running.add(file);
        file.ended
          .then((outcome) => {
            onEnd(path, outcome);
            running.delete(file);
            fill();
          })
          .catch(reject);
      }
      if (running.size > 0) return;
      clearTimeout(timer);
      resolve();
    };
    const look = (): void => {
      const now = { at: performance.now(), stock: takeStock() };
      const seconds = (now.at - last.at) / 1000;
      const [all, ours] = [now.stock.all - last.stock.all, now.stock.ours - last.stock.ours];
      // The time of a host that was killed drops out of ours. Such a measurement says nothing about other programs.
      if (ours >= 0) room.note(all / seconds, ours / seconds);
      for (const file of running) file.pass(LOOK_MS / 1000, now.stock.of(file.pid) - last.stock.of(file.pid));
      last = now;
      timer = setTimeout(look, LOOK_MS);
      fill();
    };
    let timer = setTimeout(look, FIRST_LOOK_MS);
    fill();
  });
}
