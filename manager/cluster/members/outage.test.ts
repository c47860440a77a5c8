import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../../lib/clock.js';
import { hasCode, swarmError, type ErrorCode, type SwarmError } from '../../../lib/errors.js';
import { silentLog } from '../../../lib/log.js';
import { makeCluster } from '../../../proto/objects.js';
import { localStore } from '../../testing/store.js';
import { readBarrierWithDiagnosis } from './outage.js';

type Surroundings = Parameters<typeof readBarrierWithDiagnosis>[0];

/**
 * Returns the error of a call at manager `a`, whose log has `members` in the group, when the leader gives it `answer`.
 */
async function refusal(
  members: string[],
  answer: SwarmError,
  readBarrier: SwarmError,
  store = localStore(new SimClock()),
): Promise<unknown> {
  const surroundings = {
    group: {
      status: () => ({ id: 'a', membership: { members, outgoing: [], learners: [] } }),
      readBarrier: () => Promise.reject(readBarrier),
    },
    view: store.view,
    dialer: { identity: { current: { nodeId: 'a' } } },
    joinClient: { requestJoin: () => Promise.reject(answer) },
    log: silentLog,
  } as unknown as Surroundings;
  return readBarrierWithDiagnosis(surroundings).catch((error: unknown) => error);
}

test('managers that do not answer may be locked', async () => {
  const store = localStore(new SimClock());
  const refused = async (): Promise<string> => String(await refusal(['a', 'b'], unreachable, noLeader, store));
  assert.match(
    await refused(),
    /missing: b\. If commands work on another manager, check the network of this one\. Otherwise start the missing managers, or wait/,
  );
  const spec = { encryption_config: { auto_lock_managers: true } };
  await store.update(() => [{ action: 'create', kind: 'cluster', object: makeCluster({ id: 'c', spec }) }]);
  assert.match(
    await refused(),
    /start the missing managers and run "swarm unlock" on each of them \(autolock is on\), or/,
  );
});

const noLeader = swarmError('RAFT_NO_QUORUM', { seconds: 2 });
const unreachable = swarmError('UNREACHABLE', { addr: 'b:1', detail: 'refused' });
const refusals: [what: string, members: string[], answer: SwarmError, code: ErrorCode][] = [
  ['its log says that it is out', ['b'], unreachable, 'NOT_A_MANAGER'],
  ['only the others know that it is out', ['a'], swarmError('MANAGER_EXPELLED', { id: 'a' }), 'NOT_A_MANAGER'],
  [
    'it was demoted since',
    ['a'],
    swarmError('ROLE_REFUSED', { method: 'Membership.Join', needed_role: 'manager', id: 'a', role: 'worker' }),
    'NOT_A_MANAGER',
  ],
  ['there is no leader yet', ['a'], unreachable, 'RAFT_NO_QUORUM'],
];
for (const [what, members, answer, code] of refusals) {
  test(`a manager that cannot serve gives the reason: ${what}`, async () => {
    const error = await refusal(members, answer, noLeader);
    assert.ok(hasCode(error, code), String(error));
  });
}
