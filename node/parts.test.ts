import assert from 'node:assert/strict';
import { test } from 'node:test';
import { composeInOrder, composeStoppingTogether, type LifecyclePart } from './parts.js';

/** A part that takes a turn of the event loop for each call, and records the beginning and the end. */
function recorded(name: string, events: string[]): LifecyclePart {
  const call = async (what: string): Promise<void> => {
    events.push(`${name} ${what}`);
    await new Promise(setImmediate);
    events.push(`${name} done`);
  };
  return { start: () => call('starts'), stop: (reason) => call(reason ? `stops for ${reason}` : 'stops') };
}

test('parts: start one after the other, and stop in reverse with the reason', async () => {
  const events: string[] = [];
  const parts = composeInOrder([recorded('a', events), {}, recorded('b', events)]);
  await parts.start();
  assert.deepEqual(events.splice(0), ['a starts', 'a done', 'b starts', 'b done']);
  await parts.stop('restart');
  assert.deepEqual(events, ['b stops for restart', 'b done', 'a stops for restart', 'a done']);
});

test('parts: if one cannot start, only those before it are stopped', async () => {
  const events: string[] = [];
  const failure = new Error('the address is in use');
  const broken = { ...recorded('b', events), start: () => Promise.reject(failure) };
  const parts = composeInOrder([recorded('a', events), broken, recorded('c', events)]);
  await assert.rejects(async () => parts.start(), failure);
  assert.deepEqual(events, ['a starts', 'a done', 'a stops', 'a done']);
});

test('parts: a group is told to stop at once, and has ended before the part in front of it stops', async () => {
  const events: string[] = [];
  const parts = composeInOrder([
    recorded('a', events),
    composeStoppingTogether([recorded('b', events), recorded('c', events)]),
  ]);
  await parts.start();
  assert.deepEqual(events.splice(0), ['a starts', 'a done', 'b starts', 'b done', 'c starts', 'c done']);
  await parts.stop();
  assert.deepEqual(events, ['c stops', 'b stops', 'c done', 'b done', 'a stops', 'a done']);
});
