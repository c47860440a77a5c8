import assert from 'node:assert/strict';
import test from 'node:test';
import { FAULT_TYPES } from './backend.js';
import { drawPlan } from './plan.js';

const plans = Array.from({ length: 1000 }, (_, seed) => drawPlan(seed + 1));

test('history plan: a third of the seeds have no fault, and the others have all types', () => {
  const faults = plans.map(({ steps }) => steps.flatMap((step) => ('fault' in step ? step.fault.type : [])));
  const without = faults.filter(({ length }) => length === 0).length;
  assert.ok(without > 290 && without < 380, `${without} of 1000`);
  assert.deepEqual(new Set(faults.flat()), new Set(FAULT_TYPES));
});

test('history plan: the steps that are kept stay the same', () => {
  const { steps, ...rest } = drawPlan(7);
  assert.deepEqual(drawPlan(7, { steps: [2, 5] }), { ...rest, steps: [steps[1], steps[4]] });
});

test('history plan: --only limits the commands and the faults', () => {
  const { weights, steps } = drawPlan(7, { only: ['volume move', 'power-loss'] });
  assert.deepEqual(
    Object.keys(weights).filter((name) => weights[name]),
    ['volume move'],
  );
  assert.deepEqual(new Set(steps.flatMap((step) => ('fault' in step ? step.fault.type : []))), new Set(['power-loss']));
});
