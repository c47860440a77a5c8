import assert from 'node:assert/strict';
import test from 'node:test';
import { Backoff } from '../lib/backoff.js';
import { swarmError } from '../lib/errors.js';
import { SeededRandom } from '../lib/random.js';
import { assertEvery } from '../lib/testing/every.js';
import { ManagerPicker, type ConnectionOutcome } from './manager-picker.js';

const dead = (addr: string): ConnectionOutcome => ({
  addr,
  reason: swarmError('UNREACHABLE', { addr, detail: 'refused' }),
  connectedAfter: undefined,
  duration: 0,
});
const notLeader = (leader?: string): ConnectionOutcome => ({
  addr: 'a',
  reason: swarmError('RAFT_NOT_LEADER', { hint: '' }, leader === undefined ? {} : { leader }),
  connectedAfter: 1,
  duration: 0,
});
const lostAfter = (duration: number, addr = 'a'): ConnectionOutcome => ({ ...dead(addr), connectedAfter: 1, duration });

/** Follows the route for `steps` steps. Each manager answers as in `answers`. Pauses are "...". */
function walk(
  route: ManagerPicker,
  known: string[],
  answers: (addr: string) => ConnectionOutcome,
  steps: number,
): string {
  const path: string[] = [];
  for (let i = 0; i < steps; i++) {
    const step = route.next(known);
    path.push('pause' in step ? '...' : step.addr);
    if (!('pause' in step)) route.recordOutcome({ ...answers(step.addr), addr: step.addr });
  }
  return path.join(' ');
}
const fresh = (seed = 1): ManagerPicker =>
  new ManagerPicker(new Backoff({ first: 200, most: 5_000, random: new SeededRandom(1) }), new SeededRandom(seed));

test('route: tries all known managers one after the other, with a pause only between rounds', () => {
  assert.equal(walk(fresh(), ['a', 'b', 'c'], dead, 9), 'a b c ... a b c ... a');
  assert.equal(walk(fresh(), [], dead, 2), '... ...');
});

test('route: the leader that a manager names is next, even if it was unknown', () => {
  assert.equal(
    walk(fresh(), ['a', 'b', 'c'], () => notLeader('c'), 2),
    'a c',
  );
  assert.equal(
    walk(fresh(), ['a'], (addr) => (addr === 'a' ? notLeader('z') : dead(addr)), 5),
    'a z ... a z',
  );
});

test('route: managers that name each other are tried once in each round', () => {
  const loop = (addr: string): ConnectionOutcome => notLeader(addr === 'a' ? 'b' : 'a');
  assert.equal(walk(fresh(), ['a', 'b', 'c'], loop, 8), 'a b c ... a b c ...');
});

test('route: after a lost session tries the other managers at once, then the lost one', () => {
  const route = fresh();
  const answers = new Map([['a', lostAfter(60_000)]]);
  assert.equal(
    walk(route, ['a', 'b', 'c'], (addr) => answers.get(addr) ?? dead(addr), 1),
    'a',
  );
  assert.equal(walk(route, ['a', 'b', 'c'], dead, 4), 'b c a ...');
  assert.equal(walk(route, ['a', 'b', 'c'], dead, 3), 'a b c', 'the next round goes by the list again');
});

test('route: sessions that end as soon as they begin do not prevent pauses', () => {
  assert.equal(
    walk(fresh(), ['a', 'b'], () => lostAfter(999), 6),
    'a b ... a b ...',
  );
  assert.equal(
    walk(fresh(), ['a', 'b'], () => lostAfter(1_000), 4),
    'a b a b',
  );
});

test('route: pauses grow to a limit, and are short again after a session', () => {
  const route = fresh();
  const pauses = Array.from({ length: 24 }, () => route.next([])).map((step) => ('pause' in step ? step.pause : NaN));
  assertEvery(pauses, (pause, i) => pause >= Math.min(2_500, 100 * 2 ** i) && pause <= Math.min(5_000, 200 * 2 ** i));
  route.next(['a']);
  route.recordOutcome(lostAfter(5_000));
  assert.ok(!('pause' in route.next(['a'])));
  route.recordOutcome(dead('a'));
  const step = route.next(['a']);
  assert.ok('pause' in step && step.pause <= 200);
});

test('route: a connection may take a second, and longer after each round without any manager', () => {
  const timeouts = (answers: (addr: string) => ConnectionOutcome): number[] => {
    const route = fresh();
    return Array.from({ length: 12 }).flatMap(() => {
      const step = route.next(['a']);
      if ('pause' in step) return [];
      route.recordOutcome(answers(step.addr));
      return [step.connectTimeout];
    });
  };
  assert.deepEqual(timeouts(dead), [1_000, 2_000, 4_000, 8_000, 8_000, 8_000]);
  assert.deepEqual(
    timeouts(() => notLeader()),
    [1_000, 1_000, 1_000, 1_000, 1_000, 1_000],
  );
});

test('route: the agents of a lost manager spread over the others, with the patience that it has asked for', () => {
  const firsts = Array.from({ length: 20 }, (_, seed) => {
    const route = fresh(seed);
    route.requestedConnectTimeout = 3_000;
    walk(route, ['a', 'b', 'c'], () => lostAfter(60_000), 1);
    return JSON.stringify(route.next(['a', 'b', 'c']), ['addr', 'connectTimeout']);
  });
  assert.deepEqual([...new Set(firsts)].sort(), [
    '{"addr":"b","connectTimeout":3000}',
    '{"addr":"c","connectTimeout":3000}',
  ]);
});

test('route: the agents of a lost manager spread over the time that it has named, and no other waits', () => {
  const waitAfter = (ended: ConnectionOutcome, seed = 1, returnWithin = 3_000): number =>
    Object.assign(fresh(seed), { returnWithin }).recordOutcome(ended);
  const waits = Array.from({ length: 100 }, (_, seed) => waitAfter(lostAfter(5_000), seed));
  const [first, last] = [Math.min(...waits), Math.max(...waits)];
  assert.ok(first >= 1_500 && first < 1_700 && last > 2_800 && last <= 3_000, `${first} to ${last}`);
  assert.ok(waitAfter({ ...notLeader(), duration: 5_000 }) >= 1_500);
  const renewed = { ...lostAfter(5_000), reason: swarmError('SESSION_RENEWED', { why: 'no heartbeat came in time' }) };
  assert.deepEqual([waitAfter(dead('a')), waitAfter(renewed), waitAfter(lostAfter(5_000), 1, 0)], [0, 0, 0]);
});
