import assert from 'node:assert/strict';
import test from 'node:test';
import { nextTurn, SimClock, type Cancel } from '../lib/clock.js';
import { limits } from '../lib/limits.js';
import { MemoryGate } from './memory-gate.js';

function stage(availableMebibytes: number) {
  const clock = new SimClock();
  const host = { availableMebibytes };
  const gate = new MemoryGate(clock, () => host.availableMebibytes * 2 ** 20);
  const running = new Map<string, Cancel>();
  const start = (name: string, isDeferrable: boolean, signal = new AbortController().signal): Promise<unknown> =>
    gate.enter({ maxWait: isDeferrable ? Infinity : undefined, signal }).then((leave) => running.set(name, leave));
  const end = (name: string): void => {
    running.get(name)?.();
    running.delete(name);
  };
  const listRunning = async (afterMs = 0): Promise<string[]> => {
    await nextTurn();
    await clock.advance(afterMs);
    await nextTurn();
    return [...running.keys()];
  };
  return { host, start, end, listRunning };
}

test('a host with room runs all helpers at once', async () => {
  const { start, listRunning } = stage(4000);
  for (const name of ['a', 'b', 'c']) void start(name, true);
  assert.deepEqual(await listRunning(), ['a', 'b', 'c']);
});

test('a small host runs one helper at a time, and first that for which somebody waits', async () => {
  const { start, end, listRunning } = stage(100);
  for (const name of ['upload', 'prune']) void start(name, true);
  void start('list', false);
  assert.deepEqual(await listRunning(), ['upload']);
  end('upload');
  assert.deepEqual(await listRunning(), ['list']);
  end('list');
  assert.deepEqual(await listRunning(2 * limits.helper_wait_ms), ['prune']);
});

test("a long upload delays a user's command only briefly, and a prune until memory is free", async () => {
  const { host, start, listRunning } = stage(450);
  for (const name of ['upload', 'prune']) void start(name, true);
  void start('list', false);
  assert.deepEqual(await listRunning(limits.helper_wait_ms), ['upload', 'list']);
  assert.deepEqual(await listRunning(60_000), ['upload', 'list']);
  host.availableMebibytes = 800;
  assert.deepEqual(await listRunning(1000), ['upload', 'list', 'prune']);
});

test('a cancelled helper gives up its turn', async () => {
  const { start, end, listRunning } = stage(450);
  const cancel = new AbortController();
  void start('first', true);
  const cancelled = start('cancelled', false, cancel.signal);
  void start('last', true);
  cancel.abort(new Error('cancelled'));
  await assert.rejects(cancelled, /cancelled/);
  end('first');
  assert.deepEqual(await listRunning(limits.helper_wait_ms), ['last']);
});
