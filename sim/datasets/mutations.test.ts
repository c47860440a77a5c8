// Tier: rest
/** Tests the checks of the search: it must find each mistake in ../mutations/datasets.ts. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { datasetMutations } from '../mutations/datasets.js';
import { plant } from '../mutations/plant.js';
import type * as Search from './search.js';

const dir = mkdtempSync(join(tmpdir(), 'swarm-mutation-'));
after(() => rmSync(dir, { recursive: true, force: true }));
const switchOn = await plant<typeof Search>(dir, datasetMutations, 'sim/datasets/search.js');

for (const mutation of datasetMutations) {
  const { title, rule, scope, changes = 2, faults = 0 } = mutation;
  test(`dataset search: finds rules that ${title}`, (t) => {
    const { search, formatCounterexample } = switchOn(mutation);
    const { counterexamples } = search(scope, { changes, faults }, rule);
    for (const each of counterexamples) t.diagnostic(formatCounterexample(each));
    assert.ok(counterexamples.some((each) => each.rule === rule));
  });
}
