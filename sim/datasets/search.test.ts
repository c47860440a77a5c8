// Tier: promises
import assert from 'node:assert/strict';
import test from 'node:test';
import { formatCounterexample, search } from './search.js';

const SEARCHES = [
  { scope: 'return', changes: 1, faults: 1 },
  { scope: 'switch', changes: 2, faults: 0 },
  { scope: 'mounts', changes: 1, faults: 1 },
  { scope: 'rename', changes: 1, faults: 1 },
  { scope: 'rename', changes: 2, faults: 0 },
  ...['volume', 'folder', 'shared'].flatMap((scope) => [
    { scope, changes: 1, faults: 0 },
    { scope, changes: 0, faults: 1 },
  ]),
];

for (const { scope, changes, faults } of SEARCHES)
  test(`dataset search: no state of "${scope}" breaks a rule (changes: ${changes}, faults: ${faults})`, (t) => {
    const { states, counterexamples } = search(scope, { changes, faults });
    t.diagnostic(`${states} states`);
    assert.equal(counterexamples.map(formatCounterexample).join('\n'), '');
    assert.ok(states > 200, 'most actions were impossible');
  });
