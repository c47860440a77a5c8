import assert from 'node:assert/strict';
import test from 'node:test';
import { hasCode } from '../lib/errors.js';
import { ProposalWaiters } from './proposal-waiters.js';

/** Returns waiters, and the outcome of each named caller. */
function setUp(): {
  waiters: ProposalWaiters<number>;
  outcome: Map<string, number | Error>;
  who: (name: string) => { resolve: (result: number) => void; reject: (error: Error) => void };
} {
  const outcome = new Map<string, number | Error>();
  const settle = (name: string, with_: number | Error): void => {
    assert.ok(!outcome.has(name), `${name} is answered once`);
    outcome.set(name, with_);
  };
  const who = (name: string): ReturnType<ReturnType<typeof setUp>['who']> => ({
    resolve: (result) => settle(name, result),
    reject: (error) => settle(name, error),
  });
  return { waiters: new ProposalWaiters<number>(), outcome, who };
}
const entry = (term: number, value: number): { term: number; result: { value: number } } => ({
  term,
  result: { value },
});

test('raft proposal-waiters: if an entry of another term has the index, the outcome is unknown', () => {
  const { waiters, outcome, who } = setUp();
  waiters.addAppended(5, 2, who('a'));
  waiters.addAppended(6, 2, who('b'));
  waiters.handleApplied(5, entry(2, 50));
  waiters.handleApplied(6, entry(3, 60));
  assert.equal(outcome.get('a'), 50);
  assert.ok(hasCode(outcome.get('b'), 'RAFT_OUTCOME_UNKNOWN'));
});

test('raft proposal-waiters: a reply that arrives after its entry was applied still finds the result', () => {
  const { waiters, outcome, who } = setUp();
  waiters.addForwarded(1, who('a'), 100);
  waiters.addForwarded(2, who('b'), 100);
  waiters.handleApplied(5, entry(2, 50));
  waiters.handleApplied(6, { term: 2, result: undefined });
  waiters.settle({ number: 1, index: 5, term: 2 }, 6);
  waiters.settle({ number: 2, index: 6, term: 2 }, 6);
  assert.equal(outcome.get('a'), 50);
  assert.ok(hasCode(outcome.get('b'), 'RAFT_OUTCOME_UNKNOWN'), 'one of raft itself is not what was proposed');
});

test('raft proposal-waiters: the outcome of entries covered by a snapshot is unknown', () => {
  const { waiters, outcome, who } = setUp();
  waiters.addForwarded(1, who('a'), 100);
  waiters.addAppended(7, 2, who('b'));
  waiters.addAppended(8, 2, who('c'));
  waiters.rejectUpTo(7);
  waiters.settle({ number: 1, index: 6, term: 2 }, 7);
  assert.deepEqual([...outcome.keys()], ['b', 'a']);
  waiters.handleApplied(8, entry(2, 80));
  assert.equal(outcome.get('c'), 80);
});

test('raft proposal-waiters: all callers get an answer in time; only proposals that were never sent are refused for certain', () => {
  const { waiters, outcome, who } = setUp();
  waiters.addForwarded(1, who('sent'), 100);
  waiters.addForwarded(2, who('kept'), 100);
  waiters.addAppended(5, 2, who('led'));
  waiters.addAppended(6, 2, who('led too'));
  waiters.handleLeadershipLost(90);
  const expire = (now: number): void =>
    waiters.expire(
      now,
      (number) => number === 2,
      () => new Error('none'),
    );
  expire(89);
  assert.equal(outcome.size, 0);
  waiters.handleApplied(6, entry(2, 60));
  expire(90);
  assert.ok(hasCode(outcome.get('led'), 'RAFT_OUTCOME_UNKNOWN'));
  assert.equal(outcome.get('led too'), 60);
  expire(100);
  assert.ok(hasCode(outcome.get('sent'), 'RAFT_OUTCOME_UNKNOWN'));
  assert.deepEqual(outcome.get('kept'), new Error('none'));
});

test('raft proposal-waiters: an answer gives more time to later proposals only', () => {
  const { waiters, outcome, who } = setUp();
  for (const [at, name] of ['ignored', 'answered', 'next'].entries()) waiters.addForwarded(at + 1, who(name), 100);
  waiters.settle({ number: 2, index: 5, term: 2 }, 4);
  waiters.extendDeadlines(2, 150);
  const expire = (now: number): void =>
    waiters.expire(
      now,
      () => true,
      () => new Error('none'),
    );
  expire(100);
  assert.deepEqual([...outcome.keys()], ['answered', 'ignored']);
  expire(150);
  assert.deepEqual([...outcome.keys()], ['answered', 'ignored', 'next']);
});
