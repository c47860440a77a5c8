import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock, sleep } from './clock.js';
import { KeyedMutex } from './keyed-mutex.js';

test('keyed mutex: work waits only for earlier work with one of its keys, even if that fails', async () => {
  const [clock, mutex] = [new SimClock(), new KeyedMutex()];
  const start = clock.monotonic();
  const run = (keys: string[], fails = false): Promise<number> =>
    mutex.run(keys, async () => {
      await sleep(clock, 10);
      if (fails) throw new Error('failed');
      return clock.monotonic() - start;
    });
  const failed = assert.rejects(run(['a'], true), /failed/);
  const ends = Promise.all([run(['b']), run(['a', 'b']), run(['b', 'a']), run(['c'])]);
  await clock.advance(100);
  await failed;
  assert.deepEqual(await ends, [10, 20, 30, 10]);
});
