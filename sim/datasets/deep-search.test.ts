// Tier: rest
/** The searches for which CI has no time. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { formatCounterexample, search } from './search.js';

const SEARCHES = [
  { scope: 'late-rename', changes: 2, faults: 1 },
  { scope: 'sidecar', changes: 1, faults: 0 },
  ...['volume', 'folder', 'shared'].map((scope) => ({ scope, changes: 1, faults: 1 })),
];

for (const { scope, changes, faults } of SEARCHES)
  test(`deep dataset search: no state of "${scope}" breaks a rule (changes: ${changes}, faults: ${faults})`, () => {
    const { states, counterexamples } = search(scope, { changes, faults });
    assert.equal(counterexamples.map(formatCounterexample).join('\n'), '');
    assert.ok(states > 1000, 'most actions were impossible');
  });
