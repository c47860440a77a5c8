/** What the seeds of sim/standby/ do not reach. */
import assert from 'node:assert/strict';
import test from 'node:test';
import type { StandbyPairInput, StandbyPair } from './pair.js';
import { decideStandbyStep } from './step.js';

const PROMOTING: StandbyPair = {
  epoch: 4,
  primary: 'a',
  standby: { id: 's', node: 'b' },
  phase: { is: 'promoting', rule: { clone: 'c', token: 't' } },
};
const RESTORED: StandbyPair = { ...PROMOTING, phase: { is: 'in_doubt' } };
const FACTS: StandbyPairInput = {
  desired: 'standby',
  primary: 'silent',
  standby: 'up',
  freeNode: undefined,
  copies: undefined,
  unusedId: 'new',
};

test('standby: after a restore, the primary outranks a promotion that is still on its way', () => {
  const delayed = decideStandbyStep(PROMOTING, FACTS);
  const settled = decideStandbyStep(RESTORED, { ...FACTS, copies: [{ node: 'a', epoch: 4 }] });
  assert.ok('call' in delayed && delayed.call.kind === 'promote' && 'record' in settled);
  assert.ok(settled.record.epoch > delayed.call.epoch);
});

test('standby: after a restore, no earlier primary replaces one whose disk is lost', () => {
  const step = decideStandbyStep(RESTORED, { ...FACTS, copies: [{ node: 'b', epoch: 3 }] });
  assert.deepEqual(step, { wait: 'latest copy missing' });
});
