import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { CHECKOUT } from '../e2e/lab/programs.js';
import { e2e } from './e2e.js';
import { e2eMatrix } from './e2e-matrix.js';
import { RoundRecord } from './round-record.js';
import type { Tally } from './run-tests.js';
import { parseShard, type Shard } from './shards.js';
import { Journal } from './test-record.js';
import { TIERS, type Tier } from './tiers.js';
import { unit, type Selection } from './unit.js';

/*
 * `npm test`, after scripts/setup.sh has checked the types and built: lint and unit tests, and if they pass, end-to-end
 * tests. The last line says how many tests passed, failed and were skipped. A failed lint counts as one. `npm run
 * test:promises` runs only the tests of the second tier (tiers.ts), about half of its scenarios on current software
 * (e2e-setups.ts). `npm run test:all` runs all tiers, and end-to-end tests on other engines and tools. With
 * `--continue`, each leaves out the files that have passed since its last start without that flag.
 * With `--shard K/N`, it runs one of N parts of the files. The first part has the lint. With `--record`, the scenarios
 * that pass count for the round (round-record.ts).
 */

type Part = [name: string, run: () => Promise<Tally>];

const NOTHING: Tally = { passed: 0, failed: 0, skipped: 0 };

async function sum(parts: readonly Promise<Tally>[]): Promise<Tally> {
  const tallies = await Promise.all(parts);
  const count = (key: keyof Tally): number => tallies.reduce((all, tally) => all + tally[key], 0);
  return { passed: count('passed'), failed: count('failed'), skipped: count('skipped') };
}

/** Most of its programs use one core, so it runs beside the unit tests. */
async function lint(): Promise<Tally> {
  const child = spawn('npm', ['run', '--silent', 'lint'], { cwd: CHECKOUT, stdio: 'inherit' });
  await once(child, 'close');
  console.log(child.exitCode === 0 ? 'lint has passed' : '✖ lint has failed. To repeat it: npm run lint');
  return { ...NOTHING, failed: child.exitCode === 0 ? 0 : 1 };
}

/**
 * An emulated machine uses one core, and the unit tests use the rest. They must not run beside the other scenarios,
 * whose many hosts leave them so little processor time that calls between real managers time out.
 */
function together(selection: Selection): Promise<Tally> {
  const unitTests = unit(selection, { always: 0.5, most: 1.5 });
  return sum([unitTests, e2e({ ...selection, withCurrentSoftware: true, otherWork: unitTests, onPass })]);
}

function listParts(command: 'main' | 'promises' | 'all', journal: Journal, shard?: Shard): Part[] {
  const tiers: readonly Tier[] = command === 'all' ? TIERS : [command];
  if (command === 'promises') return [['unit tests and end-to-end tests', () => together({ tiers, journal, shard })]];
  const unitTests = (): Promise<Tally> => unit({ tiers, journal, shard });
  const hasLint = !shard || shard.number === 1;
  const parts: Part[] = [
    hasLint ? ['lint and unit tests', () => sum([lint(), unitTests()])] : ['unit tests', unitTests],
  ];
  parts.push(['end-to-end tests', () => e2e({ tiers, journal, shard, onPass })]);
  if (command === 'all')
    parts.push(['end-to-end tests on other engines and tools', () => e2eMatrix({ journal, shard })]);
  return parts;
}

const flag = { type: 'boolean' } as const;
const { values } = parseArgs({
  options: { all: flag, promises: flag, continue: flag, record: flag, shard: { type: 'string' } },
});
const shard = values.shard === undefined ? undefined : parseShard(values.shard);
const command = values.all ? 'all' : values.promises ? 'promises' : 'main';
const onPass = values.record ? new RoundRecord(CHECKOUT).createRecorder() : undefined;
const journalPath = join(CHECKOUT, `dist/passed-${command}${shard ? `-${shard.number}` : ''}.txt`);

const begin = performance.now();
const total = { ...NOTHING };
for (const [name, part] of listParts(
  command,
  values.continue ? Journal.resume(journalPath) : Journal.begin(journalPath),
  shard,
)) {
  const start = performance.now();
  console.log(`\n== ${name}`);
  const tally = await part();
  for (const key of ['passed', 'failed', 'skipped'] as const) total[key] += tally[key];
  console.log(`== ${name}: ${tally.failed > 0 ? 'failed' : 'done'} after ${seconds(start)} s`);
  if (tally.failed > 0) {
    console.log('To run only the files that have not passed, add "-- --continue" to the command.');
    process.exitCode = 1;
    break;
  }
}
console.log(`\ntotal time: ${seconds(begin)} s`);
console.log(`${total.passed} passed, ${total.failed} failed, ${total.skipped} skipped`);

function seconds(since: number): string {
  return ((performance.now() - since) / 1000).toFixed(1);
}
