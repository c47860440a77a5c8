import assert from 'node:assert/strict';
import test from 'node:test';
import { listReplayableParts, computePartExtent } from './archive.js';
import { formatFingerprint } from './wal.js';

const SEGMENT = '000000010000000000000003';
const reach = (second: number) => ({
  until: `2026-01-01T00:00:${second}.000Z`,
  position: `0/30000${second}`,
  fingerprint: formatFingerprint({ segment: SEGMENT, end: second, digest: 'a'.repeat(64) }),
});
const flushed = { snapshot: 'flushed', time: '', chain: 'c', first: SEGMENT, last: SEGMENT, ...reach(20) };

test('the last part of a lost database wins, although a flush has confirmed more than the leader has recorded', () => {
  for (const recorded of [reach(10), { ...reach(20), fingerprint: '' }, reach(30)]) {
    const last = { ...flushed, snapshot: 'last', ...computePartExtent({ first: SEGMENT, ...recorded }, [flushed]) };
    assert.deepEqual(listReplayableParts(flushed, [flushed, last]), [last]);
  }
});

test('a part claims nothing of segments that it does not have', () => {
  const unknown = { until: '', position: '', fingerprint: '' };
  assert.deepEqual(computePartExtent({ first: SEGMENT.replace(/3$/, '5'), ...unknown }, [flushed]), unknown);
});
