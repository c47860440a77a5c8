import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { withSourcePlaces } from './source-places.js';

test('source places: a stack trace names the line of the source', () => {
  const { stack = '' } = new Error('here');
  const [, path = '', line] = /\((.*\.test\.ts):(\d+):\d+\)/.exec(withSourcePlaces(stack)) ?? [];
  assert.match(readFileSync(path, 'utf8').split('\n')[Number(line) - 1] ?? '', /new Error\('here'\)/);
});

test('source places: a file without a map stays as it is', () => {
  assert.equal(withSourcePlaces('at file:///nowhere/main.js:1:2'), 'at file:///nowhere/main.js:1:2');
});
