import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SingleFlight } from './single-flight.js';

/** Returns a SingleFlight whose runs end on request. */
function singleFlight() {
  const ends: ((error?: Error) => void)[] = [];
  let begun = 0;
  const it = new SingleFlight(() => {
    const number = ++begun;
    return new Promise<number>((resolve, reject) => {
      ends.push((error) => (error ? reject(error) : resolve(number)));
    });
  });
  return { it, begun: () => begun, end: (error?: Error) => ends.shift()?.(error) };
}
const aMoment = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

test('single flight: simultaneous callers share a run, callers during a run get the next one, and runs never overlap', async () => {
  const { it, begun, end } = singleFlight();
  const first = [it.request(), it.request()];
  assert.equal(begun(), 0);
  await aMoment();
  const second = [it.request(), it.request()];
  await aMoment();
  assert.equal(begun(), 1);
  end();
  assert.deepEqual(await Promise.all(first), [1, 1]);
  await aMoment();
  assert.equal(begun(), 2);
  end();
  assert.deepEqual(await Promise.all(second), [2, 2]);
});

test('single flight: the callers of a failed run get its error, and the next run begins', async () => {
  const { it, end } = singleFlight();
  const first = it.request();
  await aMoment();
  const second = it.request();
  end(new Error('the engine is away'));
  await assert.rejects(first, /the engine is away/);
  await aMoment();
  end();
  assert.equal(await second, 2);
});

test('single flight: settled waits for all requested runs, whether they have started or not', async () => {
  const { it, end } = singleFlight();
  await it.settled();
  const seen: string[] = [];
  it.request().catch(() => seen.push('first'));
  await aMoment();
  void it.request().then(() => seen.push('second'));
  const settled = it.settled().then(() => seen.push('settled'));
  end(new Error('no'));
  await aMoment();
  assert.deepEqual(seen, ['first']);
  end();
  await settled;
  assert.deepEqual(seen, ['first', 'second', 'settled']);
});
