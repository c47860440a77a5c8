import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { hasCode, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { LAST_RELEASE } from '../../../lib/version.js';
import { makeCluster, makeNodeDescription, makeTask } from '../../../proto/objects.js';
import type { Task, TaskState } from '../../../proto/types.js';
import { Agent, ADDR, change, cluster, hello, newNode, newTask, report } from '../../testing/dispatcher.js';

test('dispatcher: a hello makes the node ready and is answered with welcome, managers and a full set', async () => {
  const { store, join } = await cluster(
    newTask('a', 'n1', 'running'),
    newTask('b', 'n1', 'pending'),
    newTask('c', 'n2', 'running'),
  );
  const agent = await join('n1');
  const node = must(store.view.nodes.get('n1'), 'n1');
  assert.deepEqual([node.status.state, node.status.addr, node.description?.hostname], ['ready', ADDR, 'h']);
  assert.equal(agent.got[0]?.welcome?.heartbeat_period, 1e9);
  assert.deepEqual(agent.got[1]?.managers?.addrs, ['10.0.0.9:2377']);
  assert.deepEqual(agent.assignments, ['full 1 +a:running']);
});

test('dispatcher: increments contain assigned, changed and removed tasks, one increment for each commit', async () => {
  const { store, join } = await cluster(newTask('a', 'n1', 'running'), newTask('b', 'n1', 'pending'));
  const agent = await join('n1');
  await change(store, 'b', { status: makeTask({ status: { state: 'assigned' } }).status });
  await change(store, 'a', { desired_state: 'shutdown' });
  await store.update(() => [
    newTask('c', 'n1', 'assigned'),
    newTask('d', 'n1', 'assigned'),
    newTask('e', 'n2', 'assigned'),
  ]);
  await store.update((view) => [{ action: 'remove', kind: 'task', object: must(view.tasks.get('a'), 'a') }]);
  assert.deepEqual(agent.assignments, [
    'full 1 +a:running',
    'increment 2 +b:running',
    'increment 3 +a:shutdown',
    'increment 4 +c:running +d:running',
    'increment 5 -a',
  ]);
});

test('dispatcher: reports are stored only forwards and only for own tasks, and are acknowledged', async () => {
  const { clock, store, join } = await cluster(newTask('a', 'n1', 'assigned'), newTask('b', 'n2', 'assigned'));
  const agent = await join('n1');
  agent.session.receive(report(7, ['a', 'running'], ['b', 'running'], ['unknown', 'running']));
  await clock.advance(0);
  agent.session.receive(report(8, ['a', 'preparing']));
  await clock.advance(0);
  assert.deepEqual(
    [...store.view.tasks.values()].map((task) => `${task.id} ${task.status.state}`),
    ['a running', 'b assigned'],
  );
  const acks = agent.got.flatMap(({ status_ack }) => (status_ack ? [status_ack.sequence] : []));
  assert.deepEqual(acks, [7, 8]);
  assert.deepEqual(agent.assignments, ['full 1 +a:running'], 'an agent does not get its own word back');
});

test('dispatcher: the reason for stopping a task stays until its node reports one', async () => {
  const { clock, store, join } = await cluster(newTask('a', 'n1', 'running'));
  const agent = await join('n1');
  const { status } = must(store.view.tasks.get('a'), 'a');
  const errors: (string | undefined)[] = [];
  for (const desired_state of ['running', 'shutdown'] as const) {
    await change(store, 'a', { desired_state, status: { ...status, err: 'node no longer fits' } });
    agent.session.receive(report(errors.length, ['a', desired_state]));
    await clock.advance(0);
    errors.push(store.view.tasks.get('a')?.status.err);
  }
  assert.deepEqual(errors, ['', 'node no longer fits']);
});

test('dispatcher: a task that ends after its stop order counts as stopped, but the finished work of a job still counts', async () => {
  const { clock, store, join } = await cluster(newTask('a', 'n1', 'running'), newTask('b', 'n1', 'running'));
  const agent = await join('n1');
  const endOf = async (id: string, state: TaskState, fields: Partial<Task>): Promise<string | undefined> => {
    await change(store, id, fields);
    agent.session.receive(report(1, [id, state]));
    await clock.advance(0);
    return store.view.tasks.get(id)?.status.state;
  };
  assert.equal(await endOf('a', 'failed', { desired_state: 'shutdown' }), 'shutdown');
  assert.equal(await endOf('a', 'failed', {}), 'shutdown', 'also when its node says so again');
  assert.equal(await endOf('b', 'complete', { desired_state: 'shutdown', job_iteration: { index: 1 } }), 'complete');
});

test('dispatcher: a task that is prepared ahead of its turn cannot fail', async () => {
  const { clock, store, join } = await cluster(newTask('a', 'n1', 'assigned'));
  const agent = await join('n1');
  await change(store, 'a', { desired_state: 'ready', prepared_ahead: true });
  agent.session.receive(report(1, ['a', 'rejected']));
  await clock.advance(0);
  assert.equal(store.view.tasks.get('a')?.status.state, 'shutdown');
});

test('dispatcher: reports that arrive during a commit share the next one, across all sessions', async () => {
  const tasks = [1, 2, 3, 4].map((i) => newTask(`t${i}`, i % 2 ? 'n1' : 'n2', 'assigned'));
  const { clock, store, join } = await cluster(...tasks);
  const [one, two] = [await join('n1'), await join('n2')];
  const sizes: number[] = [];
  store.watch(({ events }) => sizes.push(events.length));
  one.session.receive(report(1, ['t1', 'preparing']));
  await Promise.resolve();
  await Promise.resolve();
  two.session.receive(report(1, ['t2', 'running'], ['t4', 'running']));
  one.session.receive(report(2, ['t1', 'running'], ['t3', 'running']));
  await clock.advance(0);
  assert.deepEqual(sizes, [1, 4]);
});

test('dispatcher: a report that could not be stored ends the session instead of being acknowledged', async () => {
  const { clock, store, join } = await cluster(newTask('a', 'n1', 'assigned'));
  const agent = await join('n1');
  store.update = () => Promise.reject(swarmError('RAFT_NOT_LEADER', { hint: '' }));
  agent.session.receive(report(1, ['a', 'running']));
  await clock.advance(1_000); // in which another leader would have taken the session
  assert.ok(hasCode(agent.ended, 'RAFT_NOT_LEADER'));
  assert.ok(!agent.got.some(({ status_ack }) => status_ack));
});

test('dispatcher: a node is down after five heartbeats if its host is gone, and later if only its daemon has ended', async () => {
  const { clock, stateOf, join, keepAlive } = await cluster(newNode('n3'), newNode('n4'));
  await keepAlive('n3', 'n4');
  const [one, two] = [await join('n1'), await join('n2')];
  two.session.onClose(); // a firewall drops the probes, but only a host that is up closes a connection
  await clock.advance(2_549); // 2.5 s, and the time to read what has arrived
  assert.deepEqual([stateOf('n1'), stateOf('n2')], ['ready', 'ready']);
  await clock.advance(1);
  assert.deepEqual([stateOf('n1'), stateOf('n2')], ['down', 'ready']);
  assert.ok(hasCode(one.ended, 'SESSION_RENEWED'));
  await clock.advance(12_400);
  assert.equal(stateOf('n2'), 'ready');
  await clock.advance(250);
  assert.equal(stateOf('n2'), 'down');
  await join('n1');
  assert.equal(stateOf('n1'), 'ready');
});

test('dispatcher: a connection that has timed out is no sign that its host is up', async () => {
  const { clock, stateOf, join, keepAlive } = await cluster();
  await keepAlive('n2');
  const agent = await join('n1');
  agent.hasTimedOut = true; // with a long heartbeat period, that comes before the end of the grace period
  agent.session.onClose();
  await clock.advance(2_500);
  assert.equal(stateOf('n1'), 'down');
});

test('dispatcher: a node whose kernel answers is shown as busy, unless it hangs for long', async () => {
  const { clock, store, join, keepAlive } = await cluster();
  await keepAlive('n2');
  const status = () => {
    const { state, message } = must(store.view.nodes.get('n1'), 'n1').status;
    return `${state} ${message.split(':')[0] ?? ''}`.trim();
  };
  const agent = await join('n1', () => Promise.resolve(true));
  await clock.advance(2_549);
  assert.equal(status(), 'ready');
  assert.deepEqual(agent.got.at(-1), { heartbeat: { delay: 0 } }, 'its system has something to acknowledge');
  await clock.advance(1);
  assert.equal(status(), 'ready busy');
  await clock.advance(5_000);
  agent.session.receive({ heartbeat: {} });
  await clock.advance(0);
  assert.equal(status(), 'ready');
  await clock.advance(16_000);
  assert.equal(status(), 'down heartbeat failure');
  assert.ok(hasCode(agent.ended, 'SESSION_RENEWED'), 'no stop of a task waits for it');
});

test('dispatcher: a node that has recovered is not shown as busy forever if that cannot be stored', async () => {
  const { clock, store, join } = await cluster();
  const message = (): string => must(store.view.nodes.get('n1'), 'n1').status.message;
  const agent = await join('n1', () => Promise.resolve(true));
  await clock.advance(5_000);
  assert.match(message(), /^busy/);
  const update = store.update.bind(store);
  store.update = () => Promise.reject(swarmError('RAFT_TRANSFERRING', { to: 'm2' })); // a transfer that will fail
  agent.session.receive({ heartbeat: {} });
  await clock.advance(0);
  store.update = update;
  assert.ok(hasCode(agent.ended, 'RAFT_TRANSFERRING'), 'it comes back, and then says how it is');
  await join('n1');
  assert.equal(message(), '');
});

test('dispatcher: a node that goes down gives the reason, if it can', async () => {
  const { clock, store, join } = await cluster();
  const agent = await join('n1');
  agent.session.receive({
    farewell: { why: 'its container engine does not answer', returns: false, leaves: false, keeps_containers: false },
  });
  await clock.advance(5_000);
  const { state, message } = must(store.view.nodes.get('n1'), 'n1').status;
  assert.deepEqual([state, message], ['down', 'its container engine does not answer']);
});

test('dispatcher: a node that leaves is down at once, and stays down unless it comes back', async () => {
  const { clock, store, stateOf, join } = await cluster();
  const agent = await join('n1');
  agent.session.receive({
    farewell: { why: 'it has left the swarm', returns: false, leaves: true, keeps_containers: false },
  });
  await clock.advance(0);
  const { status } = must(store.view.nodes.get('n1'), 'n1');
  assert.deepEqual([status.state, status.message, status.has_left], ['down', 'it has left the swarm', true]);
  agent.session.onClose();
  await clock.advance(10_000);
  assert.equal(store.view.nodes.get('n1')?.status.down_since, status.down_since);
  await join('n1'); // its containers could not be removed
  assert.equal(stateOf('n1'), 'ready');
  await clock.advance(10_000);
  assert.deepEqual([stateOf('n1'), store.view.nodes.get('n1')?.status.has_left], ['down', false]);
});

test('dispatcher: a node whose daemon restarts has more time to return, but not forever', async () => {
  const { clock, store, stateOf, join, keepAlive } = await cluster();
  await keepAlive('n2');
  const leaves = async (): Promise<void> => {
    const agent = await join('n1');
    agent.session.receive({
      farewell: { why: 'its daemon was stopped', returns: true, leaves: false, keeps_containers: false },
    });
    agent.session.onClose();
  };
  await leaves();
  await clock.advance(15_000);
  assert.equal(stateOf('n1'), 'ready');
  await leaves();
  await clock.advance(15_000);
  assert.equal(stateOf('n1'), 'ready');
  await clock.advance(5_000);
  const { state, message } = must(store.view.nodes.get('n1'), 'n1').status;
  assert.deepEqual([state, message], ['down', 'its daemon was stopped']);
});

test('dispatcher: a leader whose daemon restarts gets that time too, from the next leader', async () => {
  const { clock, stateOf, dispatcher, join } = await cluster();
  const agent = await join('n1');
  agent.session.receive({
    farewell: { why: 'its daemon was stopped', returns: true, leaves: false, keeps_containers: false },
  });
  agent.session.onClose();
  await clock.advance(100);
  await dispatcher.stop();
  dispatcher.start();
  await clock.advance(15_000);
  assert.equal(stateOf('n1'), 'ready');
  await clock.advance(5_000);
  assert.equal(stateOf('n1'), 'down');
});

test('dispatcher: a farewell to an earlier leader does not explain why a node is down now', async () => {
  const { clock, store, dispatcher, join } = await cluster();
  const agent = await join('n1');
  agent.session.receive({
    farewell: { why: 'its container engine does not answer', returns: false, leaves: false, keeps_containers: false },
  });
  agent.session.onClose();
  await clock.advance(0);
  await dispatcher.stop(); // meanwhile, the node may have connected to another leader
  dispatcher.start();
  await clock.advance(10_000);
  const { state, message } = must(store.view.nodes.get('n1'), 'n1').status;
  assert.deepEqual([state, message], ['down', 'heartbeat failure']);
});

test('dispatcher: storing a node as down is retried', async () => {
  const { clock, store, stateOf, join } = await cluster();
  await join('n1');
  const update = store.update.bind(store);
  store.update = () => Promise.reject(swarmError('RAFT_NOT_LEADER', { hint: '' }));
  await clock.advance(2_550);
  store.update = update;
  assert.equal(stateOf('n1'), 'ready');
  await clock.advance(1_050);
  assert.equal(stateOf('n1'), 'down');
});

test('dispatcher: when a copy of a node disappears, the reason why the node itself is down stays', async () => {
  const { clock, store, join } = await cluster();
  const message = (): string => must(store.view.nodes.get('n1'), 'n1').status.message;
  await join('n1');
  const copy = { id: 'n1', addr: '10.0.0.7', start: 'copy', isCopy: true };
  assert.ok(hasCode((await join(copy)).ended, 'NODE_COPIED'));
  assert.match(message(), /^not alone: another machine, at 10\.0\.0\.7/);
  await clock.advance(10_000);
  assert.equal(message(), 'heartbeat failure');
  await clock.advance(60_000);
  assert.equal(message(), 'heartbeat failure');
});

test('dispatcher: a new leader gives agents time to find it before it marks them down', async () => {
  const { clock, stateOf, join, keepAlive } = await cluster(newNode('n3', 'ready'), newNode('n4', 'ready'));
  await keepAlive('n1', 'n2');
  await clock.advance(6_000);
  const agent = await join('n3');
  await clock.advance(2_000);
  agent.session.receive({ heartbeat: {} });
  assert.equal(stateOf('n4'), 'ready', 'nodes still arrive');
  await clock.advance(550);
  assert.deepEqual([stateOf('n3'), stateOf('n4')], ['ready', 'down']);
});

test('dispatcher: the second session of a node ends the first, whose end then has no effect', async () => {
  const { store, join } = await cluster(newTask('a', 'n1', 'assigned'));
  const first = await join('n1');
  const second = await join('n1');
  assert.ok(hasCode(first.ended, 'SESSION_REPLACED'));
  first.session.onClose();
  await change(store, 'a', { desired_state: 'shutdown' });
  assert.deepEqual(second.assignments, ['full 1 +a:running', 'increment 2 +a:shutdown']);
  assert.deepEqual(first.assignments, ['full 1 +a:running']);
});

test('dispatcher: a node that is not stored is refused, one that is removed loses its session', async () => {
  const { store, join } = await cluster();
  assert.ok(hasCode((await join('stranger')).ended, 'NODE_REMOVED'));
  const agent = await join('n1');
  await store.update((view) => [{ action: 'remove', kind: 'node', object: must(view.nodes.get('n1'), 'n1') }]);
  assert.ok(hasCode(agent.ended, 'NODE_REMOVED'));
});

test('dispatcher: the first message must be a hello, and no later one may be', async () => {
  const { sessions, join } = await cluster();
  const agent = new Agent(sessions, 'n1');
  agent.session.receive({ heartbeat: {} });
  assert.ok(hasCode(agent.ended, 'INVALID_FIELD'));
  const again = await join('n1');
  again.session.receive(hello());
  assert.ok(hasCode(again.ended, 'INVALID_FIELD'));
});

test('dispatcher: changes for an agent that does not read replace each other, and end its session past the limit', async () => {
  const { store, sessions, join } = await cluster(newTask('a', 'n1', 'assigned'));
  const agent = await join('n1');
  agent.takesMore = false;
  assert.ok(sessions.sendTo('n1', { withdrawal_ack: {} }));
  await change(store, 'a', { desired_state: 'shutdown' });
  await change(store, 'a', { desired_state: 'remove' });
  assert.deepEqual(agent.assignments, ['full 1 +a:running']);
  agent.session.onDrain();
  assert.deepEqual(agent.assignments.slice(1), ['increment 2 +a:remove']);
  for (let i = 0; i <= limits.session_queue_max; i++) sessions.sendTo('n1', { withdrawal_ack: {} });
  assert.ok(hasCode(agent.ended, 'LIMIT_REACHED'));
  assert.equal(sessions.sendTo('n1', {}), false);
});

test('dispatcher: a changed description is stored, an unchanged hello writes nothing', async () => {
  const { clock, store, join } = await cluster();
  const agent = await join('n1');
  agent.session.receive({ description: makeNodeDescription({ hostname: 'renamed' }) });
  await clock.advance(0);
  assert.equal(store.view.nodes.get('n1')?.description?.hostname, 'renamed');
  const { index } = store.view;
  const again = await join('n1');
  again.session.receive({ description: hello().hello?.description ?? null });
  await clock.advance(0);
  await join('n1');
  assert.equal(store.view.index, index + 1, 'only the hello after the rename wrote');
});

test('dispatcher: a changed heartbeat period and a changed list of managers reach agents that are connected', async () => {
  const object = makeCluster({ id: 'c', spec: { heartbeat_period: 2e9 } });
  const { clock, store, managers, join } = await cluster({ action: 'create', kind: 'cluster', object });
  const agent = await join('n1');
  assert.equal(agent.got[0]?.welcome?.heartbeat_period, 2e9);
  managers.push('10.0.0.8:2377');
  await store.update((view) => {
    const node = must(view.nodes.get('n2'), 'n2');
    const manager_status = { leader: false, reachability: 'reachable', addr: '10.0.0.8:2377' } as const;
    return [{ action: 'update', kind: 'node', object: { ...node, manager_status } }];
  });
  assert.deepEqual(agent.got.at(-1)?.managers?.addrs, managers);
  await store.update((view) => {
    const stored = must(view.cluster(), 'cluster');
    return [
      {
        action: 'update',
        kind: 'cluster',
        object: { ...stored, spec: { ...must(stored.spec, 'spec'), heartbeat_period: 5e9 } },
      },
    ];
  });
  assert.equal(agent.got.at(-1)?.welcome?.heartbeat_period, 5e9);
  await clock.advance(12_000);
  assert.equal(agent.ended, undefined);
});

test('dispatcher: stopping ends every session and refuses new ones', async () => {
  const { clock, sessions, dispatcher, join } = await cluster();
  const agent = await join('n1');
  await dispatcher.stop();
  sessions.stop();
  assert.ok(hasCode(agent.ended, 'RAFT_STOPPED'));
  assert.throws(() => new Agent(sessions, 'n1'), { code: 'RAFT_NOT_LEADER' });
  await clock.advance(0);
  assert.equal(clock.next(), undefined, 'nothing is watched any more');
});

test('dispatcher: an unexpected error is passed on as fatal', async () => {
  const { clock, store, fatal, join } = await cluster(newTask('a', 'n1', 'assigned'));
  const agent = await join('n1');
  const broken = new TypeError('broken');
  store.update = () => Promise.reject(broken);
  agent.session.receive(report(1, ['a', 'running']));
  await clock.advance(3_000);
  assert.deepEqual(fatal, [broken, broken]);
});

test('dispatcher: a node that returns with a version that is too old gets no tasks, and keeps those that it has', async () => {
  const { clock, store, join, sessions } = await cluster();
  await join('n1');
  const agent = new Agent(sessions, 'n1');
  const description = makeNodeDescription({ feature_level: LAST_RELEASE.level - 1 });
  agent.session.receive({ hello: { description, network_position: null } });
  await clock.advance(600_000);
  assert.ok(hasCode(agent.ended, 'METHOD_REFUSED'));
  const { state, message } = store.view.nodes.get('n1')?.status ?? {};
  assert.deepEqual([agent.got, state, message], [[], 'ready', 'refused until it is upgraded, but it keeps its tasks']);
});
