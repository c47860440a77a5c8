import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { CHECKOUT } from '../e2e/lab/programs.js';
import { getErrorMessage } from '../lib/errors.js';
import type { Tally } from './run-tests.js';
import { runTests } from './run-tests.js';
import { inShard, type Shard } from './shards.js';
import { inBatches } from './test-batches.js';
import { committedTimes, TimeRecord, type Journal } from './test-record.js';
import { parseTier, TIERS, type Tier } from './tiers.js';

/*
 * Runs the unit tests: `npm run unit`, or some of them: `npm run unit -- raft manager/store/store.test.ts`.
 */

const FILES_PER_CORE = { always: 2, most: 2 }; // test processes spend much of their time waiting

export interface Selection {
  /** The files whose path contains one of these words. Default: all. */
  words?: readonly string[];
  /** Default: all. */
  tiers?: readonly Tier[];
  shard?: Shard | undefined;
  /** Files that have passed in it are left out. */
  journal?: Journal | undefined;
}

/** Returns the selected compiled files that end with `suffix`. Removes compiled files whose source no longer exists. */
export function compiledFiles(suffix: string, { words: wanted = [], tiers = TIERS, shard }: Selection): string[] {
  const dist = join(CHECKOUT, 'dist');
  const all = readdirSync(dist, { recursive: true, encoding: 'utf8' }).filter((path) => path.endsWith(suffix));
  const current = all.filter((path) => {
    if (existsSync(getSourcePath(path))) return true;
    for (const file of [path, `${path}.map`]) rmSync(join(dist, file), { force: true });
    return false;
  });
  const words = wanted.map((path) => path.replace(/^(\.\/)?(dist\/)?/, '').replace(/\.[tj]s$/, ''));
  const chosen = current
    .filter((path) => words.length === 0 || words.some((word) => path.includes(word)))
    .filter((path) => tiers.includes(parseTier(readFileSync(getSourcePath(path), 'utf8'))));
  return (shard ? inShard(chosen, shard, expectedSeconds()) : chosen).sort().map((path) => join(dist, path));
}

/** Not by the times of this checkout, which another machine lacks. */
function expectedSeconds(): (compiled: string) => number {
  const times = committedTimes(CHECKOUT);
  return (path) => times.get(path.replace(/\.js$/, '.ts'))?.wall ?? (path.endsWith('.e2e.js') ? 120 : 1);
}

const getSourcePath = (compiled: string): string => join(CHECKOUT, compiled.replace(/\.js$/, '.ts'));

/** Returns the source of a file from `compiledFiles`. */
export const readSource = (path: string): string =>
  readFileSync(getSourcePath(relative(join(CHECKOUT, 'dist'), path)), 'utf8');

export async function unit(selection: Selection, perCore = FILES_PER_CORE): Promise<Tally> {
  const { words = [], journal } = selection;
  const files = compiledFiles('.test.js', selection);
  if (files.length === 0 && words.length > 0) throw new Error(`no unit test matches ${words.join(' ')}`);
  return runTests({
    files: words.length > 0 ? files : inBatches(files, CHECKOUT),
    perCore,
    verbose: words.length > 0,
    record: new TimeRecord(CHECKOUT),
    journal,
  });
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  try {
    const { failed } = await unit({ words: process.argv.slice(2) });
    if (failed > 0) process.exitCode = 1;
  } catch (error) {
    console.error(getErrorMessage(error));
    process.exitCode = 1;
  }
}
