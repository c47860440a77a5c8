import assert from 'node:assert/strict';
import test from 'node:test';
import { describeQuorumAfterLeave } from './leave.js';

test('outlook: describes the majority without one manager that was not demoted', () => {
  const cases: [number, RegExp][] = [
    [2, /^It leaves 1 of 2 managers, of which 2 must agree: without a quorum/],
    [3, /^It leaves 2 of 3 managers, of which 2 must keep answering: no other may fail/],
    [4, /^It leaves 3 of 4 managers, of which 3 must keep answering: no other may fail/],
    [5, /^It leaves 4 of 5 managers, of which 3 must keep answering: 1 more may fail/],
    [7, /^It leaves 6 of 7 managers, of which 4 must keep answering: 2 more may fail/],
  ];
  for (const [managers, expected] of cases)
    assert.match(describeQuorumAfterLeave({ managers, quorum: true }), expected);
  assert.match(describeQuorumAfterLeave({ managers: 3, quorum: false }), /^Fewer than 2 of 3 managers agree/);
});
