import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { hasCode, SwarmError, swarmError } from '../../../lib/errors.js';
import { FEATURE_LEVEL } from '../../../lib/version.js';
import { makeCluster, makeNode } from '../../../proto/objects.js';
import type { Node } from '../../../proto/types.js';
import type { MemoryStore } from '../../store/memory-store.js';
import type { StoreChange } from '../../store/types.js';
import { Agent, change, cluster, hello, newNode, newTask, report } from '../../testing/dispatcher.js';

const OTHER = '10.0.0.2:2377';

function leaderIn(error: unknown): string | undefined {
  assert.ok(error instanceof SwarmError && error.code === 'RAFT_NOT_LEADER', String(error));
  return error.leader;
}
async function changeNode(store: MemoryStore, id: string, fields: Partial<Node>): Promise<void> {
  await store.update((view) => [
    { action: 'update', kind: 'node', object: { ...must(view.nodes.get(id), id), ...fields } },
  ]);
}
const newManager = (id: string): StoreChange => ({
  action: 'create',
  kind: 'node',
  object: makeNode({
    id,
    status: { state: 'ready' },
    manager_status: { addr: `${id}:2377`, reachability: 'reachable' },
  }),
});

test('fail-over: no agent gets a full set before the lead is confirmed, and it then gets the latest state', async () => {
  const { clock, store, raft, join } = await cluster(newTask('a', 'n1', 'running'));
  (await join('n1')).session.onClose();
  let confirm = (): void => assert.fail('the barrier was not asked for');
  raft.barrier = () => new Promise((resolve) => (confirm = resolve));
  const agent = await join('n1'); // unchanged: nothing to store
  assert.deepEqual(agent.got, []);
  await change(store, 'a', { desired_state: 'shutdown' });
  confirm();
  await clock.advance(0);
  assert.deepEqual(agent.assignments, ['full 1 +a:shutdown']);
});

test('a status is stored even if it reaches the leader before that has applied the assignment', async () => {
  const { clock, store, raft, join } = await cluster(newTask('a', '', 'pending'));
  const agent = await join('n1');
  let catchUp = (): void => undefined;
  raft.barrier = () => new Promise((resolve) => (catchUp = resolve));
  agent.session.receive(report(1, ['a', 'running']));
  await clock.advance(0);
  await change(store, 'a', { node_id: 'n1' });
  catchUp();
  await clock.advance(0);
  assert.equal(store.view.tasks.get('a')?.status.state, 'running');
});

test('fail-over: a former leader sends out nothing, and names the new leader', async () => {
  const { clock, raft, fatal, dispatcher, join } = await cluster(newTask('a', 'n1', 'running'));
  raft.barrier = () => Promise.reject(swarmError('RAFT_NO_QUORUM', { seconds: 4 }));
  const alone = await join('n1');
  await clock.advance(1_000);
  assert.deepEqual(alone.got, []);
  assert.ok(hasCode(alone.ended, 'RAFT_NO_QUORUM'));

  let refuse: (error: Error) => void = () => undefined;
  raft.barrier = () => new Promise((_, reject) => (refuse = reject));
  const late = await join('n1');
  raft.leads(OTHER);
  await dispatcher.stop();
  refuse(swarmError('RAFT_NO_QUORUM', { seconds: 4 }));
  await clock.advance(60_000);
  assert.deepEqual(late.got, []);
  assert.equal(leaderIn(late.ended), OTHER);
  assert.deepEqual(fatal, []);
});

test('fail-over: an agent that connects during an election is answered at its end, or sent on after a second', async () => {
  const { clock, sessions, dispatcher } = await cluster();
  const outcome = (): { over: boolean } => {
    const wait = { over: false };
    void sessions.waitUntilReady(new AbortController().signal).then(() => (wait.over = true));
    return wait;
  };
  const atOnce = outcome();
  await clock.advance(0);
  assert.ok(atOnce.over, 'this one leads');
  await dispatcher.stop();
  await clock.advance(0);

  const here = outcome();
  await clock.advance(300);
  assert.ok(!here.over);
  dispatcher.start();
  await clock.advance(0);
  assert.ok(here.over);

  await dispatcher.stop();
  await clock.advance(0);
  const nobody = outcome();
  await clock.advance(999);
  assert.ok(!nobody.over);
  await clock.advance(1);
  assert.ok(nobody.over);
});

test('fail-over: nothing waits for an agent that has left during an election', async () => {
  const { clock, sessions, dispatcher } = await cluster();
  await dispatcher.stop();
  await clock.advance(0);
  const gone = new AbortController();
  const over = sessions.waitUntilReady(gone.signal);
  gone.abort();
  await over;
  await sessions.waitUntilReady(gone.signal);
});

test('fail-over: agents receive all managers and their role, and again when one of these changes', async () => {
  const { store, managers, join } = await cluster();
  const [one, two] = [await join('n1'), await join('n2')];
  const told = (agent: Agent) =>
    agent.got.flatMap(({ managers }) => (managers ? [{ addrs: managers.addrs, role: managers.role }] : []));
  assert.deepEqual(told(one), [{ addrs: ['10.0.0.9:2377'], role: 'worker' }]);
  const { spec } = must(store.view.nodes.get('n1'), 'n1');
  await changeNode(store, 'n1', { spec: { ...spec, role: 'manager' } });
  assert.deepEqual(told(one).at(-1), { addrs: ['10.0.0.9:2377'], role: 'manager' });
  assert.equal(told(two).length, 1, 'another node’s role is no news');
  managers.push(OTHER);
  await changeNode(store, 'n1', { manager_status: { leader: false, reachability: 'reachable', addr: OTHER } });
  assert.deepEqual(told(one).at(-1), { addrs: managers, role: 'manager' });
  assert.deepEqual(told(two).at(-1), { addrs: managers, role: 'worker' });
  await changeNode(store, 'n1', { spec }); // to be demoted, but still a manager until the group has removed it
  assert.equal(told(one).length, 3);
  managers.pop();
  await changeNode(store, 'n1', { manager_status: null });
  assert.deepEqual(told(one).at(-1), { addrs: managers, role: 'worker' });
});

test('fail-over: removing a manager and another node in one transaction does not disturb the other sessions', async () => {
  const manager_status = { leader: false, reachability: 'reachable', addr: OTHER } as const;
  const { store, fatal, managers, join } = await cluster(newNode('n3'));
  await changeNode(store, 'n1', { manager_status });
  const agents = [await join('n1'), await join('n2'), await join('n3')];
  managers.push('10.0.0.7:2377');
  await store.update(({ nodes }) =>
    ['n1', 'n2'].map((id) => ({ action: 'remove', kind: 'node', object: must(nodes.get(id), id) }) as const),
  );
  assert.deepEqual(
    agents.map(({ ended }) => hasCode(ended, 'NODE_REMOVED')),
    [true, true, false],
  );
  assert.deepEqual(agents[2]?.got.at(-1)?.managers?.addrs, managers);
  assert.deepEqual(fatal, []);
});

test('fail-over: under a new leader, an unchanged node and repeated reports change nothing', async () => {
  const { clock, store, dispatcher, stateOf, join } = await cluster(newTask('a', 'n1', 'assigned'));
  const before = await join('n1');
  before.session.receive(report(1, ['a', 'running']));
  await clock.advance(0);
  before.session.onClose();
  await dispatcher.stop();
  const { index } = store.view;
  dispatcher.start();
  await clock.advance(3_900);
  const after = await join('n1');
  after.session.receive(report(2, ['a', 'running']));
  await clock.advance(2_000);
  after.session.receive({ heartbeat: {} });
  await clock.advance(2_000);
  after.session.receive({ heartbeat: {} });
  await clock.advance(1_000);
  assert.equal(stateOf('n1'), 'ready');
  assert.ok(after.got.some(({ status_ack }) => status_ack?.sequence === 2));
  assert.equal([...store.view.tasks.values()][0]?.status.state, 'running');
  assert.deepEqual(
    [...store.view.nodes.values()].map(({ status }) => status.state),
    ['ready', 'down'],
  );
  assert.equal(store.view.index, index + 1, 'only n2, which nobody has heard of, was written');
});

test('fail-over: a short heartbeat period leaves agents the same time to find a new leader', async () => {
  const { clock, store, dispatcher, stateOf } = await cluster();
  await dispatcher.stop();
  await store.update(() => [
    { action: 'create', kind: 'cluster', object: makeCluster({ id: 'c', spec: { heartbeat_period: 2e8 } }) },
  ]);
  dispatcher.start();
  await clock.advance(6_999);
  assert.equal(stateOf('n1'), 'unknown');
  await clock.advance(1);
  assert.equal(stateOf('n1'), 'down');
});

test('fail-over: a manager whose host is gone gets no time to reconnect, and a stalled one gets the most', async () => {
  const nodes = [newManager('dead'), newManager('stalled'), newNode('worker', 'ready')];
  const { clock, probes, dispatcher, stateOf, keepAlive } = await cluster(...nodes, newNode('n3'));
  const after = async (ms: number): Promise<string> => {
    await clock.advance(ms);
    return ['dead', 'stalled', 'worker'].map(stateOf).join();
  };
  probes.set('stalled:2377', 'open');
  await dispatcher.stop();
  dispatcher.start();
  await keepAlive('n1', 'n2', 'n3');
  assert.equal(await after(2_499), 'ready,ready,ready');
  assert.equal(await after(1), 'down,ready,ready');
  assert.equal(await after(4_500), 'down,ready,down');
  assert.equal(await after(7_999), 'down,ready,down');
  assert.equal(await after(1), 'down,down,down');
});

test('fail-over: the silence of the last leader before the election counts against its node', async () => {
  const { clock, raft, dispatcher, stateOf } = await cluster(newManager('dead'));
  await dispatcher.stop();
  raft.silences.set('dead', 1_000);
  dispatcher.start();
  await clock.advance(1_499);
  assert.equal(stateOf('dead'), 'ready');
  await clock.advance(1);
  assert.equal(stateOf('dead'), 'down');
});

test('fail-over: a new leader notices when the host of a node that is down stops answering', async () => {
  const { clock, store, probes, dispatcher, join, keepAlive } = await cluster({
    action: 'create',
    kind: 'cluster',
    object: makeCluster({ id: 'c', feature_level: FEATURE_LEVEL }),
  });
  const status = () => must(store.view.nodes.get('n1'), 'n1').status;
  await keepAlive('n2');
  probes.set('10.0.0.1:2377', 'closed');
  (await join('n1')).session.onClose();
  await clock.advance(20_000);
  await dispatcher.stop();
  dispatcher.start();
  await clock.advance(20_000);
  assert.deepEqual([status().state, status().host_reachable], ['down', true]);
  probes.clear();
  await clock.advance(17_000);
  assert.deepEqual([status().state, status().host_reachable], ['down', false]);
});

for (const when of ['before', 'after'] as const) {
  test(`fail-over: a new node does not answer for the old node at its address, joined ${when} that is down`, async () => {
    const { clock, store, probes, join, keepAlive } = await cluster({
      action: 'create',
      kind: 'cluster',
      object: makeCluster({ id: 'c', feature_level: FEATURE_LEVEL }),
    });
    const status = () => must(store.view.nodes.get('n1'), 'n1').status;
    await keepAlive('n2');
    probes.set('10.0.0.1:2377', 'closed');
    (await join('n1')).session.onClose();
    await clock.advance(when === 'before' ? 100 : 20_000);
    assert.equal(status().host_reachable, when === 'after');
    const { addr } = status();
    const object = makeNode({ id: 'new', status: { state: 'ready', addr }, description: { data_path_addr: addr } });
    await store.update(() => [{ action: 'create', kind: 'node', object }]);
    await clock.advance(when === 'before' ? 20_000 : 500);
    assert.deepEqual([status().state, status().host_reachable], ['down', false]);
  });
}

test('fail-over: the host of an old node counts as up while the new node there reports its containers', async () => {
  const { clock, store, probes, join, keepAlive } = await cluster({
    action: 'create',
    kind: 'cluster',
    object: makeCluster({ id: 'c', feature_level: FEATURE_LEVEL }),
  });
  const status = () => must(store.view.nodes.get('n1'), 'n1').status;
  await keepAlive('n2');
  probes.set('10.0.0.1:2377', 'closed');
  (await join('n1')).session.onClose();
  await clock.advance(100);
  const { addr } = status();
  const createNewNode = (faults: { code: string }[]): Node =>
    makeNode({ id: 'new', status: { state: 'ready', addr }, description: { data_path_addr: addr, faults } });
  await store.update(() => [{ action: 'create', kind: 'node', object: createNewNode([{ code: 'former_swarm' }]) }]);
  await clock.advance(60_000);
  assert.deepEqual([status().state, status().host_reachable], ['down', true]);
  await changeNode(store, 'new', { description: createNewNode([]).description });
  await clock.advance(500);
  assert.equal(status().host_reachable, false);
});

test('fail-over: a node whose hello takes the manager long does not count as silent', async () => {
  const { clock, store, raft, sessions, stateOf } = await cluster(newNode('n3', 'ready'));
  let confirm = (): void => undefined;
  raft.barrier = () => new Promise((resolve) => (confirm = resolve));
  const agent = new Agent(sessions, 'n3');
  agent.session.receive(hello());
  await clock.advance(20_000);
  assert.equal(stateOf('n3'), 'ready');
  confirm();
  await clock.advance(2_549);
  assert.equal(agent.assignments.length, 1);
  assert.equal(stateOf('n3'), 'ready');
  await clock.advance(1);
  assert.equal(stateOf('n3'), 'down', 'from then on it must beat');
  assert.ok(store.view.nodes.get('n1'));
});
