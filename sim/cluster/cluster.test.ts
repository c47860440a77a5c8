// Tier: promises
/** Simulates a few clusters. `npm run sim -- --clusters` runs any number. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { renderOutcome, renderTally } from './report.js';
import { sweepClusters, type Tally } from './sweep.js';
import { simulateCluster } from './simulate.js';

/** More than the least number run only until the rules have had something to check. */
const SEEDS = { min: 6, max: 40 };
const SECONDS = 60;

function hasMuchHappened({ seeds, counts }: Tally): boolean {
  const { starts = 0, withdrawals, secrets, downs, roles, writes, succeeded } = counts;
  return (
    seeds >= SEEDS.min && starts > 10 * seeds && [withdrawals, secrets, downs, roles, writes, succeeded].every(Boolean)
  );
}

test(`sim: in ${SEEDS.min} clusters, everything runs as requested after the faults end`, async () => {
  const failures: string[] = [];
  const tally = await sweepClusters(
    { first: 1, seeds: SEEDS.max, seconds: SECONDS, jobs: 1, failuresMax: 3, world: 'services' },
    (outcome) => {
      if (outcome.failure) failures.push(renderOutcome(outcome, SECONDS));
    },
    hasMuchHappened,
  );
  assert.deepEqual(failures, []);
  assert.ok(hasMuchHappened(tally), renderTally(tally));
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
