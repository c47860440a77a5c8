import assert from 'node:assert/strict';
import test from 'node:test';
import type { RaftLogEntry } from './messages.js';
import { FollowerProgress } from './progress.js';
import { SnapshotSender } from './snapshot-sending.js';

const upTo = (index: number): RaftLogEntry[] => [{ index, term: 1, kind: 'command', data: new Uint8Array() }];

/** Returns the progress of a follower that has accepted everything up to 10. */
function replicating(window = 2): FollowerProgress {
  const progress = new FollowerProgress(11, window);
  progress.recordAccepted(10);
  assert.equal(progress.state, 'replicate');
  return progress;
}

test('raft progress: probe: one append at a time, until a reply or another sign of life', () => {
  const progress = new FollowerProgress(5, 2);
  assert.ok(progress.hasMessageDue(9, 1));
  progress.recordSent(upTo(9), 1);
  assert.ok(!progress.hasMessageDue(9, 1));
  assert.equal(progress.next, 5, 'the probe moves on only when it is accepted');
  progress.handleHeartbeatReply(8, 0);
  assert.ok(progress.hasMessageDue(9, 1));
});

test('raft progress: probe: a lost empty append is sent again, even without new entries', () => {
  const progress = new FollowerProgress(10, 2); // a member added when the log ended at 9
  assert.ok(progress.hasMessageDue(9, 1));
  progress.recordSent([], 1);
  assert.ok(!progress.hasMessageDue(9, 1));
  progress.handleHeartbeatReply(8, 0);
  assert.ok(progress.hasMessageDue(9, 1), 'nobody knows yet where the logs agree');
  progress.recordAccepted(9);
  progress.recordSent([], 1);
  assert.ok(!progress.hasMessageDue(9, 1), 'now it is known');
});

test('raft progress: probe: a refusal moves back to the hint, but never behind the known match', () => {
  const progress = new FollowerProgress(20, 2);
  progress.recordRejected(19, 7);
  assert.equal(progress.next, 8);
  progress.recordRejected(19, 2);
  assert.equal(progress.next, 8, 'the answer to an earlier probe is out of date');
  progress.recordRejected(7, 30);
  assert.equal(progress.next, 7, 'always at least one back');
});

test('raft progress: replicate: the window limits unanswered appends, and a reply opens it', () => {
  const progress = replicating();
  progress.recordSent(upTo(12), 10);
  assert.ok(progress.hasMessageDue(13, 10));
  progress.recordSent(upTo(13), 10);
  assert.ok(!progress.hasMessageDue(14, 10));
  progress.recordAccepted(13);
  assert.ok(progress.hasMessageDue(14, 10));
});

test('raft progress: replicate: a late refusal of entries that match meanwhile changes nothing', () => {
  const progress = replicating();
  progress.recordRejected(9, 3);
  assert.deepEqual([progress.state, progress.next], ['replicate', 11]);
});

test('raft progress: replicate: after a refusal, probing starts after the match', () => {
  const progress = replicating();
  progress.recordSent(upTo(15), 10);
  progress.recordRejected(15, 12);
  assert.deepEqual([progress.state, progress.next], ['probe', 11]);
});

test('raft progress: replicate: the commit index is sent once, and again when it moves', () => {
  const progress = replicating();
  assert.ok(progress.hasMessageDue(10, 10));
  progress.recordSent([], 10);
  assert.ok(!progress.hasMessageDue(10, 10));
  assert.ok(!progress.hasMessageDue(10, 11), 'the follower cannot commit what it does not have');
});

const snapshotAt = (index: number, bytes = 0): SnapshotSender =>
  new SnapshotSender({ index, term: 1, members: ['a'], data: [new Uint8Array(bytes)] }, 10, 2);

test('raft progress: snapshot: nothing else is sent until it is acknowledged, then replication continues after it', () => {
  const progress = new FollowerProgress(5, 2);
  const sending = snapshotAt(30);
  progress.beginSnapshot(sending);
  assert.ok(progress.hasMessageDue(40, 40));
  sending.nextChunk();
  assert.ok(!progress.hasMessageDue(40, 40));
  progress.recordAccepted(4);
  assert.equal(progress.state, 'snapshot', 'an older answer is not the acknowledgement');
  progress.recordRejected(4, 2);
  assert.equal(progress.state, 'snapshot');
  progress.recordAccepted(30);
  assert.deepEqual([progress.state, progress.next, progress.snapshotSender], ['replicate', 31, undefined]);
});

test('raft progress: snapshot: without progress, the leader asks for the position, or starts over with a newer snapshot', () => {
  const progress = new FollowerProgress(5, 2);
  const sending = snapshotAt(30, 25);
  progress.beginSnapshot(sending);
  sending.nextChunk();
  for (let i = 0; i < 8; i++) progress.tick();
  assert.ok(!progress.hasMessageDue(40, 40), 'as long as the follower is silent, nothing is sent');
  progress.handleHeartbeatReply(8, 30);
  assert.ok(progress.hasMessageDue(40, 40));
  assert.equal(sending.nextChunk().offset, 0);
  for (let i = 0; i < 8; i++) progress.tick();
  progress.handleHeartbeatReply(8, 35);
  assert.deepEqual([progress.state, progress.next, progress.snapshotSender], ['probe', 1, undefined]);
});

test('raft progress: after a broken connection, appends are repeated and a snapshot continues when the follower is back', () => {
  const progress = replicating();
  progress.recordSent(upTo(15), 10);
  progress.handleConnectionLost();
  assert.deepEqual([progress.state, progress.next], ['probe', 11]);
  const sending = snapshotAt(30, 25);
  progress.beginSnapshot(sending);
  sending.nextChunk();
  progress.handleConnectionLost();
  progress.handleHeartbeatReply(8, 30);
  assert.ok(progress.hasMessageDue(40, 40));
});

test('raft progress: acknowledgements in any order never move match back', () => {
  const progress = replicating(9);
  progress.recordSent(upTo(12), 10);
  progress.recordSent(upTo(14), 10);
  assert.ok(progress.recordAccepted(14));
  assert.ok(!progress.recordAccepted(12));
  assert.deepEqual([progress.match, progress.next], [14, 15]);
});

test('raft progress: a few large unanswered appends also pause it', () => {
  const progress = new FollowerProgress(2, 64, 100);
  const large = (index: number): RaftLogEntry => ({ index, term: 1, kind: 'command', data: new Uint8Array(60) });
  progress.recordAccepted(1);
  progress.recordSent([large(2)], 1);
  assert.equal(progress.paused, false);
  progress.recordSent([large(3)], 1);
  assert.equal(progress.paused, true);
  progress.recordAccepted(2);
  assert.equal(progress.paused, false);
});
