import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { messageOf } from '../lib/errors.js';
import type { Tally } from './run-tests.js';
import { runTests } from './run-tests.js';
import { ROOT } from './tidy/project.js';

/*
 * Runs the unit tests: `npm run unit`, or some of them: `npm run unit -- raft manager/store/store.test.ts`.
 */

const FILES_PER_CORE = 2; // test processes spend much of their time waiting

/** `npm test` leaves these out to stay short. They test the tests, or sign many certificates. */
const LONG = [
  '/sim/mutations.test.js',
  '/sim/cluster/mutations.test.js',
  ...['limits', 'names', 'renewals'].map((name) => `/certificates/${name}.test.js`),
];

/**
 * Returns the compiled files that end with `suffix` and whose paths contain one of the words. Removes compiled files
 * whose source no longer exists.
 */
export function compiledFiles(suffix: string, wanted: readonly string[] = []): string[] {
  const dist = join(ROOT, 'dist');
  const all = readdirSync(dist, { recursive: true, encoding: 'utf8' }).filter((path) => path.endsWith(suffix));
  const current = all.filter((path) => {
    if (existsSync(sourceOf(path))) return true;
    for (const file of [path, `${path}.map`]) rmSync(join(dist, file), { force: true });
    return false;
  });
  const words = wanted.map((path) => path.replace(/^(\.\/)?(dist\/)?/, '').replace(/\.[tj]s$/, ''));
  const chosen = current.filter((path) => words.length === 0 || words.some((word) => path.includes(word)));
  return chosen.sort().map((path) => join(dist, path));
}

const sourceOf = (compiled: string): string => join(ROOT, compiled.replace(/\.js$/, '.ts'));

export async function unit(wanted: readonly string[] = [], { short = false } = {}): Promise<Tally> {
  const files = compiledFiles('.test.js', wanted).filter((file) => !short || !LONG.some((name) => file.endsWith(name)));
  if (files.length === 0) throw new Error(`no unit test matches ${wanted.join(' ')}`);
  return runTests({ files, perCore: FILES_PER_CORE, verbose: wanted.length > 0 });
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  try {
    const { failed } = await unit(process.argv.slice(2));
    if (failed > 0) process.exitCode = 1;
  } catch (error) {
    console.error(messageOf(error));
    process.exitCode = 1;
  }
}
