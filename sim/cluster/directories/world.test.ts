// Tier: promises
/** Simulates a few clusters. `npm run sim -- --clusters --world directories` runs any number. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { coverEvents, traceSeed } from '../coverage.js';

const SEEDS = [88, 21];
const EVENTS = [
  'VOLUME_HAS_SERVER',
  'OLDER_DATA',
  'recoveries',
  'stack deploy --prune --convert-folders',
  'starts on older data',
];

test('sim: a directory has one server, no service gets older data silently, and a seed replays exactly', async () => {
  const runs = await coverEvents('directories', SEEDS, EVENTS);
  const first = runs[0] ?? assert.fail('no seed has run');
  assert.deepEqual(await traceSeed('directories', first.outcome.seed), first);
});
