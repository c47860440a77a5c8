import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../lib/clock.js';
import { SAMPLE_INTERVAL } from '../../model/usage/use.js';
import type { AgentMessageInput } from '../../proto/gen/swarm/v1/AgentMessage.js';
import { SampleOutbox } from './outbox.js';

function setUp() {
  const clock = new SimClock();
  const sent: AgentMessageInput[] = [];
  const line = { isBehind: false, areManagersLate: false, send: (message: AgentMessageInput) => sent.push(message) };
  const outbox = new SampleOutbox(line, clock);
  /** Returns the ages, in seconds, of what was sent meanwhile. */
  const measure = async (times: number): Promise<number[]> => {
    for (let i = 0; i < times; i++) {
      await clock.advance(SAMPLE_INTERVAL);
      outbox.add({ host: { use: {}, engine_disk: null, state_disk: null }, tasks: [] }, clock.monotonic());
    }
    return sent.splice(0).map(({ sample }) => Number(sample?.age) / 1000);
  };
  return { line, outbox, measure };
}

test('outbox: a new session gets the last three minutes, once', async () => {
  const { outbox, measure } = setUp();
  assert.deepEqual(await measure(30), []);
  outbox.handleSessionStarted();
  assert.deepEqual(
    await measure(1),
    Array.from({ length: 18 }, (_, i) => 170 - 10 * i),
  );
  assert.deepEqual(await measure(2), [0, 0]);
  outbox.handleSessionEnded();
  assert.deepEqual(await measure(1), []);
});

test('outbox: a session that is behind gets nothing until it has caught up', async () => {
  const { line, outbox, measure } = setUp();
  outbox.handleSessionStarted();
  await measure(3);
  line.isBehind = true;
  assert.deepEqual(await measure(2), []);
  line.isBehind = false;
  assert.deepEqual(await measure(1), [20, 10, 0]);
});

test('outbox: managers that are late get no old samples', async () => {
  const { line, outbox, measure } = setUp();
  await measure(5);
  line.areManagersLate = true;
  outbox.handleSessionStarted();
  assert.deepEqual(await measure(2), [0, 0]);
});
