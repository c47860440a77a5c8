import { mkdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { MANAGERS } from '../e2e/fleet/managers.js';
import { countOf } from '../e2e/lab/flags.js';
import type { Lab } from '../e2e/lab/lab.js';
import { CHECKOUT } from '../e2e/lab/programs.js';
import { withLab } from '../e2e/lab/with-lab.js';
import type { Millis } from '../lib/clock.js';
import { messageOf } from '../lib/errors.js';
import { caseOf, USUAL_CASES, type Case } from './scale/cases.js';
import { Cluster } from './scale/cluster.js';
import type { ProcessorLimit } from './scale/limit.js';
import { complaints, keepLogs } from './scale/logs.js';
import { isFaulty, Meter, type Outcome } from './scale/measure.js';
import { layOut } from './scale/nodes.js';
import { printStep, printTable, type Result } from './scale/report.js';
import { STEPS, stepsOf, type Step } from './scale/steps.js';

/* Three real managers with up to thousands of simulated nodes: `npm run bench:scale`. See README.md. */

interface Settings {
  steps: readonly Step[];
  patience: Millis;
  limit: ProcessorLimit | undefined;
  /** The folder for CPU profiles, if they are wanted. */
  profile: string | undefined;
}

async function runCase(lab: Lab, size: Case, { steps, patience, limit, profile }: Settings): Promise<Result> {
  const folder = join(profile ?? join(tmpdir(), lab.name), size.name);
  if (profile !== undefined) {
    mkdirSync(folder, { recursive: true });
    for (const host of MANAGERS) lab.install(host, join(CHECKOUT, 'dist')); // unpacked, so that profiles name the files
  }
  const cluster = new Cluster(lab, size, profile === undefined ? undefined : folder);
  const meter = new Meter(cluster, patience, limit);
  const outcomes: Outcome[] = [];
  try {
    await cluster.managers.form();
    for (const step of steps) {
      const outcome = await meter.measure(step);
      outcomes.push(outcome);
      printStep(size, outcome);
      if (outcome.failure !== undefined) break;
    }
  } catch (error) {
    console.log(`${size.name} FAILED: ${messageOf(error)}`);
  }
  cluster.managers.close();
  const holds = outcomes.length === steps.length && !outcomes.some(isFaulty);
  if (!holds) for (const line of complaints(lab)) console.log(`    ${line}`);
  if (!holds || profile !== undefined) {
    keepLogs(lab, folder);
    console.log(`${size.name}: the managers' logs are in ${folder}`);
  }
  return { size, outcomes, holds };
}

/** Returns whether all required cases hold. */
async function main(): Promise<boolean> {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      steps: { type: 'string' },
      patience: { type: 'string', default: '240' },
      limit: { type: 'string' },
      'limit-for': { type: 'string', default: '240' },
      profile: { type: 'string' },
    },
  });
  const cases = (positionals.length > 0 ? positionals : USUAL_CASES).map(caseOf);
  const settings: Settings = {
    steps: values.steps === undefined ? STEPS : stepsOf(values.steps.split(',')),
    patience: 1000 * countOf({ patience: values.patience }, 'patience'),
    limit:
      values.limit === undefined
        ? undefined
        : {
            cores: countOf({ limit: values.limit }, 'limit') / 100,
            duration: 1000 * countOf({ 'limit-for': values['limit-for'] }, 'limit-for'),
          },
    profile: values.profile === undefined ? undefined : resolve(values.profile),
  };
  const results: Result[] = [];
  for (const size of cases) {
    const hosts = MANAGERS.length + layOut(size.nodes).size;
    results.push(await withLab({ name: `scale-${process.pid}`, hosts }, (lab) => runCase(lab, size, settings)));
  }
  printTable(results, settings.steps);
  return results.every(({ holds, size }) => holds || !size.isRequired);
}

try {
  process.exitCode = (await main()) ? 0 : 1;
} catch (error) {
  console.error(messageOf(error));
  process.exitCode = 1;
}
process.exit(); // a step that has failed may still wait for something
