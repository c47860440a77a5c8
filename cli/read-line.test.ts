import assert from 'node:assert/strict';
import { PassThrough } from 'node:stream';
import test from 'node:test';
import { readLine } from './read-line.js';

test('an answer is the first line of its input, which may have no end, as that of yes(1)', async () => {
  const [input, output] = [new PassThrough(), new PassThrough()];
  input.write('y');
  const answer = readLine('Sure? ', input, output);
  input.write('\ny\ny\n');
  assert.equal(await answer, 'y');
});

test('an answer may end with its input', async () => {
  const input = new PassThrough().end('y');
  assert.equal(await readLine('', input, new PassThrough()), 'y');
});

test('a question at a terminal can be given up, which is no error', async () => {
  const giveUp = new AbortController();
  const answer = readLine('', Object.assign(new PassThrough(), { isTTY: true }), new PassThrough(), giveUp.signal);
  giveUp.abort();
  assert.equal(await answer, '');
});
