import assert from 'node:assert/strict';
import test from 'node:test';
import { STABILIZATION_WINDOW, ReplicaStabilizer, computeReplicas } from './decide.js';

const bounds = { min: 2, max: 10, cpu_percent: 50 };

test('autoscale: the number of replicas follows the load, within its bounds', () => {
  for (const [used, measured, replicas, wanted, why] of [
    [200, 4, 4, 4, 'as it should be'],
    [215, 4, 4, 4, 'nearly'],
    [185, 4, 4, 4, 'nearly'],
    [300, 4, 4, 6, 'more load'],
    [400, 2, 2, 4, 'it doubles the number at most'],
    [900, 9, 9, 10, 'the most'],
    [90, 4, 4, 2, 'less load'],
    [0, 4, 4, 2, 'the least'],
    [100, 1, 4, 4, 'tasks that were not measured count as idle here'],
    [250, 1, 4, 5, 'also where the load calls for more'],
    [0, 1, 4, 3, 'and as busy here'],
    [0, 0, 4, 4, 'nothing is known'],
  ] as const)
    assert.equal(computeReplicas({ used, measured }, replicas, bounds), wanted, why);
});

test('autoscale: tasks are added at once, and removed when fewer were enough for five minutes', () => {
  const recent = new ReplicaStabilizer();
  assert.equal(recent.stabilize(6, 4, 0), 6);
  assert.equal(recent.stabilize(3, 6, STABILIZATION_WINDOW - 1), 6, 'it has not looked on for long');
  assert.equal(recent.stabilize(2, 6, STABILIZATION_WINDOW), 3, 'as many as were necessary in that time');
  assert.equal(recent.stabilize(2, 3, 2 * STABILIZATION_WINDOW), 2);
});

test('autoscale: tasks that a user has added for an expected load stay for five minutes too', () => {
  const recent = new ReplicaStabilizer();
  for (const at of [0, STABILIZATION_WINDOW]) recent.stabilize(2, 2, at);
  assert.equal(recent.stabilize(2, 8, STABILIZATION_WINDOW + 1), 8);
  assert.equal(recent.stabilize(2, 8, 2 * STABILIZATION_WINDOW), 8);
  assert.equal(recent.stabilize(2, 8, 2 * STABILIZATION_WINDOW + 1), 2);
});
