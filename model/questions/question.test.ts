import assert from 'node:assert/strict';
import test from 'node:test';
import { SwarmError } from '../../lib/errors.js';
import { formatConsentFlag } from './consent.js';
import { createQuestion, createQuestionError, listAskedQuestions, mergeQuestions, QUESTION_CODES } from './question.js';

test('a question about several services says what they have in common once', () => {
  const ask = (service: string, target: string) =>
    createQuestion('EMPTY_DATA', [service], `${service}: ${target} starts empty. Keep the name`);
  assert.deepEqual(mergeQuestions([ask('shop_a', '/data'), ask('shop_b', '/data'), ask('shop_c', '/files')]), [
    {
      code: 'EMPTY_DATA',
      objects: ['shop_a', 'shop_b', 'shop_c'],
      text: 'each of shop_a, shop_b: /data starts empty. Keep the name. shop_c: /files starts empty',
    },
  ]);
});

test('each error names the flag that answers it, and its questions survive the way to another process', () => {
  const error = createQuestionError(QUESTION_CODES.map((code) => createQuestion(code, ['web'], `about ${code}`)));
  assert.deepEqual(
    error.message.split('\n').map((line) => line.split('run swarm with ').at(-1)),
    QUESTION_CODES.map(formatConsentFlag),
  );
  assert.deepEqual(
    listAskedQuestions(new SwarmError(error.code, error.message)),
    QUESTION_CODES.map((code) => createQuestion(code, [], `about ${code}`)),
  );
});
