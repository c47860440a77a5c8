// Tier: promises
/** Simulates a few clusters. `npm run sim -- --clusters --world directories` runs any number. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { SECONDS } from '../../report.js';
import { renderOutcome, renderTally } from '../report.js';
import { simulateCluster } from '../simulate.js';
import { Tally } from '../sweep.js';

const SEEDS = [82, 21];
const EVENTS = [
  'VOLUME_HAS_SERVER',
  'OLDER_DATA',
  'recoveries',
  'stack deploy --prune --convert-folders',
  'starts on older data',
];

async function runSeed(seed: number) {
  const lines: string[] = [];
  const trace = (line: string): void => void lines.push(line);
  const outcome = await simulateCluster(seed, { seconds: SECONDS, world: 'directories', trace });
  assert.equal(renderOutcome(outcome, SECONDS), '');
  return { outcome, lines };
}

test('sim: a directory has one server, no service gets older data silently, and a seed replays exactly', async () => {
  const runs = [];
  for (const seed of SEEDS) runs.push(await runSeed(seed));
  const tally = new Tally();
  for (const { outcome } of runs) tally.add(outcome);
  assert.deepEqual(
    EVENTS.filter((name) => !tally.counts[name]),
    [],
    renderTally(tally),
  );
  const first = runs[0] ?? assert.fail('no seed has run');
  assert.deepEqual(await runSeed(first.outcome.seed), first);
});
