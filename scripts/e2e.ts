import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { keepBusy } from '../e2e/lab/busy.js';
import { labProblem } from '../e2e/lab/ready.js';
import { Lab } from '../e2e/lab/lab.js';
import { takeTurns } from '../e2e/lab/priority.js';
import { CHECKOUT } from '../e2e/lab/programs.js';
import { foldersOf, useSoftware, usualSoftware } from '../e2e/lab/software.js';
import { getErrorMessage } from '../lib/errors.js';
import { prepareSetups } from './e2e-setups.js';
import type { Tally } from './run-tests.js';
import { runTests } from './run-tests.js';
import { costTable, type Costs } from './test-costs.js';
import { TimeRecord } from './test-record.js';
import { runsAlone } from './tiers.js';
import { compiledFiles, readSource, type Selection } from './unit.js';

/*
 * Runs the end-to-end tests: `npm run e2e`, or some of them: `npm run e2e -- drain scenarios/data`. `--engine
 * sid`, `--tools bullseye` and `--node 26.0` run them on the engine and the tools of a Debian release, and on another
 * Node.js. `--store containerd` chooses the image store. To find tests that fail by chance, `--times 10` runs each file
 * ten times, and `--busy 2` runs them beside two processes that never rest.
 * If they cannot run, they are skipped, except in CI (CI=true), where that is a failure.
 */

/** Each file has a cluster of three or four hosts. Some of them wait as much as they work. */
const FILES_PER_CORE = { always: 1, most: 2 };

interface Options extends Selection {
  /** How often each file runs. */
  times?: number;
  /** Whether the scenarios that ask for it get current software (e2e-setups.ts). */
  withCurrentSoftware?: boolean;
  /** Only scenarios that run alone start before it has ended. */
  otherWork?: Promise<unknown>;
  /** Gets the name of each scenario that passes. */
  onPass?: ((name: string) => void) | undefined;
}

export async function e2e(options: Options): Promise<Tally> {
  const { times = 1, withCurrentSoftware, otherWork, onPass, ...selection } = options;
  const files = compiledFiles('.e2e.js', selection);
  if (files.length === 0 && selection.shard) return { passed: 0, failed: 0, skipped: 0 };
  if (files.length === 0) throw new Error(`no end-to-end test matches ${selection.words?.join(' ')}`);
  const inCi = process.env['CI'] === 'true';
  const problem = labProblem();
  if (problem !== undefined) {
    console.log(`${inCi ? 'FAILED' : 'SKIPPED'}: ${files.length} files of end-to-end tests: ${problem}`);
    return { passed: 0, failed: inCi ? files.length : 0, skipped: inCi ? 0 : files.length };
  }
  await Lab.sweep((line) => console.log(line));
  const setups = withCurrentSoftware ? await prepareSetups(files, { inCi }) : {};
  const alone = files.filter((path) => runsAlone(readSource(path)));
  const rounds = Array.from({ length: times }, () => files).flat();
  const yieldAgain = takeTurns();
  const table = `dist/test-costs${selection.tiers ? `-${selection.tiers.join('-')}` : ''}.tsv`;
  const costs = new Map<string, Costs>();
  const onCosts = (name: string, ofFile: Costs): void =>
    writeFileSync(join(CHECKOUT, table), costTable(costs.set(name, ofFile)));
  const run = { files: rounds, alone, otherWork, setups, perCore: FILES_PER_CORE, verbose: true, skipsFail: inCi };
  const records = { journal: selection.journal, record: new TimeRecord(CHECKOUT), onCosts, onPass };
  const tally = await runTests({ ...run, ...records }).finally(yieldAgain);
  console.log(`${table} shows where the processor time went.`);
  await Lab.sweep(console.log); // cleans up after files that were killed
  return tally;
}

function count(flag: string, text: string | undefined): number | undefined {
  if (text !== undefined && !/^[1-9]\d{0,2}$/.test(text)) throw new Error(`--${flag} takes a number from 1 to 999`);
  return text === undefined ? undefined : Number(text);
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  try {
    const text = { type: 'string' } as const;
    const options = { engine: text, store: text, tools: text, node: text, times: text, busy: text };
    const { values, positionals } = parseArgs({ allowPositionals: true, options });
    const { times, busy, ...software } = values;
    useSoftware({ ...usualSoftware(), ...software });
    await foldersOf(usualSoftware()); // prepares them once, before all tests need them at the same time
    const rest = keepBusy(count('busy', busy) ?? 0);
    const { failed } = await e2e({ words: positionals, times: count('times', times) ?? 1 }).finally(rest);
    if (failed > 0) process.exitCode = 1;
  } catch (error) {
    console.error(getErrorMessage(error));
    process.exitCode = 1;
  }
}
