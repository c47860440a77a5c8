import assert from 'node:assert/strict';
import test from 'node:test';
import { listVocabulary, type Step } from '../../history/plan.js';
import { MINUTE, SECOND, type Millis } from '../../lib/clock.js';
import { assertEvery } from '../../lib/testing/every.js';
import { createPlan, drawSteps } from './plan.js';

const LENGTH = 120 * MINUTE;

/** Returns the steps with their times, if each command takes `commandTime`. */
function listSteps(seed: number, commandTime: Millis = 20 * SECOND): (Step & { at: Millis })[] {
  const steps: (Step & { at: Millis })[] = [];
  let at = 0;
  for (const step of drawSteps(seed, LENGTH, { now: () => at })) {
    steps.push({ ...step, at });
    if ('seed' in step) at += commandTime;
  }
  return steps;
}

const listFaults = (seed: number) => listSteps(seed).filter((step) => 'fault' in step);

test('soak plan: the operator knows all its commands', () => {
  assertEvery(Object.keys(createPlan(1).weights), (name) => listVocabulary().includes(name));
});

test('soak plan: the steps end when the time is over', () => {
  assert.equal(listSteps(1).at(-1)?.at, LENGTH - 20 * SECOND);
});

test('soak plan: a manager and the worker are hit only in the last 15%', () => {
  const faults = [1, 2, 3].flatMap(listFaults);
  const listHosts = (isLate: boolean): Set<string> =>
    new Set(faults.filter(({ at }) => at >= 0.85 * LENGTH === isLate).map(({ fault }) => fault.host));
  assert.deepEqual(listHosts(false), new Set(['h2', 'h3']));
  assert.deepEqual(listHosts(true), new Set(['h1', 'h4']));
});

test('soak plan: a minute or more lies between two faults', () => {
  const faults = listFaults(1);
  const gaps = faults.slice(0, -1).map(({ at, delay, duration }, index) => {
    return (faults[index + 1]?.at ?? 0) - (at + delay + duration);
  });
  assertEvery(gaps, (gap) => gap >= MINUTE);
});

test('soak plan: a slow machine gets the same command steps, but fewer', () => {
  const listSeeds = (commandTime: Millis): number[] =>
    listSteps(7, commandTime).flatMap((step) => ('seed' in step ? step.seed : []));
  assert.deepEqual(listSeeds(MINUTE), listSeeds(20 * SECOND).slice(0, 120));
});
