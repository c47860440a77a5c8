import assert from 'node:assert/strict';
import test from 'node:test';
import { hasCode } from '../lib/errors.js';
import { limits } from '../lib/limits.js';
import { SeededRandom } from '../lib/random.js';
import { RaftCore } from './core.js';
import { encodeMembership } from './membership.js';
import { findMessageProblem } from './message-check.js';
import type { AppendRequest, RaftLogEntry } from './messages.js';

const entry = (index: number, term: number): RaftLogEntry => ({
  index,
  term,
  kind: 'command',
  data: Buffer.from(`${index}/${term}`),
});

function core(members: readonly string[], { index = 1, term = 1, trailingEntries = 0 } = {}): RaftCore {
  const config = {
    id: 'a',
    random: new SeededRandom(1),
    electionTicks: 10,
    heartbeatTicks: 1,
    appendBytesMax: 1000,
    inflightAppendsMax: 4,
    uncommittedBytesMax: 1000,
    trailingEntries,
  };
  const snapshot = { index, term, members, data: [] };
  return new RaftCore(config, { hardState: { term, vote: '', commit: index }, snapshot, entries: [] });
}

const append = (
  term: number,
  prevIndex: number,
  prevTerm: number,
  entries: readonly RaftLogEntry[],
): AppendRequest => ({
  kind: 'append',
  from: 'b',
  to: 'a',
  term,
  prevIndex,
  prevTerm,
  entries,
  commit: 1,
});

test('raft core: an entry proposed during a write counts only after a later write has stored it', () => {
  const alone = core(['a']);
  alone.campaign();
  const first = alone.ready();
  alone.propose(Buffer.from('x'));
  alone.advance(first);
  assert.deepEqual([alone.commit, alone.last], [2, 3]);
  const second = alone.ready();
  assert.deepEqual(
    second.entries.map(({ index }) => index),
    [3],
  );
  alone.advance(second);
  assert.equal(alone.commit, 3);
});

test('raft core: 5.3: an entry that was replaced during its write is written again', () => {
  const follower = core(['a', 'b', 'c']);
  follower.step(append(2, 1, 1, [entry(2, 2), entry(3, 2)]));
  const first = follower.ready();
  follower.step(append(3, 2, 2, [entry(3, 3)]));
  follower.advance(first);
  assert.deepEqual(follower.ready().entries, [entry(2, 2), entry(3, 3)]);
});

test('raft core: entries covered by a snapshot are not written again, even if the entry after them was replaced meanwhile', () => {
  const follower = core(['a', 'b', 'c'], { trailingEntries: 10 });
  follower.step({ ...append(2, 1, 1, [entry(2, 2), entry(3, 2)]), commit: 2 });
  const first = follower.ready();
  follower.step(append(3, 2, 2, [entry(3, 3)]));
  follower.advance(first);
  follower.compact({ index: 2, term: 2, members: ['a', 'b', 'c'], data: [] });
  assert.deepEqual(follower.ready().entries, [entry(3, 3)]);
});

test('raft core: a new commit index alone causes no write', () => {
  const alone = core(['a']);
  alone.campaign();
  const first = alone.ready();
  assert.deepEqual(first.hardState, { term: 2, vote: 'a', commit: 1 });
  alone.advance(first);
  const second = alone.ready();
  assert.equal(second.hardState, undefined);
  assert.deepEqual(
    second.committed.map(({ index }) => index),
    [2],
  );
  alone.advance(second);
  assert.ok(!alone.hasReady);
});

test('raft core: a Ready must be advanced before the next one is taken', () => {
  const alone = core(['a']);
  alone.campaign();
  const ready = alone.ready();
  assert.throws(() => alone.ready(), /the last Ready was advanced/);
  alone.advance(ready);
  assert.throws(() => alone.advance(ready), /is the last one/);
});

test('raft core: 5.2: timeouts are between one and two times the election timeout', () => {
  const seen = new Set<number>();
  for (let seed = 1; seed <= 200; seed++) {
    const follower = core(['a', 'b', 'c']);
    for (let i = 0; i < seed; i++) follower.step(append(2 + i, 1, 1, [])); // each new term draws a new timeout
    let ticks = 0;
    while (follower.role === 'follower') {
      follower.tick();
      ticks++;
    }
    seen.add(ticks);
  }
  assert.deepEqual(
    [...seen].sort((a, b) => a - b),
    [10, 11, 12, 13, 14, 15, 16, 17, 18, 19],
  );
});

test('raft core: no single message uses up the terms', () => {
  for (const term of [limits.raft_term_leap_max, limits.raft_number_max]) {
    const member = core(['a', 'b', 'c']);
    member.step(append(term, 1, 1, []));
    member.campaign();
    const requests = member.ready().messages.filter(({ kind }) => kind === 'vote');
    assert.deepEqual(requests.map(findMessageProblem), [undefined, undefined], 'the others accept them');
  }
});

test('raft core: a member catches up with a group in a far later term', () => {
  const member = core(['a', 'b', 'c']);
  const term = limits.raft_term_leap_max + 5 * limits.raft_term_step_max;
  for (let i = 0; i < 6; i++) member.step(append(term, 1, 1, []));
  assert.deepEqual([member.term, member.leader], [term, 'b']);
});

test('raft core: a second leader in the same term is an internal error, and is not followed', () => {
  const leader = core(['a']);
  leader.campaign();
  assert.throws(() => leader.step(append(2, 1, 1, [])), /do not both lead term 2/);
});

test('raft core: proposals are refused with the reason', () => {
  const follower = core(['a', 'b', 'c']);
  const refused = (message: RegExp) => (error: Error) =>
    hasCode(error, 'RAFT_NOT_LEADER') && message.test(error.message);
  assert.throws(() => follower.propose(Buffer.from('x')), refused(/there is none at present/));
  follower.step(append(2, 1, 1, []));
  assert.throws(() => follower.propose(Buffer.from('x')), refused(/b is$/));
  const alone = core(['a']);
  alone.campaign();
  assert.throws(
    () => alone.propose(new Uint8Array(1000)),
    (error) => hasCode(error, 'LIMIT_REACHED'),
  );
});

/** Returns a leader of `a b c` whose first entry is stored on all members. */
function leaderOfThree(): RaftCore {
  const leader = core(['a', 'b', 'c']);
  const write = (): void => leader.advance(leader.ready());
  leader.campaign();
  write();
  leader.step({ kind: 'vote-reply', from: 'b', to: 'a', term: 2, pre: true, granted: true });
  write();
  leader.step({ kind: 'vote-reply', from: 'b', to: 'a', term: 2, pre: false, granted: true });
  write();
  for (const from of ['b', 'c']) leader.step({ kind: 'append-reply', from, to: 'a', term: 2, index: 2 });
  while (leader.hasReady) write();
  return leader;
}

test('raft core: thesis 10.2.1: entries may be sent before they are stored, but the leader counts itself only afterwards', () => {
  const leader = leaderOfThree();
  leader.propose(Buffer.from('x'));
  const ready = leader.ready();
  assert.deepEqual(
    ready.early.map(({ kind, to }) => `${kind} ${to}`),
    ['append b', 'append c'],
  );
  leader.step({ kind: 'append-reply', from: 'b', to: 'a', term: 2, index: 3 });
  assert.equal(leader.commit, 2, 'b alone has stored it');
  leader.advance(ready);
  assert.equal(leader.commit, 3);
});

test('raft core: thesis 10.2.1: a majority of followers can commit an entry that the leader has not stored yet', () => {
  const leader = leaderOfThree();
  leader.propose(Buffer.from('x'));
  leader.ready();
  for (const from of ['b', 'c']) leader.step({ kind: 'append-reply', from, to: 'a', term: 2, index: 3 });
  assert.equal(leader.commit, 3);
});

test('raft core: nothing is sent early while the term is not stored', () => {
  const leader = core(['a', 'b']);
  const only = {
    kind: 'members',
    index: 2,
    term: 1,
    data: encodeMembership({ members: ['a'], learners: ['b'] }),
  } as const;
  leader.step({ ...append(1, 1, 1, [only]), commit: 2 });
  leader.advance(leader.ready());
  leader.campaign();
  const ready = leader.ready();
  assert.equal(leader.role, 'leader', 'it is the only voter');
  assert.ok(ready.messages.some(({ kind }) => kind === 'append'));
  assert.deepEqual(ready.early, [], 'after a crash it might lead the same term again, with other entries');
});

test('raft core: a member that returns with an empty log accepts a heartbeat meant for its earlier log', () => {
  const newcomer = core([], { index: 0, term: 0 });
  newcomer.step({ kind: 'heartbeat', from: 'b', to: 'a', term: 2, commit: 17 });
  assert.deepEqual([newcomer.commit, newcomer.leader], [0, 'b']);
  // A member with a log that lacks a committed entry has lost something that it acknowledged.
  const forgetful = core(['a', 'b']);
  assert.throws(() => forgetful.step({ kind: 'heartbeat', from: 'b', to: 'a', term: 2, commit: 17 }), {
    code: 'RAFT_LOG_OLD',
    message: /had confirmed entry 17/,
  });
});
