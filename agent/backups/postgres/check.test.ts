import assert from 'node:assert/strict';
import test from 'node:test';
import { parseCheckOutput } from './check.js';

test('the verdict counts what was read, and quotes no value', () => {
  assert.equal(parseCheckOutput('1 2\n'), 'PostgreSQL has started, and has read 2 rows in 1 table');
  for (const row of ['t', '17|0', 'secret', '0.5'])
    assert.match(parseCheckOutput(`1 2\nreturned\n${row}\n`), /1 table\. Its "test_query" has passed$/);
});

test('a query fails on an error, and if its first value is missing, false or 0', () => {
  const ends = { '': /no value/, '|t': /no value/, 'f|t': /returned false/, '0': /returned 0/, '0.00': /returned 0/ };
  for (const [row, end] of Object.entries(ends)) assert.throws(() => parseCheckOutput(`1 2\nreturned\n${row}`), end);
  assert.throws(
    () => parseCheckOutput('0 0\nfailed\nERROR:  relation "x" does not exist\n'),
    /failed: relation "x" does/,
  );
});
