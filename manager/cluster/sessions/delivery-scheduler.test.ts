import assert from 'node:assert/strict';
import test from 'node:test';
import { nextTurn, SimClock } from '../../../lib/clock.js';
import { DeliveryScheduler } from './delivery-scheduler.js';

test('deliveries: a few sessions get each change at once, and many get several changes together', async () => {
  const clock = new SimClock();
  const served: number[] = [];
  const deliveries = new DeliveryScheduler<number>(clock, (session) => served.push(session));
  const commit = (sessions: number): number => {
    for (let session = 0; session < sessions; session++) deliveries.enqueue(session);
    deliveries.startRound();
    return served.splice(0).length;
  };
  assert.deepEqual([commit(3), commit(3), commit(300), commit(300), commit(300)], [3, 3, 300, 0, 0]);
  await clock.advance(300);
  assert.equal(served.length, 300);
});

test('deliveries: rests grow while changes keep coming, and begin again after a quiet one', async () => {
  const clock = new SimClock(0);
  const rounds = new Set<number>();
  const deliveries = new DeliveryScheduler<number>(clock, () => rounds.add(clock.monotonic()), 4);
  for (const at of [0, 50, 150, 350, 750, 2_000, 2_050]) {
    await clock.advance(at - clock.monotonic());
    for (let session = 0; session < 100; session++) deliveries.enqueue(session);
    deliveries.startRound();
  }
  await clock.advance(1_000);
  assert.deepEqual([...rounds], [0, 100, 300, 700, 1_100, 2_000, 2_100]);
});

test('deliveries: rests grow twice as far while commits come in masses', async () => {
  const clock = new SimClock(0);
  const rounds = new Set<number>();
  const deliveries = new DeliveryScheduler<number>(clock, () => rounds.add(clock.monotonic()), 4);
  for (let at = 0; at < 4_000; at += at < 2_000 ? 5 : 50) {
    await clock.advance(at - clock.monotonic());
    for (let session = 0; session < 100; session++) deliveries.enqueue(session);
    deliveries.startRound();
  }
  assert.deepEqual([...rounds], [0, 100, 300, 700, 1_500, 2_300, 3_100, 3_500, 3_900]);
});

test('deliveries: a long round lets other work run', async () => {
  let now = 0;
  const clock = { now: () => now, monotonic: () => now, after: () => () => undefined };
  const deliveries = new DeliveryScheduler<number>(clock, () => now++);
  for (let session = 0; session < 25; session++) deliveries.enqueue(session);
  deliveries.startRound();
  const ends = [now];
  while (now < 25) ends.push(await nextTurn().then(() => now));
  assert.deepEqual(ends, [10, 20, 25]);
});
