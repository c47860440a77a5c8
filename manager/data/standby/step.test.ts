/** What the seeds of sim/standby/ do not reach. */
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Facts, Pair } from './pair.js';
import { nextStep } from './step.js';

const PROMOTING: Pair = {
  epoch: 4,
  primary: 'a',
  standby: { id: 's', node: 'b' },
  phase: { is: 'promoting', rule: { clone: 'c', token: 't' } },
};
const RESTORED: Pair = { ...PROMOTING, phase: { is: 'in_doubt' } };
const FACTS: Facts = {
  desired: 'standby',
  primary: 'silent',
  standby: 'up',
  freeNode: undefined,
  copies: undefined,
  unusedId: 'new',
};

test('standby: after a restore, the primary outranks a promotion that is still on its way', () => {
  const delayed = nextStep(PROMOTING, FACTS);
  const settled = nextStep(RESTORED, { ...FACTS, copies: [{ node: 'a', epoch: 4 }] });
  assert.ok('call' in delayed && delayed.call.kind === 'promote' && 'record' in settled);
  assert.ok(settled.record.epoch > delayed.call.epoch);
});

test('standby: after a restore, no earlier primary replaces one whose disk is lost', () => {
  const step = nextStep(RESTORED, { ...FACTS, copies: [{ node: 'b', epoch: 3 }] });
  assert.deepEqual(step, { wait: 'latest copy missing' });
});
