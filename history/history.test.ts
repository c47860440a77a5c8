// Tier: promises
/** A few seeds in the simulator. `npm run history` runs any number. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { createSimulatedBackend } from '../sim/cluster/history/backend.js';
import { renderFailure } from './report.js';
import { listUnknown, runSeed } from './seed.js';

/** The last two lose a host for ever. The very last has a stateless site with code in a VOLUME, and a volume for logs. */
const SEEDS = [1, 2, 4, 5, 7, 8, 11, 12, 142];

test('history: simulated seeds break no rule but by a known failure, and replay exactly', async () => {
  const backend = createSimulatedBackend();
  const results = [];
  for (const seed of SEEDS) {
    const result = await runSeed(backend, seed);
    assert.deepEqual(listUnknown(result), [], renderFailure(result, { isReal: false }));
    assert.ok(result.counts['confirmed numbers'], `seed ${seed} has confirmed nothing`);
    results.push(result);
  }
  const withFaults = results.find(({ counts }) => counts['faults']) ?? assert.fail('no seed has a fault');
  assert.deepEqual(await runSeed(backend, withFaults.seed), withFaults);
});
