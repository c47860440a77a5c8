import assert from 'node:assert/strict';
import test from 'node:test';
import { checkCommentedNames } from './comments.js';

const check = (comment: string): string[] =>
  checkCommentedNames([
    { path: 'a.ts', text: 'export const store = { recheckAt: 0 }; // once called again' },
    { path: 'b.ts', text: `\n${comment}` },
  ]).map(({ path, line, message }) => `${path}:${line}: ${message.split(',')[0]}`);

test('comments: a name in backticks must occur in code, and not only in another comment', () => {
  assert.deepEqual(check('/** Returns `again`. */'), ['b.ts:2: names again']);
  assert.deepEqual(check('run(); // sets `store.again`'), ['b.ts:2: names store.again']);
  assert.deepEqual(check(' * Calls `#again()`.'), ['b.ts:2: names #again']);
});

test('comments: existing names, commands, prefixes and quoted text pass', () => {
  assert.deepEqual(check('// `store.recheckAt`, `swarm stack up`, `--prune`, `set_`, `_at` and "again"'), []);
});
