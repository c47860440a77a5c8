import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../lib/clock.js';
import { silentLog } from '../lib/log.js';
import { ShortcomingMonitor } from './shortcomings.js';

const HOUR = 3_600_000;

/** Watches a host. `looks` are the results of the checks, and `told` records the calls of `onChange`. */
function watched(looks: (string[] | Error)[], { isConnected = true } = {}) {
  const clock = new SimClock();
  const stop = new AbortController();
  const told: unknown[] = [];
  const look = () => {
    const found = looks.shift() ?? [];
    return found instanceof Error ? Promise.reject(found) : Promise.resolve(found.map((line) => ({ line })));
  };
  const onChange = () => told.push(shortcomings.lines);
  const shortcomings: ShortcomingMonitor = new ShortcomingMonitor({
    findShortcomings: look,
    onChange,
    clock,
    log: silentLog,
  });
  const running = shortcomings.watch(stop.signal);
  if (isConnected) shortcomings.handleSessionStarted();
  const end = async () => {
    stop.abort();
    await running;
  };
  return { clock, told, shortcomings, end };
}

test('shortcomings: reported when they change; checked each hour, also after a check that failed', async () => {
  const looks = [['nft: does not run'], ['nft: does not run'], new Error('no such program'), []];
  const { clock, told, end } = watched(looks);
  for (const left of [3, 2, 1, 0]) {
    await clock.advance(left < 3 ? HOUR : 0);
    assert.equal(looks.length, left);
  }
  assert.deepEqual(told, [['nft: does not run'], []]);
  await end();
});

test('shortcomings: checked at once on request, and again after an hour', async () => {
  const looks = [[], ['conntrack: does not run'], []];
  const { clock, told, shortcomings, end } = watched(looks);
  await clock.advance(1_000);
  shortcomings.recheck();
  await clock.advance(0);
  assert.deepEqual(told, [['conntrack: does not run']]);
  await clock.advance(HOUR);
  assert.deepEqual([told.length, looks.length], [2, 0]);
  await end();
});

test('shortcomings: the first check waits for a session, but only for two seconds', async () => {
  for (const getsSession of [true, false]) {
    const looks = [[], []];
    const { clock, shortcomings, end } = watched(looks, { isConnected: false });
    await clock.advance(1_999);
    assert.equal(looks.length, 2);
    if (getsSession) shortcomings.handleSessionStarted();
    await clock.advance(getsSession ? 0 : 1);
    assert.equal(looks.length, 1);
    shortcomings.handleSessionStarted();
    await clock.advance(5_000);
    assert.equal(looks.length, 1);
    await end();
  }
});

test('shortcomings: a fault counts after a second check, and ends within a minute of its cure', async () => {
  const [clock, stop] = [new SimClock(), new AbortController()];
  const fault = { code: 'engine_rules_missing', text: 'flushed', detail: '', advice: '' } as const;
  let found = [{ line: 'flushed', fault }];
  const look = () => Promise.resolve(found);
  const shortcomings = new ShortcomingMonitor({
    findShortcomings: look,
    onChange: () => undefined,
    clock,
    log: silentLog,
  });
  const running = shortcomings.watch(stop.signal);
  await clock.advance(5_000);
  assert.deepEqual([shortcomings.lines, shortcomings.faults], [['flushed'], []]);
  await clock.advance(10_000);
  assert.deepEqual(shortcomings.faults, [fault]);
  found = [];
  await clock.advance(60_000);
  assert.deepEqual(shortcomings.faults, []);
  stop.abort();
  await running;
});
