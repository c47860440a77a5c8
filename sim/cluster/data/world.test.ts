// Tier: promises
/** Simulates a few clusters with a database. `npm run sim -- --clusters --world data` runs any number. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { SECONDS } from '../../report.js';
import { renderOutcome, renderTally } from '../report.js';
import { simulateCluster } from '../simulate.js';
import { Tally } from '../sweep.js';

/** None has an outage of ten minutes, which takes as long as two other seeds. */
const SEEDS = [2, 10, 13];
const EVENTS = ['confirmed', 'switchovers', 'base backups', 'dumps', 'WAL parts', 'sets', 'losses'];

test('sim: clusters with a database keep their confirmed writes, and replay exactly', async () => {
  const run = async (seed: number) => {
    const lines: string[] = [];
    const outcome = await simulateCluster(seed, { seconds: SECONDS, world: 'data', trace: (line) => lines.push(line) });
    assert.equal(renderOutcome(outcome, SECONDS), '');
    return { outcome, lines };
  };
  const runs = [];
  for (const seed of SEEDS) runs.push(await run(seed));
  const tally = new Tally();
  for (const { outcome } of runs) tally.add(outcome);
  assert.deepEqual(
    EVENTS.filter((name) => !tally.counts[name]),
    [],
    renderTally(tally),
  );

  // The first set is the work that is most likely to wait for real time.
  const first = runs.find(({ outcome }) => outcome.counts['sets']) ?? assert.fail('no seed has made a set');
  assert.deepEqual(await run(first.outcome.seed), first);
});
