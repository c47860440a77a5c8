import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../../lib/clock.js';
import type { NodeInput } from '../../../proto/gen/swarm/v1/Node.js';
import { makeNode } from '../../../proto/objects.js';
import type { RaftMembership } from '../../../raft/membership.js';
import type { PeerStatus } from '../../../raft/progress.js';
import { storeWith } from '../../testing/store.js';
import { planMembershipStep, planManagerStatusChanges, pickSuccessor, type RaftGroupState } from './plan.js';

const HEARD: PeerStatus = { match: 90, isNear: true, isOnProbation: false, silentTicks: 1 };
const SILENT: PeerStatus = { match: 90, isNear: true, isOnProbation: false, silentTicks: 100 };
/** How a new leader first sees every member. */
const UNPROVEN: PeerStatus = { match: 0, isNear: true, isOnProbation: false, silentTicks: 0 };

const manager = (id: string, status?: Partial<NonNullable<NodeInput['manager_status']>>): NodeInput => ({
  id,
  spec: { role: 'manager' },
  manager_status: { addr: `${id}:1`, reachability: 'reachable', ...status },
});
const worker = (id: string, wasManager = false): NodeInput => ({
  ...(wasManager ? manager(id) : { id }),
  spec: { role: 'worker' },
});

/** `a` leads. */
async function factsOf(
  nodes: readonly NodeInput[],
  membership: RaftMembership,
  peers: Record<string, PeerStatus>,
  addrs: Record<string, string> = {},
): Promise<RaftGroupState> {
  const changes = nodes.map((node) => ({ action: 'create', kind: 'node', object: makeNode(node) }) as const);
  const { view } = await storeWith(new SimClock(), changes);
  const addressOf = (id: string): string | undefined => addrs[id];
  return { self: 'a', membership, peers: new Map(Object.entries(peers)), view, findAddress: addressOf };
}
const remove = (id: string): object => ({ kind: 'change', change: { kind: 'remove', id } });

test('members: nothing to do when the group consists of exactly the managers', async () => {
  const nodes = [manager('a'), manager('b'), worker('w')];
  const facts = await factsOf(nodes, { members: ['a', 'b'] }, { b: HEARD });
  assert.equal(planMembershipStep(facts), undefined);
  assert.deepEqual(planManagerStatusChanges(facts), []);
});

test('members: a learner that has caught up and answers becomes a voter', async () => {
  const step = async (peer: PeerStatus) =>
    planMembershipStep(await factsOf([manager('a'), manager('b')], { members: ['a'], learners: ['b'] }, { b: peer }));
  assert.deepEqual(await step(HEARD), { kind: 'change', change: { kind: 'voter', id: 'b' } });
  assert.equal(await step(SILENT), undefined);
  assert.equal(await step(UNPROVEN), undefined);
  assert.equal(await step({ ...HEARD, isNear: false }), undefined, 'it lacks too much');
  assert.equal(await step({ ...HEARD, isOnProbation: true }), undefined, 'it may not answer in time');
});

test('members: demoted and removed nodes leave one at a time, first those that do not answer', async () => {
  const nodes = [manager('a'), worker('b', true), manager('d')];
  const facts = await factsOf(nodes, { members: ['a', 'b', 'c', 'd'] }, { b: HEARD, c: SILENT, d: HEARD });
  assert.deepEqual(planMembershipStep(facts), remove('c'));
  assert.deepEqual(planMembershipStep({ ...facts, membership: { members: ['a', 'b', 'd'] } }), remove('b'));
  assert.equal(
    planMembershipStep({ ...facts, membership: { members: ['a'], outgoing: ['a', 'b'] } }),
    undefined,
    'still joint',
  );
});

test('members: a leader that must leave hands over to the voter that answers and has most of the log', async () => {
  const nodes = [worker('a', true), manager('b'), manager('c'), manager('d')];
  const peers = {
    b: { match: 95, isNear: true, isOnProbation: false, silentTicks: 2 },
    c: { match: 99, isNear: true, isOnProbation: false, silentTicks: 2 },
    d: { match: 100, isNear: true, isOnProbation: false, silentTicks: 60 },
  };
  const facts = await factsOf(nodes, { members: ['a', 'b', 'c', 'd'] }, peers);
  assert.deepEqual(planMembershipStep(facts), { kind: 'hand-over', to: 'c' });
  assert.equal(pickSuccessor(facts), 'c');
});

test('members: a leader stays while no other can follow it, and the last voter stays forever', async () => {
  const alone = await factsOf([worker('a', true)], { members: ['a'] }, {});
  assert.equal(planMembershipStep(alone), undefined);
  const lonely = await factsOf([worker('a', true), manager('b')], { members: ['a', 'b'] }, { b: SILENT });
  assert.equal(planMembershipStep(lonely), undefined);
  const learner = { members: ['a'], learners: ['b'] };
  const follower = await factsOf([worker('a', true), manager('b')], learner, { b: HEARD });
  assert.deepEqual(
    planMembershipStep(follower),
    { kind: 'change', change: { kind: 'voter', id: 'b' } },
    'first it gets a vote',
  );
});

/** Returns what is stored about `b`, a manager that was last seen as `before`. */
async function reachabilityOf(before: 'unknown' | 'unreachable' | 'reachable', peer?: PeerStatus): Promise<unknown> {
  const nodes = [manager('a'), manager('b', { reachability: before })];
  const facts = await factsOf(nodes, { members: ['a', 'b'] }, peer ? { b: peer } : {});
  const [change] = planManagerStatusChanges(facts);
  return change?.kind === 'node' ? change.object.manager_status?.reachability : before;
}

test('reachability: by silence, with a gap between the two limits so that it does not flap', async () => {
  assert.equal(
    await reachabilityOf('reachable', { match: 5, isNear: true, isOnProbation: false, silentTicks: 29 }),
    'reachable',
  );
  assert.equal(
    await reachabilityOf('reachable', { match: 5, isNear: true, isOnProbation: false, silentTicks: 30 }),
    'unreachable',
  );
  assert.equal(
    await reachabilityOf('unreachable', { match: 5, isNear: true, isOnProbation: false, silentTicks: 11 }),
    'unreachable',
  );
  assert.equal(
    await reachabilityOf('unreachable', { match: 5, isNear: true, isOnProbation: false, silentTicks: 10 }),
    'reachable',
  );
});

test('reachability: a new manager is not reachable before it can have a vote', async () => {
  assert.equal(await reachabilityOf('unknown', { ...HEARD, isOnProbation: true }), 'unknown');
  assert.equal(await reachabilityOf('unknown', HEARD), 'reachable');
});

test('reachability: a new leader keeps the stored value until it knows better', async () => {
  assert.equal(await reachabilityOf('unreachable', UNPROVEN), 'unreachable');
  assert.equal(await reachabilityOf('reachable', UNPROVEN), 'reachable');
  assert.equal(await reachabilityOf('reachable'), 'unreachable', 'one that is not in the group is not reachable');
  assert.equal(await reachabilityOf('unknown'), 'unknown');
});

test('status: cleared when a worker has left the group, written for a member, with the address that it reports', async () => {
  const nodes = [manager('a'), worker('b', true), worker('c', true), { ...manager('d'), manager_status: null }];
  const peers = { b: HEARD, d: HEARD };
  const facts = await factsOf(nodes, { members: ['a', 'b', 'd'] }, peers, { a: 'a:2', d: 'd:7' });
  const changed = planManagerStatusChanges(facts).map(({ object }) => object as ReturnType<typeof makeNode>);
  assert.deepEqual(
    changed.map(({ id, status, manager_status }) => [
      ...[id, status.addr],
      ...[manager_status?.addr, manager_status?.reachability],
    ]),
    [
      ['a', 'a', 'a:2', 'reachable'],
      ['c', '', undefined, undefined],
      ['d', 'd', 'd:7', 'reachable'],
    ],
  );
});
