import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hasCode } from '../../lib/errors.js';
import { SeededRandom } from '../../lib/random.js';
import { compilePattern } from '../../model/logs/pattern.js';
import { findRequiredWords } from './required-words.js';

test('words: the longest that each match must have', () => {
  assert.deepEqual(findRequiredWords('status=5\\d\\d'), ['status=5']);
  assert.deepEqual(findRequiredWords('(?i)^a.*(?:timeouts?|refused)$'), ['timeout', 'refused']);
  assert.deepEqual(findRequiredWords('error|\\d+'), ['error', '']);
});

test('words: no match of a random pattern lacks them', async () => {
  const random = new SeededRandom(1);
  const some = (pieces: readonly string[], most: number): string =>
    Array.from({ length: random.int(most) + 1 }, () => pieces[random.int(pieces.length)]).join('');
  const tokens = String.raw`a a b b ab B . | ( ) (?: (?i) * + ? {0} {0,2} {2} { } [ ] [^ [:alpha:] \. \| \x61 \141 \pL \b \Q \E ^ é`;
  let checked = 0;
  for (let i = 0; i < 2500; i++) {
    const pattern = some(tokens.split(' '), 6);
    const matches = await compilePattern({ pattern, ignore_case: false }).catch((error: unknown) => {
      if (!hasCode(error, 'LOG_PATTERN_INVALID')) throw error;
    });
    const words = findRequiredWords(pattern).map((word) => word.toLowerCase());
    for (let j = 0; matches && !words.includes('') && j < 30; j++) {
      const line = some([...'aaabbB.|]{é'], 6);
      if (!matches(Buffer.from(line))) continue;
      checked++;
      assert.ok(
        words.some((word) => line.toLowerCase().includes(word)),
        `${pattern} in ${line}`,
      );
    }
  }
  assert.ok(checked > 500, `${checked} matches`);
});
