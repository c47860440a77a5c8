import assert from 'node:assert/strict';
import test from 'node:test';
import { stripTitlePrefix } from './problem-text.js';

test('the first line below a title does not repeat it', () => {
  const title = 'node h2 is down';
  const texts = ['', ' (no heartbeat). It had tasks of db', ': why', '. More', ', which matters', 'stairs'];
  assert.deepEqual(
    texts.map((rest) => stripTitlePrefix(title, title + rest)),
    ['', 'no heartbeat. It had tasks of db', 'why', 'More', 'it matters', 'node h2 is downstairs'],
  );
});
