import assert from 'node:assert/strict';
import test from 'node:test';
import { checkAssertions } from './assertions.js';

test('assertions: those that an empty list satisfies are found', () => {
  const text = `import assert from 'node:assert/strict';
    assert.ok(tasks.every(runs), 'all run');
    assert(isUp && (tasks.every(runs) || isNew));
    assert.equal(tasks.every(runs), true);
    assert.ok(!tasks.every(runs));
    assertEvery(tasks, runs);`;
  const lines = checkAssertions([{ path: 'a.test.ts', text }]).map(({ line }) => line);
  assert.deepEqual(lines, [2, 3, 4]);
});
