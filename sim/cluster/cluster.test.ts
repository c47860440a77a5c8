// Tier: promises
/** Simulates a few clusters. `npm run sim -- --clusters` runs any number. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { renderOutcome, renderTally } from './report.js';
import { sweepClusters } from './sweep.js';
import { simulateCluster } from './simulate.js';

const SEEDS = 6;
const SECONDS = 60;

test(`sim: in ${SEEDS} clusters, everything runs as requested after the faults end`, async () => {
  const failures: string[] = [];
  const tally = await sweepClusters(
    { first: 1, seeds: SEEDS, seconds: SECONDS, jobs: 1, failuresMax: 3, world: 'services' },
    (outcome) => {
      if (outcome.failure) failures.push(renderOutcome(outcome, SECONDS));
    },
  );
  assert.deepEqual(failures, []);
  const { starts = 0, withdrawals, secrets, downs, roles, writes, succeeded } = tally.counts;
  const muchHappens = starts > 10 * SEEDS && [withdrawals, secrets, downs, roles, writes, succeeded].every(Boolean);
  assert.ok(muchHappens, renderTally(tally));
});

test('sim: the seed of a cluster replays exactly', async () => {
  const run = async (seed: number): Promise<string[]> => {
    const lines: string[] = [];
    await simulateCluster(seed, { seconds: 10, world: 'services', trace: (line) => lines.push(line) });
    return lines;
  };
  const first = await run(1);
  assert.notDeepEqual(await run(2), first);
  assert.deepEqual(await run(1), first);
});
