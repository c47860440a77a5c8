import assert from 'node:assert/strict';
import test from 'node:test';
import { wantsCurrentSoftware } from './tiers.js';
import { compiledFiles, readSource } from './unit.js';

test("about half of CI's scenarios run on current software", () => {
  const sources = compiledFiles('.e2e.js', { tiers: ['main', 'promises'] }).map(readSource);
  const current = sources.filter(wantsCurrentSoftware).length;
  const share = current / sources.length;
  assert.ok(share >= 0.4 && share <= 0.6, `${current} of ${sources.length} have the line "// Software: current"`);
});
