import { SoftwareUnavailable } from '../e2e/lab/cache.js';
import { labProblem } from '../e2e/lab/ready.js';
import { foldersOf, NEWEST, OWN_SOFTWARE, useSoftware, usualSoftware, type Software } from '../e2e/lab/software.js';
import { getErrorMessage } from '../lib/errors.js';
import { e2e } from './e2e.js';
import type { Tally } from './run-tests.js';
import type { Selection } from './unit.js';

/**
 * Scenarios that depend on the engine and on the versions of system tools. They run on other versions than this
 * machine's: Debian's newest engine, with the tools of its newest release and the newest Node.js with long-term
 * support, and the oldest supported tools, with the Node.js version before that.
 */
const MATRIX: { software: Software; scenarios: readonly string[] }[] = [
  {
    software: { ...OWN_SOFTWARE, engine: NEWEST, tools: 'trixie' },
    scenarios: [
      'supported',
      'engine.e2e',
      'docker-api.e2e',
      'mesh',
      'overlay',
      'firewalls',
      'firewall-managers',
      'shared-host',
      'lost-tasks',
      'name-servers',
      'narrow-path',
      'repairs',
      'images.e2e',
      'layer-protocol',
      'uploads.e2e',
      'open-files',
      'system-images',
      'follow-faults',
    ],
  },
  {
    software: { ...OWN_SOFTWARE, tools: 'bullseye' },
    scenarios: ['supported', 'networks-kernel', 'lost-tasks', 'narrow-path', 'repairs'],
  },
];

export async function e2eMatrix(selection: Selection): Promise<Tally> {
  const total: Tally = { passed: 0, failed: 0, skipped: 0 };
  for (const { software, scenarios } of MATRIX) {
    const { passed, failed, skipped } = await on(software, scenarios, selection);
    total.passed += passed;
    total.failed += failed;
    total.skipped += skipped;
  }
  return total;
}

async function on(software: Software, scenarios: readonly string[], { journal, shard }: Selection): Promise<Tally> {
  const names = `engine: ${software.engine}, tools: ${software.tools}, Node.js: ${software.node}`;
  console.log(`\n${names}`);
  const usual = usualSoftware();
  try {
    if (labProblem() === undefined) await foldersOf(software);
    useSoftware(software);
    return await e2e({ words: scenarios, shard, journal: journal?.part(names) });
  } catch (error) {
    // Also in CI: a mirror that does not answer says nothing about the project. Software that was fetched but does not
    // run is a failure.
    if (!(error instanceof SoftwareUnavailable)) throw error;
    console.log(`SKIPPED: ${scenarios.length} files of end-to-end tests (${names}): ${getErrorMessage(error)}`);
    return { passed: 0, failed: 0, skipped: scenarios.length };
  } finally {
    useSoftware(usual);
  }
}
