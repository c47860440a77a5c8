import assert from 'node:assert/strict';
import test from 'node:test';
import { SwarmError } from '../../lib/errors.js';
import { QUESTION_CODES } from '../../lib/errors/questions.js';
import { toStatus } from '../../proto/rpc/to-status.js';
import { fromServiceError } from '../../proto/rpc/wire-error.js';
import { isAnswered, parseConsent } from './consent.js';
import { createQuestion, createQuestionError, listAskedQuestions, mergeQuestions } from './question.js';

const askAboutMount = (service: string, target: string) =>
  createQuestion('EMPTY_DATA', [service], `${service}: ${target} starts empty. Keep the name`);

const readConsents = ({ message }: Error): string[] =>
  Array.from(message.matchAll(/--accept (\S+)/g), ([, value = '']) => parseConsent(value));

const send = (error: SwarmError): SwarmError =>
  fromServiceError(Object.assign(new Error(), toStatus(error)), 'h1', 'UpdateService');

test('a question about several services says what they have in common once', () => {
  const asked = [askAboutMount('shop_a', '/data'), askAboutMount('shop_b', '/data'), askAboutMount('shop_c', '/files')];
  assert.deepEqual(mergeQuestions(asked), [
    {
      code: 'EMPTY_DATA',
      objects: ['shop_a', 'shop_b', 'shop_c'],
      text: 'each of shop_a, shop_b: /data starts empty. Keep the name. shop_c: /files starts empty',
      consents: asked.flatMap(({ consents }) => consents),
    },
  ]);
});

test('a consent answers one finding, all of one object, or all of one code', () => {
  const asked = [askAboutMount('db', '/data'), askAboutMount('db', '/files'), askAboutMount('db2', '/data')];
  const answer = (accept: string[]): boolean[] => asked.map((question) => isAnswered(question, { accept }));
  assert.deepEqual(answer(readConsents(createQuestionError(asked.slice(0, 1)))), [true, false, false]);
  assert.deepEqual(answer(readConsents(createQuestionError(asked))), [true, true, true]);
  assert.deepEqual(answer([parseConsent('empty-data=db')]), [true, true, false]);
  assert.deepEqual(answer([parseConsent('empty-data')]), [true, true, true]);
  assert.deepEqual(answer([parseConsent('older-data')]), [false, false, false]);
});

test('questions reach another process whole, whatever the text of their error', () => {
  const asked = QUESTION_CODES.map((code) => createQuestion(code, ['web'], `about ${code}`));
  const cause = createQuestionError(asked);
  assert.deepEqual(listAskedQuestions(send(new SwarmError(cause.code, 'other words', { cause }))), asked);
});

test('an error with more questions than the wire can carry has the first ones', () => {
  const asked = QUESTION_CODES.map((code) => createQuestion(code, ['web'], 'x'.repeat(4000)));
  assert.deepEqual(listAskedQuestions(send(createQuestionError(asked))), asked.slice(0, 2));
});
