import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { assertEvery } from '../../lib/testing/every.js';
import { CHECKOUT } from '../lab/programs.js';
import { DIFFERENCES } from './differences.js';
import { listFaults, type Difference, type Outcome } from './verdict.js';

const TABLE: Difference[] = [
  {
    row: '`restart`',
    facts: [{ project: 'shop', fact: 'layer', steps: ['crash'], compose: 'kept', swarm: 'empty' }],
    plans: [{ project: 'shop', step: 'update', text: /loses its files/ }],
  },
];

function judge(step: Outcome['step'], swarm: string | undefined, ...warnings: string[]): string {
  const facts = (value?: string) => new Map(value === undefined ? [] : [['layer', value]]);
  const plan = { text: warnings.join('\n'), warnings };
  return listFaults({ project: 'shop', step, compose: facts('kept'), swarm: facts(swarm), plan }, TABLE).join('\n');
}

test('verdict: a difference must be documented for its step, and must occur there', () => {
  assert.equal(judge('start', 'kept'), '');
  assert.equal(judge('crash', 'empty'), '');
  assert.match(judge('start', 'empty'), /is not documented/);
  assert.match(judge('start', undefined), /is not documented/);
  assert.match(judge('crash', 'kept'), /but is documented as/);
  assert.match(judge('crash', 'other'), /but is documented as/);
});

test('verdict: a plan has the lines of its differences, and no other warning', () => {
  assert.equal(judge('update', 'kept', 'web loses its files'), '');
  assert.match(judge('update', 'kept'), /the plan lacks/);
  assert.match(judge('start', 'kept', 'something else'), /no difference explains/);
});

test("differences: each is a row of the guide's table", () => {
  const guide = readFileSync(join(CHECKOUT, 'docs/guides/compose.md'), 'utf8');
  const table = guide.slice(guide.indexOf('## What differs from Compose'));
  assertEvery(DIFFERENCES, ({ row }) => table.includes(`\n| ${row} |`));
});

test('verdict: a probe that fails on both sides is a fault', () => {
  const facts = new Map([['db', 'probe failed: no route']]);
  const outcome = { project: 'shop', step: 'start', compose: facts, swarm: facts, plan: undefined } as const;
  assert.equal(listFaults(outcome, TABLE).length, 1);
});
