import assert from 'node:assert/strict';
import test from 'node:test';
import { runAtEndOfTurn, SimClock } from './clock.js';
import { runToCompletion, forEachInSteps, runInSlices, mapInSteps } from './slices.js';
import { SlowClock } from './testing/slow-clock.js';

async function orderOn(clock: SimClock): Promise<string> {
  let seen = '';
  runAtEndOfTurn(() => (seen += '|'));
  await runInSlices(
    forEachInSteps('abcd', (letter) => (seen += letter)),
    clock,
  );
  return seen;
}

test('slices: other events run when a slice is full', async () => {
  assert.equal(await orderOn(new SlowClock(3)), 'abc|d');
});

test('slices: work in virtual time never pauses', async () => {
  assert.equal(await orderOn(new SimClock()), 'abcd');
});

test('slices: an abort ends the work at its next pause', async () => {
  const abort = new AbortController();
  const seen: string[] = [];
  const steps = forEachInSteps('abcd', (letter) => {
    seen.push(letter);
    abort.abort(new Error('gone'));
  });
  await assert.rejects(runInSlices(steps, new SlowClock(2), abort.signal), /gone/);
  assert.deepEqual(seen, ['a', 'b']);
});

test('steps: the items are those of the first step', () => {
  const items = new Set([1, 2]);
  const doubled = mapInSteps(items, (item) => items.add(item + 10) && 2 * item);
  assert.deepEqual(runToCompletion(doubled), [2, 4]);
});
