import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { hasCode, SwarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { Agent, change, newNode, newTask, report } from '../../testing/dispatcher.js';
import { inNetwork, network, Told } from '../../testing/networks.js';
import { addrOf, sessionGroup } from '../../testing/session-group.js';

const names = (count: number): string[] => Array.from({ length: count }, (_, i) => `n${i + 1}`);
const welcomes = ({ got }: Agent): number => got.filter(({ welcome }) => welcome).length;
const sentTo = ({ ended }: Agent): string | undefined => (ended instanceof SwarmError ? ended.leader : undefined);

test('relays: a follower serves a session from its own store, and the leader stores the statuses', async () => {
  const { clock, store, member, join } = await sessionGroup(['n1'], newTask('a', 'n1', 'assigned'));
  const agent = await join('n1', 'm2');
  agent.session.receive(report(1, ['a', 'running']));
  await clock.advance(0);
  assert.equal(store().view.tasks.get('a')?.status.state, 'running');
  assert.equal(agent.got.at(-1)?.status_ack?.sequence, 1);
  await change(store(), 'a', { desired_state: 'shutdown' });
  assert.deepEqual(agent.assignments, ['full 1 +a:running', 'increment 2 +a:shutdown']);
  assert.ok(member('m1').sendTo('n1', { tunnel_request: { id: 'x' } }));
  await clock.advance(0);
  assert.equal(agent.got.at(-1)?.tunnel_request?.id, 'x');
});

test('relays: a follower that lags sends no full set until it has what the leader had', async () => {
  const { store, faults, catchUp, join } = await sessionGroup(['n1']);
  faults.lags.add('m2');
  await store().update(() => [newTask('a', 'n1', 'running')]);
  const agent = await join('n1', 'm2');
  assert.deepEqual(agent.got, []);
  catchUp('m2', Infinity);
  assert.deepEqual(agent.assignments, ['full 1 +a:running']);
});

test('relays: sessions outlive an election, and their agents are asked to repeat what they have said', async () => {
  const { lead, pass, down, store, join } = await sessionGroup(names(3), newTask('a', 'n3', 'assigned'));
  const agents = [await join('n1', 'm1'), await join('n2', 'm2'), await join('n3', 'm3')];
  await lead(undefined);
  await pass(2_000);
  const { index } = (await lead('m2'), store().view);
  await pass(30_000);
  assert.deepEqual(
    agents.map((agent) => [agent.ended, welcomes(agent), agent.assignments.length]),
    Array.from(agents, () => [undefined, 2, 1]),
  );
  assert.deepEqual([down(), store().view.index], [[], index]);
});

test('relays: a farewell reaches the next leader too', async () => {
  const { lead, pass, down, join } = await sessionGroup(['n1']);
  const agent = await join('n1', 'm3');
  await lead(undefined);
  agent.session.receive({
    farewell: { why: 'its daemon was stopped', returns: true, leaves: false, keeps_containers: false },
  });
  await lead('m2');
  agent.session.onClose();
  await pass(15_000);
  assert.deepEqual(down(), []);
});

for (const fault of ['cut', 'lags'] as const)
  test(`relays: a follower that ${fault === 'cut' ? 'is cut off' : 'lags'} sends its agents away in time`, async () => {
    const { faults, pass, down, store, member, join } = await sessionGroup(names(2));
    const [one] = [await join('n1', 'm2'), await join('n2', 'm2')];
    faults[fault].add('m2');
    await store().update(() => [newTask('a', 'n1', 'assigned')]);
    await pass(4_000);
    assert.equal(sentTo(one), addrOf('m1'));
    assert.throws(() => new Agent(member('m2').sessions, 'n1'), { code: 'RAFT_NOT_LEADER' });
    await pass(3_000);
    assert.deepEqual(down(), []);
    await join('n1', 'm3');
    await pass(8_000);
    assert.deepEqual(down(), ['n2']);
  });

test('relays: a follower that is only slow keeps its agents', async () => {
  const { faults, pass, store, catchUp, join } = await sessionGroup(['n1']);
  const agent = await join('n1', 'm2');
  faults.lags.add('m2');
  for (const id of names(20)) await store().update(() => [newTask(id, 'n1', 'assigned')]);
  for (let second = 0; second < 10; second++) {
    catchUp('m2', 1);
    await pass(1_000);
  }
  assert.deepEqual([agent.ended, agent.assignments.length], [undefined, 11]);
});

test('relays: in a large cluster, a follower keeps its agents while a new leader is slow to answer', async () => {
  const { faults, pass, store, lead, join, down } = await sessionGroup(['n1']);
  for (let more = 0; more < 1_000; more += 200)
    await store().update(() => names(200).map((id) => newNode(`${more}${id}`, 'down')));
  const agent = await join('n1', 'm2');
  await lead('m3');
  faults.cut.add('m3');
  await pass(27_000);
  assert.equal(agent.ended, undefined);
  await pass(4_000);
  assert.deepEqual([sentTo(agent), down()], [addrOf('m3'), []], 'in time to find another manager');
});

test('relays: in a large cluster, a follower keeps its agents through a long election, and while commits are late', async () => {
  const { faults, pass, store, lead, join, catchUp } = await sessionGroup(['n1']);
  for (let more = 0; more < 1_000; more += 200)
    await store().update(() => names(200).map((id) => newNode(`${more}${id}`, 'down')));
  const agent = await join('n1', 'm2');
  await lead(undefined);
  await pass(8_000);
  await lead('m3');
  await pass(1_000);
  faults.lags.add('m2');
  await store().update(() => [newTask('a', 'n1', 'assigned')]);
  await pass(8_000);
  catchUp('m2', Infinity);
  await pass(1_000);
  assert.deepEqual([agent.ended, agent.assignments.length], [undefined, 2]);
});

test('relays: late managers keep their agents through a slow election, unless they are cut off', async () => {
  const { faults, pass, lead, join } = await sessionGroup(names(2));
  const [one, two] = [await join('n1', 'm2'), await join('n2', 'm3')];
  faults.delay = 1_000;
  faults.cut.add('m3');
  await lead(undefined);
  await pass(6_000);
  assert.ok(hasCode(two.ended, 'RAFT_NOT_LEADER'));
  await pass(20_000);
  await lead('m1');
  await pass(20_000);
  assert.equal(one.ended, undefined);
});

test('relays: the agents of a stalled manager are suspect, and keep their sessions if it continues', async () => {
  const { faults, pass, store, member, join } = await sessionGroup(names(3));
  const [agent] = [await join('n1', 'm2'), await join('n2', 'm1'), await join('n3', 'm1')];
  const reason = (): string => must(store().view.nodes.get('n1'), 'n1').status.reason_code;
  faults.delay = 500;
  faults.stalled.add('m2');
  await pass(10_000);
  assert.equal(reason(), 'unreachable');
  faults.stalled.delete('m2');
  await pass(1_000);
  assert.deepEqual([reason(), agent.ended, member('m1').dispatcher.sessions.open], ['', undefined, 3]);
});

test('relays: a follower whose link the leader refuses sends all agents there at once', async () => {
  const { faults, lead, member, join } = await sessionGroup(['n1']);
  const agent = await join('n1', 'm2');
  faults.refusing.add('m3');
  await lead('m3');
  assert.equal(sentTo(agent), addrOf('m3'));
  await member('m2').sessions.waitUntilReady(new AbortController().signal);
  assert.throws(() => new Agent(member('m2').sessions, 'n1'), { leader: addrOf('m3') });
});

test('relays: a manager that has left the group ends its sessions, although its store does not show that', async () => {
  const { clock, store, faults, join } = await sessionGroup(['n1']);
  const agent = await join('n1', 'm2');
  faults.lags.add('m2');
  await store().update(({ nodes }) => [
    { action: 'update', kind: 'node', object: { ...must(nodes.get('m2'), 'm2'), manager_status: null } },
  ]);
  await clock.advance(0);
  assert.equal(sentTo(agent), addrOf('m1'));
});

test('relays: a new session ends the one at another manager, and a forgotten one never ends the new one', async () => {
  const { faults, lead, pass, down, agents, join } = await sessionGroup(['n1']);
  const first = await join('n1', 'm2');
  const second = await join('n1', 'm3');
  assert.ok(hasCode(first.ended, 'SESSION_REPLACED'));

  faults.cut.add('m3');
  const third = await join('n1', 'm2');
  assert.equal(second.ended, undefined, 'its manager has not heard of that');
  faults.cut.delete('m3');
  await lead('m2');
  assert.ok(second.ended && third.ended, 'the leader cannot tell which of the two the agent uses');
  agents.clear();
  await join('n1', 'm2');
  await pass(10_000);
  assert.deepEqual(down(), []);
});

test('relays: nobody is declared down while the nodes of a lost manager still arrive', async () => {
  const { faults, pass, down, join } = await sessionGroup(names(60));
  for (const [at, id] of names(60).entries()) await join(id, at < 8 ? 'm2' : at % 2 ? 'm1' : 'm3');
  faults.cut.add('m2');
  await pass(6_000);
  for (const id of names(7)) {
    await pass(2_000);
    await join(id, 'm3');
    assert.deepEqual(down(), []);
  }
  await pass(3_000);
  assert.deepEqual(down(), ['n8']);
});

test('relays: a tenth of the nodes is declared down at once, a third slowly, and not if it returns', async () => {
  const { pass, down, agents, join } = await sessionGroup(names(60));
  const all: Agent[] = [];
  for (const [at, id] of names(60).entries()) all.push(await join(id, `m${1 + (at % 3)}`));
  const silence = (count: number): void => all.splice(0, count).forEach((agent) => agents.delete(agent));
  silence(6);
  await pass(3_000);
  assert.equal(down().length, 6);
  silence(18);
  await pass(12_000);
  assert.equal(down().length, 6);
  await pass(2_000);
  assert.equal(down().length, 8);
  const waiting = names(24).filter((id) => !down().includes(id));
  for (const id of waiting) await join(id, 'm1');
  await pass(20_000);
  assert.equal(down().length, 8);
});

test('relays: the leader spreads sessions over the managers, and moves no node twice', async () => {
  const { pass, down, join } = await sessionGroup(names(90));
  const at = new Map<string, [string, Agent]>();
  for (const id of names(90)) at.set(id, ['m1', await join(id, 'm1')]);
  let moves = 0;
  for (let step = 0; step < 30; step++) {
    await pass(500);
    for (const [id, [, agent]] of at) {
      const to = sentTo(agent)?.replace(':2377', '');
      if (to === undefined) continue;
      moves++;
      at.set(id, [to, await join(id, to)]);
    }
  }
  const counts = ['m1', 'm2', 'm3'].map((id) => [...at.values()].filter(([manager]) => manager === id).length);
  assert.deepEqual([counts, moves, down()], [[30, 30, 30], 60, []]);
});

async function withTwoTasks() {
  const tasks = [inNetwork('a', 'n1', 'running', ['10.0.7.2']), inNetwork('b', 'n2', 'running', ['10.0.7.3'])];
  const group = await sessionGroup(names(2), network('7', 7), ...tasks);
  const [one, two] = [new Told(await group.join('n1', 'm2')), new Told(await group.join('n2', 'm3'))];
  const mayStop = (): boolean => one.agent.assignments.some((each) => each.endsWith('+a:shutdown'));
  return { ...group, one, two, mayStop };
}

test('relays: a stop order waits for the nodes of a manager that lags, also through an election', async () => {
  const { store, faults, catchUp, lead, pass, one, two, mayStop } = await withTwoTasks();
  two.acknowledge();
  faults.lags.add('m3');
  await change(store(), 'a', { desired_state: 'shutdown' });
  one.acknowledge();
  await pass(1_000);
  await lead('m2');
  faults.lags.clear();
  catchUp('m3', Infinity);
  await pass(1_000);
  assert.deepEqual([two.serving(), mayStop()], [['b'], false]);
  two.acknowledge();
  await pass(3_000);
  assert.ok(mayStop());
});

test('relays: a stop order waits for a node that searches for another manager', async () => {
  const { store, member, pass, join, one, mayStop } = await withTwoTasks();
  member('m3').sessions.stop();
  await pass(500);
  await change(store(), 'a', { desired_state: 'shutdown' });
  one.acknowledge();
  await pass(1_000);
  const again = new Told(await join('n2', 'm1'));
  await pass(2_000);
  assert.ok(!mayStop());
  again.acknowledge();
  await pass(3_000 + limits.endpoint_settle_ms);
  assert.ok(mayStop());
});

for (const lags of [false, true])
  test(`relays: a manager that ${lags ? 'lags and ' : ''}links during a withdrawal confirms it before the timeout`, async () => {
    const { store, faults, catchUp, member, pass, join, one, mayStop } = await withTwoTasks();
    member('m3').sessions.stop();
    const two = new Told(await join('n2', 'm1'));
    two.acknowledge();
    if (lags) faults.lags.add('m3');
    await change(store(), 'a', { desired_state: 'shutdown' });
    one.acknowledge();
    await pass(500);
    member('m3').sessions.start();
    await pass(500);
    catchUp('m3', Infinity);
    await pass(500);
    assert.ok(!mayStop());
    two.acknowledge();
    await pass(3_000);
    assert.ok(mayStop());
  });

test('relays: another manager continues the network records from the position of the agent', async () => {
  const { store, join, pass, two } = await withTwoTasks();
  const position = must(two.agent.got.at(-1)?.assignments?.network_position, 'a position');
  const keysAfter = async (offered: typeof position) => {
    const { networks, resumes_networks } = must((await join('n2', 'm1', offered)).got.at(-1)?.assignments, 'a set');
    return [resumes_networks, networks?.update_endpoints.map(({ key }) => key), networks?.remove_endpoints];
  };
  two.agent.session.onClose();
  await store().update(({ tasks }) => [
    { action: 'remove', kind: 'task', object: must(tasks.get('a'), 'a') },
    inNetwork('c', 'n1', 'running', ['10.0.7.4']),
  ]);
  assert.deepEqual(await keysAfter(position), [true, ['c/7'], ['a/7']]);
  const whole = [false, ['b/7', 'c/7'], []];
  assert.deepEqual(await keysAfter({ ...position, source: 'a swarm before its restore' }), whole);
  assert.deepEqual(await keysAfter({ ...position, groups: [...position.groups, 'of-others'] }), whole);
  assert.deepEqual(await keysAfter({ ...position, index: 1e6 }), whole);
  for (const id of ['x', 'y']) {
    await pass(60_000);
    await store().update(() => [newTask(id, 'n1', 'pending')]);
  }
  assert.deepEqual((await keysAfter(position))[0], false, 'the removal is forgotten');
});

test('relays: a cluster that grows gives its agents a longer period, and more time for a connection', async () => {
  const { store, pass, join } = await sessionGroup(['n1']);
  const agent = await join('n1', 'm2');
  for (let more = 0; more < 600; more += 200)
    await store().update(() => names(200).map((id) => newNode(`${more}${id}`, 'down')));
  await pass(500);
  const { heartbeat_period, connect_patience, return_within } = must(
    agent.got.findLast(({ welcome }) => welcome)?.welcome,
    'one',
  );
  assert.deepEqual([heartbeat_period, connect_patience, return_within], [6e9, 2_000, 1_510]);
});

test('relays: nodes need not confirm a new task, but a stop order waits until they have confirmed its withdrawal', async () => {
  const { store, pass, one, two } = await withTwoTasks();
  const needsAck = (): boolean[] =>
    two.agent.got.flatMap(({ assignments }) => (assignments?.networks ? [!assignments.needs_no_ack] : []));
  const mayStop = (): boolean => one.agent.assignments.some((each) => each.endsWith('+c:shutdown'));
  two.acknowledge();
  await store().update(() => [inNetwork('c', 'n1', 'assigned', ['10.0.7.4'])]);
  await change(store(), 'c', { status: { ...must(store().view.tasks.get('c'), 'c').status, state: 'running' } });
  assert.deepEqual(
    [needsAck(), two.serving().sort()],
    [
      [true, false, false],
      ['a', 'b', 'c'],
    ],
  );
  await change(store(), 'c', { desired_state: 'shutdown' });
  one.acknowledge();
  await pass(1_000);
  assert.deepEqual([needsAck().at(-1), mayStop()], [true, false]);
  const withdrawal = must(two.agent.got.findLast(({ assignments }) => assignments)?.assignments, 'assignments');
  await store().update(() => [inNetwork('d', 'n1', 'assigned', ['10.0.7.5'])]);
  await pass(2_000);
  assert.deepEqual([needsAck().at(-1), mayStop()], [false, false]);
  two.agent.session.receive({ network_ack: { sequence: withdrawal.sequence, err: '' } });
  await pass(3_000 + limits.endpoint_settle_ms);
  assert.ok(mayStop());
});
