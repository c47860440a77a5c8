import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock, type Clock } from '../../../lib/clock.js';
import { HeartbeatMonitor } from './heartbeat-monitor.js';

function setUp() {
  const inner = new SimClock();
  const state = { stalled: 0, isHostUp: false };
  const clock: Clock = {
    now: () => inner.now() + state.stalled,
    monotonic: () => inner.monotonic() + state.stalled,
    after: (ms, fn) => inner.after(ms, fn),
  };
  const events: string[] = [];
  const monitor = new HeartbeatMonitor({
    clock,
    ping: () => undefined,
    isHostResponsive: () => Promise.resolve(state.isHostUp),
    onSilent: () => events.push('silent'),
    onRecovered: () => events.push('recovered'),
    onLost: (_, { isHostGone }) => events.push(isHostGone ? 'gone' : 'hung'),
  });
  monitor.watch('n1', 2_500);
  /** Returns the events of that time. */
  const pass = async (ms: number): Promise<string> => {
    await inner.advance(ms);
    return events.splice(0).join();
  };
  return { monitor, state, pass };
}

test('heartbeat monitor: what has arrived at the end of the grace period is read first', async () => {
  const { monitor, pass } = setUp();
  await pass(2_500); // timers fire before sockets are read
  monitor.recordHeartbeat('n1');
  assert.equal(await pass(2_549), '');
  assert.equal(await pass(1), 'gone');
});

test('heartbeat monitor: a stall of this process does not count against its peers', async () => {
  const { state, pass } = setUp();
  await pass(1_000);
  state.stalled = 60_000;
  assert.equal(await pass(250 + 2_549), '');
  assert.equal(await pass(1), 'gone');
});

test('heartbeat monitor: a silent peer keeps its connection while its host answers, for up to five minutes', async () => {
  const { monitor, state, pass } = setUp();
  state.isHostUp = true;
  assert.equal(await pass(200_000), 'silent');
  monitor.recordHeartbeat('n1');
  assert.equal(await pass(299_000), 'recovered,silent');
  assert.equal(await pass(2_000), 'hung');
});

test('heartbeat monitor: the host of a silent peer may die later', async () => {
  const { state, pass } = setUp();
  state.isHostUp = true;
  await pass(10_000);
  state.isHostUp = false;
  assert.equal(await pass(500), 'gone');
});

test('heartbeat monitor: a silent peer gets a new grace period too, and its extra time when it recovers', async () => {
  const { monitor, state, pass } = setUp();
  state.isHostUp = true;
  assert.equal(await pass(10_000), 'silent');
  monitor.watch('n1', 25_000, 5_000);
  monitor.recordHeartbeat('n1');
  assert.equal(await pass(30_000), 'recovered');
  assert.equal(await pass(50), 'silent');
});
