import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { assertEvery } from '../../lib/testing/every.js';
import { CHECKOUT } from '../lab/programs.js';
import { DIFFERENCES } from './differences.js';
import type { Step } from './month.js';
import type { Facts } from './observe.js';
import { listFaults, type Difference } from './verdict.js';

const TABLE: Difference[] = [
  { row: 'a drain', facts: [{ fact: 'orders', steps: ['drain'], docker: 'empty', ours: 'kept' }] },
];

const judge = (step: Step, docker: Facts, ours: Facts): string => listFaults(step, docker, ours, TABLE).join('\n');

test('verdict: a difference must be documented for its step', () => {
  assert.equal(judge('release', { orders: 'kept' }, { orders: 'kept' }), '');
  assert.equal(judge('drain', { orders: 'empty' }, { orders: 'kept' }), '');
  assert.match(judge('release', { orders: 'empty' }, { orders: 'kept' }), /is not documented/);
  assert.match(judge('release', { orders: 'kept' }, {}), /is not documented/);
});

test('verdict: a documented difference must occur, with both its values', () => {
  assert.match(judge('drain', { orders: 'empty' }, { orders: 'empty' }), /but is documented as/);
  assert.match(judge('drain', { orders: 'kept' }, { orders: 'kept' }), /but is documented as/);
  assert.match(judge('drain', {}, {}), /but is documented as/);
});

test('verdict: a request that fails on both sides is a fault', () => {
  assert.notEqual(judge('release', { version: '2.0 unreachable' }, { version: '2.0 unreachable' }), '');
});

test("differences: each is a row of the reference's table", () => {
  const reference = readFileSync(join(CHECKOUT, 'docs/reference/differences.md'), 'utf8');
  assertEvery(DIFFERENCES, ({ row }) => reference.includes(`\n| ${row} |`));
});
