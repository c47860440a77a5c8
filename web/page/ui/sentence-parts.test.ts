import assert from 'node:assert/strict';
import test from 'node:test';
import { splitSentence } from './sentence-parts.js';

test('sentence: commands and flags are found in the forms that messages give them', () => {
  const find = (text: string) => splitSentence(text).filter((part) => !('text' in part));
  assert.deepEqual(find('Use "swarm node rm --force a", or deploy with --prune.'), [
    { command: 'swarm node rm --force a' },
    { flag: '--prune' },
  ]);
  assert.deepEqual(find('To resume it: swarm stack follow shop --resume.'), [
    { command: 'swarm stack follow shop --resume' },
  ]);
  assert.deepEqual(splitSentence('the volume a--b is full.'), [{ text: 'the volume a--b is full.' }]);
});
