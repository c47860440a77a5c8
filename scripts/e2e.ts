import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { keepBusy } from '../e2e/lab/busy.js';
import { labProblem } from '../e2e/lab/ready.js';
import { Lab } from '../e2e/lab/lab.js';
import { takeTurns } from '../e2e/lab/priority.js';
import { foldersOf, useSoftware, usualSoftware } from '../e2e/lab/software.js';
import { messageOf } from '../lib/errors.js';
import type { Tally } from './run-tests.js';
import { runTests } from './run-tests.js';
import { compiledFiles } from './unit.js';

/*
 * Runs the end-to-end tests: `npm run e2e`, or some of them: `npm run e2e -- drain scenarios/data`. `--engine
 * sid`, `--tools bullseye` and `--node 24` run them on the engine and the tools of a Debian release, and on another
 * Node.js. To find tests that fail by chance, `--times 10` runs each file ten times, and `--busy 2` runs them beside
 * two processes that never rest.
 * If they cannot run, they are skipped, except in CI (CI=true), where that is a failure.
 */

/** Each file has a cluster of three or four hosts, which waits as much as it works. */
const FILES_PER_CORE = 1;

/**
 * Tests that `npm test` leaves out to stay short. `npm run test:all` and `npm run e2e` run them too. They need all
 * cores for minutes, cover rare faults, or try other programs with ours.
 */
const LONG = [
  'acme',
  'alerts',
  'auto-update',
  'autolock',
  'autoscale',
  'busy',
  'canary',
  'certificates',
  'chaos',
  'clones',
  'container-lost',
  'containers',
  'copies',
  'damage',
  'data-loss',
  'demo',
  'deploys',
  'disk-space',
  'docker-api-events',
  'docker-api-load',
  'docker-clients',
  'encrypted',
  'engine',
  'firewalls',
  'five-managers',
  'flushed',
  'followers',
  'full-disk',
  'graceful',
  'history',
  'https-load',
  'images',
  'ingress-grows',
  'installed',
  'ipv6-only',
  'join-tokens',
  'lying-worker',
  'manager-crash',
  'memory',
  'mesh-ipv6',
  'migrate',
  'migrate-networks',
  'mixed-versions',
  'moved',
  'name-servers',
  'narrow-path',
  'network-safety',
  'never-stale',
  'node-add',
  'overlay',
  'page-actions',
  'page-routes',
  'page-team',
  'page-tours',
  'placement',
  'prometheus',
  'proxy-2.6',
  'proxy-3',
  'proxy-hosts',
  'ready',
  'rebalance',
  'recipes',
  'recipes-traefik',
  'recovery',
  'registry',
  'releases-load',
  'remote',
  'repairs',
  'restart-and-leave',
  'restic',
  'roles',
  'root-rotation',
  'route-canary',
  'route-guide',
  'samples',
  'schedule',
  'shutdown',
  'stack-history',
  'stack-plan',
  'status',
  'stop-start',
  'timeline-copies',
  'timeline-views',
  'upgrade',
  'usage',
  'volume-backups',
  'volume-move',
  'volume-options',
  'volumes',
].map((name) => `/${name}.e2e.js`);

interface Options {
  short?: boolean;
  /** How often each file runs. */
  times?: number;
}

/** Runs the files whose path contains one of the words. Without words, runs all files, or all `short` ones. */
export async function e2e(wanted: readonly string[] = [], { short = false, times = 1 }: Options = {}): Promise<Tally> {
  const isShort = (file: string): boolean => !LONG.some((name) => file.endsWith(name));
  const files = compiledFiles('.e2e.js', wanted).filter((file) => !short || isShort(file));
  if (files.length === 0) throw new Error(`no end-to-end test matches ${wanted.join(' ')}`);
  const problem = labProblem();
  if (problem !== undefined) {
    const inCi = process.env['CI'] === 'true';
    console.log(`${inCi ? 'FAILED' : 'SKIPPED'}: ${files.length} files of end-to-end tests: ${problem}`);
    return { passed: 0, failed: inCi ? files.length : 0, skipped: inCi ? 0 : files.length };
  }
  await Lab.sweep((line) => console.log(line));
  const rounds = Array.from({ length: times }, () => files).flat();
  const yieldAgain = takeTurns();
  const tally = await runTests({ files: rounds, perCore: FILES_PER_CORE, verbose: true }).finally(yieldAgain);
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
    const options = { engine: text, tools: text, node: text, times: text, busy: text };
    const { values, positionals } = parseArgs({ allowPositionals: true, options });
    const { times, busy, ...software } = values;
    useSoftware({ ...usualSoftware(), ...software });
    await foldersOf(usualSoftware()); // prepares them once, before all tests need them at the same time
    const rest = keepBusy(count('busy', busy) ?? 0);
    const { failed } = await e2e(positionals, { times: count('times', times) ?? 1 }).finally(rest);
    if (failed > 0) process.exitCode = 1;
  } catch (error) {
    console.error(messageOf(error));
    process.exitCode = 1;
  }
}
