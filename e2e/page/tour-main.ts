import test from 'node:test';
import { parseArgs } from 'node:util';
import { getErrorMessage } from '../../lib/errors.js';
import { countOf } from '../lab/flags.js';
import { Cluster } from '../scenarios/cluster.js';
import { OUTAGE, runTours, tourNames } from './tours.js';

/*
 * For the work on a tour: `npm run page:tour -- logs` runs it in a new lab, and `--lab demo` in one that is up. A step
 * in the browser fails after `--patience` seconds.
 */

try {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: { lab: { type: 'string' }, patience: { type: 'string', default: '30' } },
  });
  const { lab } = values;
  const patience = countOf(values, 'patience') * 1000;
  const possible = tourNames().filter((name) => lab === undefined || name !== OUTAGE);
  const unknown = positionals.find((name) => !possible.includes(name));
  if (unknown !== undefined)
    throw new Error(`there is no tour ${unknown} for this lab: choose from ${possible.join(', ')}`);
  const names = possible.filter((name) => positionals.length === 0 || positionals.includes(name));
  await test('page', async (t) => {
    const cluster = await (lab === undefined ? Cluster.up(t, 3, 3, 3) : Cluster.open(t, lab));
    await runTours(t, cluster, names, patience);
  });
} catch (error) {
  console.error(getErrorMessage(error));
  process.exitCode = 1;
}
