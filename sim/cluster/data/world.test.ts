// Tier: promises
/** Simulates a few clusters with a database. `npm run sim -- --clusters --world data` runs any number. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { coverEvents, traceSeed } from '../coverage.js';

/** Together they have all events, so no search follows. The setup of the first one begins with a stranded task. */
const SEEDS = [35, 86, 128];
const EVENTS = [
  ...['confirmed', 'switchovers', 'base backups', 'dumps', 'WAL parts', 'sets', 'losses'],
  ...['stranded tasks reached', 'hung daemons evicted', 'dead hosts seen down'],
];

test('sim: clusters with a database keep their confirmed writes, and replay exactly', async () => {
  const runs = await coverEvents('data', SEEDS, EVENTS);

  // The first set is the work that is most likely to wait for real time.
  const first = runs.find(({ outcome }) => outcome.counts['sets']) ?? assert.fail('no seed has made a set');
  assert.deepEqual(await traceSeed('data', first.outcome.seed), first);
});
