import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Run } from '../../e2e/fleet/orders.js';
import { Slots } from './slots.js';

const run = (at: number, what: Run['what'], node: string): Run => ({ at, what, node, taskId: node, slot: 'web.1' });
const NONE = new Set<string>();

test('slots: a second task beside the first counts, unless the first node is lost', () => {
  const runs = [run(1, 'started', 'a'), run(2, 'started', 'b')];
  assert.deepEqual(new Slots().take(runs, NONE), ['web.1 on a and b']);
  assert.deepEqual(new Slots().take(runs, new Set(['a'])), []);
});

test('slots: an update excuses one restart, in whatever order the nodes are asked', () => {
  const slots = new Slots();
  slots.expectUpdate('web.1');
  assert.deepEqual(slots.take([run(3, 'started', 'b'), run(1, 'started', 'a'), run(2, 'stopped', 'a')], NONE), []);
  assert.deepEqual(slots.take([run(4, 'stopped', 'b'), run(5, 'started', 'c')], NONE), ['web.1 again on c']);
});
