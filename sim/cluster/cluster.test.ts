/** Simulates a few clusters. `npm run sim -- --clusters` runs any number. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { renderOutcome } from './report.js';
import { simulateCluster } from './world.js';

const SEEDS = 12;
const SECONDS = 60;

test(`sim: in ${SEEDS} clusters, everything runs as requested after the faults end`, async () => {
  let starts = 0;
  let writes = 0;
  let changes = 0;
  const releases = { succeeded: 0, failed: 0, rollbacks: 0, canaries: 0 };
  for (let seed = 1; seed <= SEEDS; seed++) {
    const outcome = await simulateCluster(seed, { seconds: SECONDS });
    assert.equal(outcome.failure, undefined, renderOutcome(outcome, SECONDS));
    starts += outcome.starts;
    writes += outcome.volumes.writes;
    changes += outcome.volumes.changes;
    for (const name of ['succeeded', 'failed', 'rollbacks', 'canaries'] as const)
      releases[name] += outcome.releases[name];
  }
  assert.ok(starts > 20 * SEEDS, `much happens: ${starts} containers were started`);
  assert.ok(writes > 10 * SEEDS && changes > 0, `${writes} writes to volumes, ${changes} changes of a true copy`);
  assert.ok(Math.min(...Object.values(releases)) > 0, JSON.stringify(releases));
});

test('sim: the seed of a cluster replays exactly', async () => {
  const run = async (seed: number) => (await simulateCluster(seed, { seconds: 20 })).trace;
  assert.deepEqual(await run(1), await run(1));
  assert.notDeepEqual(await run(1), await run(2));
});
