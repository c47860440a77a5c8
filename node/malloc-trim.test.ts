import assert from 'node:assert/strict';
import { isBuiltin } from 'node:module';
import test from 'node:test';
import { SimClock } from '../lib/clock.js';
import { silentLog } from '../lib/log.js';
import { loadMallocTrim, startMallocTrimmer, TRIM_INTERVAL } from './malloc-trim.js';

const MIB = 2 ** 20;

test(
  'malloc trim: free memory between live buffers goes back to the kernel',
  { skip: !isBuiltin('node:ffi') },
  async () => {
    const trim = await loadMallocTrim();
    // Buffers of this size are in the heap of malloc. Larger ones would be mapped, and unmapped when freed.
    const buffers = Array.from({ length: 1024 }, () => new Uint8Array(MIB / 16).fill(1));
    for (const [index, { buffer }] of buffers.entries()) if (index % 16 !== 15) buffer.transfer(0);
    const before = process.memoryUsage.rss();
    trim();
    assert.ok(before - process.memoryUsage.rss() > 40 * MIB);
    assert.equal(buffers.filter((bytes) => bytes[0] === 1).length, 64);
  },
);

test('malloc trim: only an idle daemon trims, and it loads nothing before', async () => {
  const clock = new SimClock();
  const utilizations = [0.9, 0.01, 0.5, 0.2];
  const events: string[] = [];
  const trimmer = startMallocTrimmer({
    clock,
    log: silentLog,
    readUtilization: () => (events.push('read'), utilizations.shift() ?? 1),
    loadTrim: async () => (events.push('load'), () => void events.push('trim')),
  });
  await clock.advance(4 * TRIM_INTERVAL);
  assert.deepEqual(events, ['read', 'read', 'load', 'trim', 'read', 'read', 'trim']);
  await trimmer.stop();
});

test('malloc trim: a daemon that cannot trim runs on without a timer', async () => {
  const clock = new SimClock();
  const loadTrim = () => Promise.reject(new Error('undefined symbol: malloc_trim'));
  const trimmer = startMallocTrimmer({ clock, log: silentLog, readUtilization: () => 0, loadTrim });
  await clock.advance(TRIM_INTERVAL);
  assert.ok(trimmer.isIdle);
});
