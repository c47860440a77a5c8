import { mkdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { MANAGERS } from '../e2e/fleet/managers.js';
import { countOf } from '../e2e/lab/flags.js';
import type { Lab } from '../e2e/lab/lab.js';
import { CHECKOUT } from '../e2e/lab/programs.js';
import { buildCheckout } from '../e2e/lab/release.js';
import { withLab } from '../e2e/lab/with-lab.js';
import type { Millis } from '../lib/clock.js';
import { getErrorMessage } from '../lib/errors.js';
import { caseOf, USUAL_CASES, type Case } from './scale/cases.js';
import { Cluster } from './scale/cluster.js';
import { formatComparison } from './scale/comparison.js';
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

/** `checkout`: that of another commit. Its managers get its own simulated nodes, since agents change with them. */
async function runCase(lab: Lab, size: Case, settings: Settings, checkout?: string): Promise<Result> {
  const { patience, limit, profile } = settings;
  // A task waits for the node that has its data.
  const steps = settings.steps.filter(({ name }) => name !== 'lose' || !size.hasData);
  const folder = join(profile ?? join(tmpdir(), lab.name), size.name);
  if (profile !== undefined) {
    mkdirSync(folder, { recursive: true });
    for (const host of MANAGERS) lab.install(host, join(checkout ?? CHECKOUT, 'dist')); // unpacked, so that profiles name the files
  } else if (checkout !== undefined) for (const host of MANAGERS) lab.install(host, join(checkout, 'dist/bundle'));
  const cluster = new Cluster(lab, size, profile === undefined ? undefined : folder, checkout);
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
    console.log(`${size.name} FAILED: ${getErrorMessage(error)}`);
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
      beside: { type: 'string' },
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
  const other = values.beside === undefined ? undefined : await buildCheckout(values.beside);
  const run = (size: Case, checkout?: string): Promise<Result> => {
    const hosts = MANAGERS.length + layOut(size.nodes).size;
    return withLab({ name: `scale-${process.pid}`, hosts }, (lab) => runCase(lab, size, settings, checkout));
  };
  const results: Result[] = [];
  const pairs: [Result, Result][] = [];
  for (const size of cases) {
    const result = await run(size);
    results.push(result);
    if (other === undefined) continue;
    // The other commit is only a yardstick, so it cannot fail the benchmark.
    const earlier = await run({ ...size, name: `${size.name}@${values.beside}`, isRequired: false }, other);
    results.push(earlier);
    pairs.push([result, earlier]);
  }
  printTable(results, settings.steps);
  for (const pair of pairs) console.log(`\n${formatComparison(...pair).join('\n')}`);
  return results.every(({ holds, size }) => holds || !size.isRequired);
}

try {
  process.exitCode = (await main()) ? 0 : 1;
} catch (error) {
  console.error(getErrorMessage(error));
  process.exitCode = 1;
}
process.exit(); // a step that has failed may still wait for something
