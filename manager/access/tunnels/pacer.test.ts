import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import test from 'node:test';
import { SimClock, sleep } from '../../../lib/clock.js';
import { mapConcurrently } from '../../../lib/map-concurrently.js';
import { TransferPacer } from './pacer.js';

const PIECE = Buffer.alloc(250_000);

/** Copies of different sizes share a link with an endless queue, four at a time. */
async function relay(mbit: number, roundTrip: number, copies: number) {
  const clock = new SimClock(0);
  const pacer = new TransferPacer(clock);
  let [freeAt, busy, longestWait] = [0, 0, 0];
  const wait = (): number => Math.max(0, freeAt - clock.monotonic());
  const done = mapConcurrently([...Array(copies).keys()], 4, async (index) => {
    const data = Array<Buffer>(Math.round((mbit * (30 + 5 * index)) / copies)).fill(PIECE);
    for await (const { length } of pacer.pace(data, () => sleep(clock, wait() + roundTrip))) {
      const time = length / (mbit * 125);
      freeAt = clock.monotonic() + wait() + time;
      busy += time;
      longestWait = Math.max(longestWait, wait());
    }
  });
  await clock.advance(1e7);
  await done;
  return { use: busy / freeAt, longestWait };
}

for (const [mbit, roundTrip, copies] of [
  [10, 2, 1],
  [10, 20, 12],
  [100, 150, 1],
  [100, 30, 12],
  [1000, 1, 4],
] as const)
  test(`pacer: ${copies} copies fill ${mbit} Mbit/s at ${roundTrip} ms, and no heartbeat waits for an election timeout`, async (t) => {
    const { use, longestWait } = await relay(mbit, roundTrip, copies);
    t.diagnostic(`use ${use.toFixed(2)}, longest wait ${longestWait.toFixed(0)} ms`);
    assert.ok(use > 0.9 && longestWait < 400);
  });

test('pacer: all bytes arrive, whenever pings begin to fail, and a few bytes cost none', async () => {
  const pacer = new TransferPacer(new SimClock());
  const data = [randomBytes(700_000), Buffer.alloc(0), randomBytes(3)];
  for (let left of [0, 2, 5, Infinity]) {
    const ping = () => (left-- > 0 ? Promise.resolve() : Promise.reject(new Error('no tunnel')));
    assert.ok(Buffer.concat(data).equals(await buffer(pacer.pace(data, ping))));
  }
  await buffer(pacer.pace([randomBytes(10_000)], () => assert.fail('a ping')));
});
