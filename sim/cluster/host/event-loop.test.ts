import assert from 'node:assert/strict';
import test from 'node:test';
import { runAtEndOfTurn, sleep } from '../../../lib/clock.js';
import { ClusterClock } from '../clock.js';
import { EventLoop } from './event-loop.js';

test('sim: a suspended process handles nothing, and then catches up in the order of Node.js', async () => {
  const clock = new ClusterClock();
  const loop = new EventLoop(clock);
  const events: string[] = [];
  const note = (what: string): void => void events.push(`${what} at ${Math.floor(clock.monotonic())}`);
  clock.after(1_000, loop.suspend());
  clock.after(500, loop.suspend());
  clock.after(100, () => loop.handle(() => note('packet')));
  void loop.receive(sleep(clock, 200)).then(() => note('result'));
  loop.clock.after(300, () => {
    note('timer');
    cancelOverdue();
    runAtEndOfTurn(() => note('end of turn'));
  });
  const cancelOverdue = loop.clock.after(400, () => note('cancelled timer'));

  await clock.advance(5_000);
  assert.deepEqual(events, ['timer at 1000', 'packet at 1000', 'result at 1000', 'end of turn at 1000']);
});

test('sim: a process that is killed while it is suspended handles nothing more', async () => {
  const clock = new ClusterClock();
  const loop = new EventLoop(clock);
  let isHandled = false;
  clock.after(1_000, loop.suspend());
  loop.handle(() => (isHandled = true));
  clock.after(500, () => loop.end());

  await clock.advance(5_000);
  assert.equal(isHandled, false);
});
