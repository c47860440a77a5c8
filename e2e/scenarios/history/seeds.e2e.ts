// Tier: rest
/** A few seeds of the history test on real engines. `npm run history -- --real` runs any number. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { renderFailure } from '../../../history/report.js';
import { listUnknown, runSeed } from '../../../history/seed.js';
import { withRealBackend } from '../../history/backend.js';
import { hear, patiently } from '../../lab/patience.js';

/**
 * They have two hosts and few tasks, and a host loses its power. The first restores a dump of PostgreSQL. The second
 * begins on the previous release, and moves a volume.
 */
const SEEDS = [26_608, 22_715];

for (const seed of SEEDS) {
  test(`history: seed ${seed} breaks no rule on real engines`, async () => {
    const result = await patiently(
      `seed ${seed}`,
      runSeed(withRealBackend, seed, { trace: (line) => hear(() => [line]) }),
    );
    assert.deepEqual(listUnknown(result), [], renderFailure(result, { isReal: true }));
    assert.ok(result.counts['confirmed numbers'] && result.counts['faults'], JSON.stringify(result.counts));
  });
}
