import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../lib/clock.js';
import { OomKillTracker } from './oom-kills.js';

test('OOM kills: the second event of one kill does not count, and a later kill does', async () => {
  const clock = new SimClock();
  const reports: number[] = [];
  const kills = new OomKillTracker(clock, 0, (count) => reports.push(count));
  for (const pause of [150, 1_500, 5, 3_000]) {
    kills.recordKill();
    await clock.advance(pause);
  }
  assert.deepEqual(reports, [2]);
});
