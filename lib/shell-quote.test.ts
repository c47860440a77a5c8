import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import test from 'node:test';
import { shellQuote } from './shell-quote.js';

test('shell quote: bash reads each text as one word with the same characters', () => {
  const texts = ['', 'a b', 'a;echo b', "it's", '"$HOME"', '`id`', '*', '~', '{a,b}', 'a\\x2db', "\n'\\a\x7f\x9bé!"];
  const words = texts.map(shellQuote).join(' ');
  assert.doesNotMatch(words, /\p{Cc}/u);
  const read = execFileSync('bash', ['-c', `printf '%s\\0' ${words}`], { encoding: 'utf8' });
  assert.deepEqual(read.split('\0').slice(0, -1), texts);
});

test('shell quote: usual names and addresses stay as they are', () => {
  for (const text of ['shop_web.1', 'unix:///run/swarm/docker.sock', 'web=3']) assert.equal(shellQuote(text), text);
});
