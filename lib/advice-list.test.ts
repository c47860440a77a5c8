import assert from 'node:assert/strict';
import test from 'node:test';
import { splitAdvice } from './advice-list.js';

test('advice: one step, or a choice of two, stays a line', () => {
  assert.equal(splitAdvice('Check its host. If it is gone for good, use "swarm node rm h2"'), undefined);
  assert.equal(splitAdvice('Use "swarm a", or use "swarm b"'), undefined);
  assert.equal(splitAdvice('Wait, then look again'), undefined);
});

test('advice: commands and remarks in parentheses are not split', () => {
  assert.deepEqual(splitAdvice('Use "swarm a x, then y. z" (old, or new. Both), then use "swarm b"'), [
    { text: '', steps: [['Use "swarm a x, then y. z" (old, or new. Both)'], ['use "swarm b"']] },
  ]);
});

test('advice: three alternatives, or three sentences with commands, are a list', () => {
  assert.deepEqual(splitAdvice('To go on, use "swarm a", or use "swarm b", or wait'), [
    { text: 'To go on:', steps: [['use "swarm a"', 'use "swarm b"', 'wait']] },
  ]);
  assert.equal(splitAdvice('Use "swarm a". Or "swarm b". Or "swarm c"')?.length, 3);
});
