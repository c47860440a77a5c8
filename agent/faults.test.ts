import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../lib/clock.js';
import { FaultTracker } from './faults.js';

test('faults: neither a short fault nor an error that differs with each attempt causes many reports', async () => {
  const clock = new SimClock();
  const reports: string[] = [];
  const faults: FaultTracker = new FaultTracker({
    clock,
    onChange: () => reports.push(faults.confirmed[0]?.detail ?? 'none'),
  });
  for (const detail of ['a', 'b', '', 'c', 'd', 'e', 'f', 'g', '']) {
    faults.reportError({ code: 'network_failed', text: 'fails', advice: '' }, detail);
    await clock.advance(6_000);
  }
  assert.deepEqual(reports, ['e', 'none']);
});
