import assert from 'node:assert/strict';
import test from 'node:test';
import { RaftLog } from './log.js';
import type { RaftLogEntry } from './messages.js';

const MEMBERS = { members: ['a'] };
const kB = 1000;

/** Returns a log with committed and applied entries of these sizes, starting at index 1. */
function logOf(...sizes: number[]): RaftLog {
  const entries = sizes.map((size, i): RaftLogEntry => ({
    index: i + 1,
    term: 1,
    kind: 'command',
    data: Buffer.alloc(size),
  }));
  const log = new RaftLog({ index: 0, term: 0, ...MEMBERS, data: [] }, entries, sizes.length);
  log.appliedTo(sizes.length);
  return log;
}

test('raft log: a member is near if it lacks few bytes, regardless of the number of entries', () => {
  const few = logOf(...Array<number>(40).fill(900 * kB));
  assert.equal(few.isCommittedWithin(0, 1000 * kB), false);
  assert.equal(few.isCommittedWithin(38, 1000 * kB), false);
  assert.equal(few.isCommittedWithin(39, 1000 * kB), true);
  assert.equal(few.isCommittedWithin(40, 1000 * kB), true);
  assert.equal(logOf(...Array<number>(1000).fill(100)).isCommittedWithin(0, 1000 * kB), true);
});

test('raft log: only a few large entries are kept after a snapshot', () => {
  const log = logOf(...Array<number>(40).fill(900 * kB));
  log.compact({ index: 40, term: 1, ...MEMBERS, data: [] }, 500, 2000 * kB);
  assert.equal(log.termAt(38), 1, 'the one before those that are kept');
  assert.equal(log.termAt(37), undefined);
  assert.equal(log.getRange(38, 40).length, 2);
  assert.equal(log.isCommittedWithin(37, Infinity), false, 'who lacks more needs the snapshot');

  const small = logOf(...Array<number>(40).fill(100));
  small.compact({ index: 30, term: 1, ...MEMBERS, data: [] }, 10, 2000 * kB);
  assert.equal(small.getRange(20, 40).length, 20);
  assert.equal(small.termAt(19), undefined);
});

test('raft log: committed entries are handed out a limited size at a time, and at least one', () => {
  const entries = [kB, kB, 9 * kB, kB, kB].map((size, i): RaftLogEntry => ({
    index: i + 1,
    term: 1,
    kind: 'command',
    data: Buffer.alloc(size),
  }));
  const log = new RaftLog({ index: 0, term: 0, ...MEMBERS, data: [] }, entries, 4);
  const next = (): number[] => {
    const indexes = log.getUnapplied(3 * kB).map(({ index }) => index);
    log.appliedTo(indexes.at(-1) ?? 0);
    return indexes;
  };
  assert.deepEqual([next(), next(), next(), next()], [[1, 2], [3], [4], []]);
});
