import assert from 'node:assert/strict';
import test from 'node:test';
import { limits } from '../../lib/limits.js';
import { createQuestion } from '../questions/question.js';
import { selectShownQuestions } from './questions.js';

test('an approval covers no question that the message of its commit would cut off', () => {
  const count = (...shares: number[]): number =>
    selectShownQuestions(
      shares.map((share) => createQuestion('EMPTY_DATA', [], 'x'.repeat(share * limits.follow_message_bytes_max))),
    ).length;
  assert.deepEqual([count(0.4, 0.4), count(0.4, 0.4, 0.4, 0.1), count(2, 0.1)], [2, 2, 1]);
});
