import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { silentLog as log } from '../../lib/log.js';
import { RemovalCleaner } from './removal.js';

test('a removed node cleans up once, and only if no manager has accepted it for a while', async () => {
  const clock = new SimClock();
  let cleanups = 0;
  const cleaner = new RemovalCleaner({ clock, log, clean: () => Promise.resolve(void cleanups++) });
  const refuseLater = async (): Promise<number> => {
    await clock.advance(limits.held_removal_wait_ms);
    await cleaner.handleRefusal();
    return cleanups;
  };
  assert.equal(await refuseLater(), 0);
  cleaner.handleSessionStarted();
  assert.deepEqual([await refuseLater(), await refuseLater(), await refuseLater()], [0, 1, 1]);
});
