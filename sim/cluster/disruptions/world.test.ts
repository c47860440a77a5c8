// Tier: promises
/** Simulates a few clusters in maintenance. `npm run sim -- --clusters --world disruptions` runs any number. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { coverEvents, traceSeed, type TracedRun } from '../coverage.js';

const SEEDS = [2, 3];
const EVENTS = ['outages', 'members stopped', 'recommended commands', 'node reboot'];

/** Each run has another temporary folder. */
const renderRun = (run: TracedRun): string[] =>
  [...run.lines, JSON.stringify(run.outcome)].map((line) => line.replaceAll(/swarm-sim-\w*/g, ''));

test('sim: each outage is announced, members stop one at a time, and advice works', async () => {
  const runs = await coverEvents('disruptions', SEEDS, EVENTS);

  // Project files are the work that is most likely to wait for real time.
  const first = runs.find(({ lines }) => lines.some((line) => line.includes('./app.conf'))) ?? assert.fail('no files');
  assert.deepEqual(renderRun(await traceSeed('disruptions', first.outcome.seed)), renderRun(first));
});
