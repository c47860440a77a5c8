import assert from 'node:assert/strict';
import test from 'node:test';
import { rankEntries } from './rank.js';

const ENTRIES = ['cobweb', 'shop_webhooks', 'shop_web', 'Scale shop_web', 'Restart shop_web', 'a.*b'];
const found = (query: string) =>
  rankEntries(
    ENTRIES.map((text) => ({ text })),
    query,
  ).map(({ text }) => text);

test('finder: whole words come before beginnings, and those before the rest', () => {
  assert.deepEqual(found('web'), ['shop_web', 'Scale shop_web', 'Restart shop_web', 'shop_webhooks', 'cobweb']);
});

test('finder: words may come in any order and letter case, and are no patterns', () => {
  assert.deepEqual(found('  WEB sca '), ['Scale shop_web']);
  assert.deepEqual(found('.*'), ['a.*b']);
  assert.deepEqual(found(''), ENTRIES);
});
