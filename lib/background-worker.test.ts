import assert from 'node:assert/strict';
import test from 'node:test';
import { BackgroundWorker, type NextRun } from './background-worker.js';
import { Backoff } from './backoff.js';
import { SimClock, sleep, type Millis } from './clock.js';
import { SeededRandom } from './random.js';

const RETRY = { first: 1_000, most: 60_000 };

/** Creates a worker whose runs take `duration`, and end with `results` in turn. `runs` has their start times. */
function createWorker(results: (NextRun | 'retry' | Error)[], duration: Millis = 0, signal?: AbortSignal) {
  const clock = new SimClock(0);
  const runs: Millis[] = [];
  const run = async (): Promise<NextRun | 'retry'> => {
    runs.push(clock.monotonic());
    if (duration > 0) await sleep(clock, duration);
    const result = results.shift() ?? 'idle';
    if (result instanceof Error) throw result;
    return result;
  };
  const backoff = new Backoff({ ...RETRY, random: new SeededRandom(1) });
  return { clock, runs, worker: new BackgroundWorker({ clock, run, backoff, ...(signal && { signal }) }) };
}

test('background worker: each run decides when the next is due, counted from its end', async () => {
  const { clock, runs, worker } = createWorker([100, 'now', 'idle'], 10);
  worker.start(5);
  await clock.advance(50);
  assert.equal(worker.isIdle, false);
  await clock.advance(10_000);
  assert.deepEqual(runs, [5, 115, 125]);
  assert.equal(worker.isIdle, true);
});

test('background worker: ignores wakes before its start, and a second start', async () => {
  const { clock, runs, worker } = createWorker([]);
  await worker.wakeAndWait();
  worker.start('idle').start();
  await clock.advance(1_000);
  assert.deepEqual(runs, []);
});

test('background worker: wakes share a run, which begins after the caller has returned and replaces the delay', async () => {
  const { clock, runs, worker } = createWorker([]);
  worker.start(100);
  await clock.advance(30);
  worker.wake();
  worker.wake();
  assert.equal(runs.length, 0);
  await clock.advance(1_000);
  assert.deepEqual(runs, [30]);
});

test('background worker: wakes during a run cause exactly one more, for which a caller can wait', async () => {
  const { clock, runs, worker } = createWorker([500], 10);
  worker.start();
  await clock.advance(5);
  worker.wake();
  const endedAt = worker.wakeAndWait().then(() => clock.monotonic());
  await clock.advance(1_000);
  assert.deepEqual(runs, [0, 10]);
  assert.equal(await endedAt, 20);
});

test('background worker: retries back off; `now` keeps the backoff, and a success resets it', async () => {
  const { clock, runs, worker } = createWorker(['retry', 'retry', 'now', 'retry', 7, 'retry']);
  const expected = new Backoff({ ...RETRY, random: new SeededRandom(1) });
  const delays = [expected.next(), expected.next(), 0, expected.next(), 7];
  expected.reset();
  delays.push(expected.next());
  worker.start();
  await clock.advance(60_000);
  assert.deepEqual(
    runs.slice(1).map((at, index) => at - (runs[index] ?? NaN)),
    delays,
  );
});

test('background worker: a stop cancels the delay, and nothing runs afterwards', async () => {
  const { clock, runs, worker } = createWorker([100]);
  worker.start();
  await clock.advance(10);
  await worker.stop();
  assert.equal(clock.next(), undefined);
  await worker.start().wakeAndWait();
  assert.deepEqual(runs, [0]);
});

test('background worker: a stop aborts the signal, waits for the run, and drops a pending wake', async () => {
  for (const isWoken of [true, false]) {
    const { clock, runs, worker } = createWorker([100], 10);
    worker.start();
    await clock.advance(5);
    if (isWoken) worker.wake();
    const stoppedAt = worker.stop().then(() => clock.monotonic());
    assert.equal(worker.signal.aborted, true);
    await clock.advance(5);
    assert.deepEqual([await stoppedAt, runs, clock.next()], [10, [0], undefined]);
  }
});

test("background worker: its owner's signal stops it, also if that is already aborted", async () => {
  for (const isEarly of [true, false]) {
    const stop = new AbortController();
    if (isEarly) stop.abort();
    const [byOption, byCall] = [createWorker([100], 0, stop.signal), createWorker([100])];
    byOption.worker.start();
    const running = byCall.worker.runUntil(stop.signal);
    await byCall.clock.advance(0);
    stop.abort();
    await running;
    for (const { clock, runs } of [byOption, byCall])
      assert.deepEqual([runs, clock.next()], [isEarly ? [] : [0], undefined]);
  }
});

test('background worker: an error goes to the caller who waits, and the next wake still runs', async () => {
  const { runs, worker } = createWorker([new Error('broken')]);
  await assert.rejects(worker.start('idle').wakeAndWait(), /broken/);
  await worker.wakeAndWait();
  assert.equal(runs.length, 2);
});

test('background worker: an error for which nobody waits is an unhandled rejection, also during a stop', async (t) => {
  const listeners = process.listeners('unhandledRejection');
  const unhandled: unknown[] = [];
  process.removeAllListeners('unhandledRejection').on('unhandledRejection', (error) => unhandled.push(error));
  t.after(() => {
    process.removeAllListeners('unhandledRejection');
    for (const listener of listeners) process.on('unhandledRejection', listener);
  });
  const errors = [new Error('first'), new Error('second')];
  const { clock, worker } = createWorker([...errors], 10);
  await Promise.all([worker.start().settled(), clock.advance(20)]);
  worker.wake();
  await clock.advance(5);
  await Promise.all([worker.stop(), clock.advance(5)]);
  assert.deepEqual(unhandled, errors);
});
