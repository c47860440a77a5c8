import assert from 'node:assert/strict';
import test from 'node:test';
import { MINUTE } from '../lib/clock.js';
import { assertEvery } from '../lib/testing/every.js';
import { FAULT_TYPES } from './backend.js';
import { drawPlan } from './plan.js';

const plans = Array.from({ length: 1000 }, (_, seed) => drawPlan(seed + 1));

test('history plan: over a quarter of the seeds have no fault, and the others have all types', () => {
  const faults = plans.map(({ steps }) => steps.flatMap((step) => ('fault' in step ? step.fault.type : [])));
  const without = faults.filter(({ length }) => length === 0).length;
  assert.ok(without > 250 && without < 340, `${without} of 1000`);
  assert.deepEqual(new Set(faults.flat()), new Set([...FAULT_TYPES, 'full-disk']));
});

test('history plan: half of the seeds have three managers, and a fifth a fault of minutes', () => {
  const withThree = plans.filter(({ topology }) => topology.managers === 3).length;
  assert.ok(withThree > 450 && withThree < 550, `${withThree} of 1000`);
  const withOutage = plans.filter(({ steps }) =>
    steps.some((step) => 'fault' in step && step.duration > MINUTE),
  ).length;
  assert.ok(withOutage > 200, `${withOutage} of 1000`);
});

test('history plan: a host that never returns is one without which the swarm can go on', () => {
  const losses = plans.flatMap((plan) => {
    const steps = plan.steps.flatMap((step) => ('fault' in step && step.duration === Infinity ? step : []));
    return steps.length === 0 ? [] : { plan, steps };
  });
  assertEvery(losses, ({ plan: { project, weights }, steps }) => {
    const hosts = steps.flatMap(({ fault, targets = [] }) => [fault.host, ...targets]);
    const needed = ['h1', ...project.services.map(({ host }) => host)];
    return steps.length === 1 && !hosts.some((host) => needed.includes(host)) && !weights['node promote'];
  });
});

test('history plan: the operator knows whether a manager may be lost for ever', () => {
  assertEvery(plans, ({ topology, steps, mayLoseManager }) => {
    const losses = steps.flatMap((step) => ('fault' in step && step.duration === Infinity ? step : []));
    const hosts = losses.flatMap(({ fault, targets = [] }) => [fault.host, ...targets]);
    return mayLoseManager === (topology.managers === 3 && hosts.some((host) => host === 'h2' || host === 'h3'));
  });
  assert.ok(plans.some(({ mayLoseManager }) => mayLoseManager));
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
