import assert from 'node:assert/strict';
import test from 'node:test';
import { estimateFreeze, type PassTimes } from './estimate.js';
import type { ListedEntry } from './listing.js';
import { planPass } from './plan.js';

const NOW = 1_000_000;

/** Estimates after a first pass over files that were written a second ago. */
function estimate(files: { count: number; bytes: number; isOpen: boolean }, times: PassTimes, canClone = false) {
  const { count, bytes, isOpen } = files;
  const entry = { kind: 'file', links: 1, size: bytes, bytes, attributes: '', ctime: '999.1' } as const;
  const listing = new Map<string, ListedEntry>(
    Array.from({ length: count }, (_, index) => [`./${index}`, { ...entry, inode: String(index) }]),
  );
  const open = new Set(isOpen ? listing.values().map(({ inode }) => inode) : []);
  const plan = planPass(new Map(), listing, { canClone, isLive: true, sparse: new Set() });
  const result = estimateFreeze({ listing, plan, openFiles: { at: NOW, open, mapped: new Set() } }, times, canClone);
  return { ...result, duration: Math.round(result.duration) };
}

const TABLE = { count: 1, bytes: 2 ** 30, isOpen: true };

test('an open file that keeps changing must be read again, unless it can be cloned', () => {
  const times = { listing: 0, copying: 6_000 };
  assert.deepEqual(estimate(TABLE, times), { duration: 3_000, cause: '1 GiB of changing files' });
  assert.equal(estimate(TABLE, times, true).duration, 0);
  assert.equal(estimate({ ...TABLE, isOpen: false }, times).duration, 0);
});

test('many names cost two listings', () => {
  const { duration, cause } = estimate({ count: 20_000, bytes: 1, isOpen: false }, { listing: 300, copying: 9_000 });
  assert.equal(duration, 600);
  assert.match(cause, /^20,?000 files$/);
});

test('an overloaded host does not make a small volume too large', () => {
  assert.equal(estimate({ count: 100, bytes: 1e5, isOpen: true }, { listing: 9_000, copying: 60_000 }).duration, 55);
});
