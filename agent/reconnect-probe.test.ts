import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimClock } from '../lib/clock.js';
import { waitForManagerToReturn } from './reconnect-probe.js';

function probe(addrs: string[], answers: string[] = []) {
  const clock = new SimClock();
  const answering = new Set(answers);
  const knocks: string[] = [];
  const knock = (addr: string, signal: AbortSignal): Promise<boolean> => {
    knocks.push(addr);
    if (answering.has(addr)) return Promise.resolve(true);
    return new Promise((resolve) => signal.addEventListener('abort', () => resolve(false)));
  };
  const stop = new AbortController();
  let isBack = false;
  const done = waitForManagerToReturn(addrs, { clock, canConnect: knock, signal: stop.signal }).then(
    () => (isBack = true),
  );
  return { clock, answering, knocks, stop, done, isBack: () => isBack };
}

test('lookout: notices within half a second that a manager is back', async () => {
  const { clock, answering, isBack } = probe(['a', 'b']);
  await clock.advance(30_000);
  assert.equal(isBack(), false);
  answering.add('b');
  await clock.advance(500);
  assert.equal(isBack(), true);
});

test('lookout: rarely knocks at a manager that answers, and notices when it is gone and back', async () => {
  const { clock, answering, knocks, isBack } = probe(['a'], ['a']);
  await clock.advance(59_000);
  assert.deepEqual([isBack(), knocks.length], [false, 12]);
  answering.delete('a');
  await clock.advance(10_000);
  assert.equal(isBack(), false);
  answering.add('a');
  await clock.advance(500);
  assert.equal(isBack(), true);
});

test('lookout: knocks four times a second at each manager, and stops when aborted', async () => {
  const { clock, knocks, stop, done } = probe(['a', 'b']);
  await clock.advance(10_000);
  assert.ok(knocks.length <= 2 * 41, `${knocks.length} knocks`);
  stop.abort();
  await clock.advance(0);
  await done;
  const before = knocks.length;
  await clock.advance(10_000);
  assert.equal(knocks.length, before);
});
