import assert from 'node:assert/strict';
import test from 'node:test';
import { sleep, SystemClock } from './clock.js';

test('system clock: a deadline in the past gives Node.js no negative timeout', async (t) => {
  const { mock } = t.mock.method(globalThis, 'setTimeout');
  await sleep(new SystemClock(), -1.5);
  assert.equal(mock.calls[0]?.arguments[1], 0);
});
