import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { silentLog } from '../../../lib/log.js';
import { SeededRandom } from '../../../lib/random.js';
import type { RaftMembership } from '../../../raft/membership.js';
import { ObservableValue } from '../../../raft/observable.js';
import { waitUntilExpelled } from './expulsion.js';

/** The manager "a" has followed "b" for a while. The others would tell it that it was removed. */
async function startFollower() {
  const clock = new SimClock();
  const leader = new ObservableValue<string | undefined>('b');
  const membership = new ObservableValue<RaftMembership>({ members: ['a', 'b', 'c'] });
  const stopping = new AbortController();
  const outcomes: boolean[] = [];
  const group: Parameters<typeof waitUntilExpelled>[0]['group'] = {
    group: 'g',
    status: () => ({
      ...{ id: 'a', role: 'follower', commit: 1, membership: membership.value },
      ...(leader.value !== undefined && { leader: leader.value }),
    }),
    onLeader: (listener) => leader.subscribe(listener),
    onMembership: (listener) => membership.subscribe(listener),
  };
  void waitUntilExpelled({
    ...{ group, clock, random: new SeededRandom(1), log: silentLog, signal: stopping.signal },
    joinClient: { requestJoin: () => Promise.reject(swarmError('NODE_REMOVED', { id: 'a' })) },
  }).then((isExpelled) => outcomes.push(isExpelled));
  await clock.advance(10_000);
  return { clock, leader, membership, stopping, outcomes };
}

test('expulsion: a member with a leader sets no timer, and can be stopped', async () => {
  const { clock, stopping, outcomes } = await startFollower();
  assert.equal(clock.next(), undefined);
  stopping.abort();
  await clock.advance(0);
  assert.deepEqual(outcomes, [false]);
});

test('expulsion: a member asks after 2 s without a leader, but not after a short election', async () => {
  const { clock, leader, outcomes } = await startFollower();
  leader.set(undefined);
  await clock.advance(1_000);
  leader.set('c');
  await clock.advance(10_000);
  assert.deepEqual(outcomes, []);
  leader.set(undefined);
  await clock.advance(2_000);
  assert.deepEqual(outcomes, [true]);
});

test('expulsion: a member whose log shows its removal asks although it knows a leader', async () => {
  const { clock, membership, outcomes } = await startFollower();
  membership.set({ members: ['b', 'c'] });
  await clock.advance(500);
  assert.deepEqual(outcomes, [true]);
});
