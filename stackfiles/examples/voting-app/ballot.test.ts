import assert from 'node:assert/strict';
import test from 'node:test';
import {
  parseChoice,
  formatCookies,
  parseCookies,
  decodeVote,
  encodeVote,
  keepLatestVotes,
  readChoiceLabels,
  computeShares,
  type CastVote,
} from './ballot.js';

const VOTER = '9b2d6f0e-3c3f-4c8e-8a63-0a4bb5c6a001';

test('a form may have a choice', () => {
  assert.equal(parseChoice('vote=a'), 'a');
  assert.equal(parseChoice('x=1&vote=b'), 'b');
  for (const form of ['', 'vote=', 'vote=c', 'a', '{"vote":"a"}']) assert.equal(parseChoice(form), undefined, form);
});

test('cookies contain the voter and the choice, and other values are ignored', () => {
  const set = formatCookies(VOTER, 'b');
  assert.deepEqual(
    set.map((cookie) => cookie.endsWith('; HttpOnly; SameSite=Lax')),
    [true, true],
  );
  assert.deepEqual(parseCookies(set.map((cookie) => cookie.split(';')[0]).join('; ')), { voter: VOTER, choice: 'b' });
  assert.deepEqual(parseCookies(undefined), {});
  assert.deepEqual(parseCookies("voter=' OR 1=1; choice=c; other"), {});
});

test('votes pass through the queue, and invalid entries are detected', () => {
  const vote: CastVote = { voter: VOTER, choice: 'a', at: 1 };
  assert.deepEqual(decodeVote(encodeVote(vote)), vote);
  for (const entry of ['', '{', '{}', '{"voter":"x","choice":"c","at":1}', '{"voter":"x","choice":"a"}'])
    assert.equal(decodeVote(entry), undefined, entry);
});

test('the last vote of a voter counts, in any order of arrival', () => {
  const early: CastVote = { voter: 'x', choice: 'a', at: 1 };
  const late: CastVote = { voter: 'x', choice: 'b', at: 2 };
  const other: CastVote = { voter: 'y', choice: 'a', at: 1 };
  assert.deepEqual(keepLatestVotes([early, other, late]), [late, other]);
  assert.deepEqual(keepLatestVotes([late, other, early]), [late, other]);
});

test('shares add up to a hundred', () => {
  assert.deepEqual(computeShares({ a: 0, b: 0 }), { a: 50, b: 50 });
  assert.deepEqual(computeShares({ a: 1, b: 2 }), { a: 33, b: 67 });
  assert.deepEqual(computeShares({ a: 5, b: 0 }), { a: 100, b: 0 });
});

test('options have default names', () => {
  assert.deepEqual(readChoiceLabels({}), { a: 'Tea', b: 'Coffee' });
  assert.deepEqual(readChoiceLabels({ OPTION_A: '', OPTION_B: 'Mate' }), { a: 'Tea', b: 'Mate' });
});
