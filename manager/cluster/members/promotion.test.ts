/** A single manager gets a second one. Raft's cores and the leader's plan run in virtual ticks. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../../lib/clock.js';
import { makeNode } from '../../../proto/objects.js';
import { PROBATION_TICKS_MAX } from '../../../raft/probation.js';
import { Group } from '../../../raft/testing/group.js';
import { storeWith } from '../../testing/store.js';
import { planMembershipStep } from './plan.js';

const ENTRY_BYTES = 400;
/** As often as the leader's loop checks. */
const PLAN_TICKS = 5;

interface Scenario {
  /** The length of the log that the new manager gets. */
  entries: number;
  /** For how many ticks the new manager's thread is blocked when it has applied this many entries. */
  stallAfter?: (applied: number) => number;
  /** Whether the leader appends an entry in each tick. */
  isLoaded?: boolean;
}

/** Returns the tick at which the new manager got its vote. It applies at most two entries in a tick. */
async function promote({ entries, stallAfter = () => 0, isLoaded = false }: Scenario): Promise<number> {
  const nodes = ['a', 'b'].map((id) => makeNode({ id, spec: { role: 'manager' } }));
  const { view } = await storeWith(
    new SimClock(),
    nodes.map((object) => ({ action: 'create', kind: 'node', object })),
  );
  const timing = { electionTicks: 8, heartbeatTicks: 1, restTicks: 9 };
  const group = new Group(1, { ...timing, applyBytesMax: ENTRY_BYTES, inflightAppendsMax: 64, trailingEntries: 1000 });
  group.add('a', ['a']);
  group.join('b');
  const [leader, learner] = [group.member('a').core, group.member('b')];
  const deliver = (id: string): void => {
    const messages = group.network.filter(({ to }) => to === id);
    group.network = group.network.filter(({ to }) => to !== id);
    for (const message of messages) group.member(id).core.step(message);
  };
  const runLeader = (): void => {
    deliver('a');
    while (leader.hasReady) group.process('a');
  };
  const append = (): void => {
    leader.propose(Buffer.alloc(ENTRY_BYTES, 'x'));
    runLeader();
  };
  leader.campaign();
  runLeader();
  for (let i = 0; i < entries; i++) append();
  leader.changeMembers([{ kind: 'learner', id: 'b' }]);

  let stalledUntil = 0;
  let promotedAt: number | undefined;
  for (let tick = 0; tick < 1500; tick++) {
    leader.tick();
    assert.equal(leader.role, 'leader', `at tick ${tick}, after the promotion at ${promotedAt}`);
    if (isLoaded) append();
    if (tick >= stalledUntil) learner.core.tick();
    for (let turn = 0; turn < 2; turn++) {
      runLeader();
      if (tick < stalledUntil) continue;
      deliver('b');
      const before = learner.lines.length;
      if (learner.core.hasReady) group.process('b');
      if (learner.lines.length > before) stalledUntil = tick + stallAfter(learner.lines.length);
    }
    runLeader();
    if (tick % PLAN_TICKS !== 0) continue;
    const { membership, peers = new Map() } = leader;
    const step = planMembershipStep({ self: 'a', membership, peers, view, findAddress: () => undefined });
    if (step?.kind !== 'change') continue;
    leader.changeMembers([step.change]);
    promotedAt = tick;
  }
  assert.deepEqual(learner.core.membership.members, ['a', 'b']);
  return promotedAt ?? assert.fail('it never got a vote');
}

test('promotion: a manager that has stored the log, and stalls much later while it applies it, costs no leader', async () => {
  await promote({ entries: 400, stallAfter: (applied) => (applied === 350 ? 100 : 0) });
});

test('promotion: neither does one that stalls right after it has caught up', async () => {
  await promote({ entries: 400, stallAfter: (applied) => (applied === 400 ? 100 : 0) });
});

test('promotion: a manager that keeps up gets its vote under constant writes', async () => {
  const tick = await promote({ entries: 200, isLoaded: true });
  assert.ok(tick <= 200 + PROBATION_TICKS_MAX + 4 * PLAN_TICKS, `at tick ${tick}`);
});

test('promotion: with a short log, a manager gets its vote at once', async () => {
  const tick = await promote({ entries: 2 });
  assert.ok(tick <= 2 * PLAN_TICKS, `at tick ${tick}`);
});
