import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { SimClock } from '../lib/clock.js';
import { swarmError } from '../lib/errors.js';
import { FEATURE_LEVEL } from '../lib/version.js';
import type { ManagerMessage } from '../proto/gen/swarm/v1/ManagerMessage.js';
import type { Task } from '../proto/types.js';
import { Agent } from './agent.js';
import { buildAgentOptions, buildTunnels } from './testing/builders.js';
import type { AgentTunnels } from './tunnels.js';
import { FakeEngine } from './testing/fake-engine.js';
import { changesOf, FakeHost, networkRecord } from './testing/network.js';
import { assignedTask, FakeTransport, makeAssignments } from './testing/agent.js';
import { FakeMeter } from './testing/fake-meter.js';
import { FakeProbes } from './testing/probes.js';

async function setUp(t: TestContext) {
  const stateDir = await mkdtemp(join(tmpdir(), 'agent-'));
  t.after(() => rm(stateDir, { recursive: true }));
  const clock = new SimClock();
  const engine = new FakeEngine({ clock, images: { app: {} } });
  const host = new FakeHost(engine);
  const probes = new FakeProbes();
  const at = { address: '192.0.2.1', isStandIn: false, isOfInterface: false };
  const begin = async (
    options: { nodeId?: string; managers?: string[] } & Partial<AgentTunnels['volumeWork']> = {},
  ) => {
    const { nodeId = 'n1', managers = ['m1'], ...work } = options;
    const done = () => Promise.resolve(undefined);
    const volumeWork = { check: done, mark: done, removeLeftovers: done, ...work };
    const transport = new FakeTransport();
    const agent = new Agent(
      buildAgentOptions({
        probes: probes.probes,
        nodeId,
        transport,
        managers: () => managers,
        ownPort: () => 2377,
        engine,
        stateDir,
        allowed: ['devices'],
        apiAt: '0.0.0.0:2376',
        commands: host,
        meter: new FakeMeter(clock),
        tunnels: () => buildTunnels(volumeWork),
        dataPath: () => Promise.resolve({ ...at, announced: at.address, local: at.address }),
        clock,
      }),
    );
    await agent.start();
    await clock.advance(0);
    return { agent, transport };
  };
  return { clock, engine, host, probes, at, begin };
}

const welcome: ManagerMessage = {
  welcome: {
    session_id: 's',
    heartbeat_period: 5e9,
    connect_patience: 0,
    return_within: 0,
    feature_level: FEATURE_LEVEL,
  },
};
const full = (tasks: Task[]): ManagerMessage => ({
  assignments: makeAssignments('full', 1, { update_tasks: tasks }),
});
/** Returns and removes the reported statuses, as task:state. */
const reported = (transport: FakeTransport): string[] =>
  transport
    .sent()
    .flatMap((message) => message.status_report?.updates ?? [])
    .map((update) => `${update.task_id}:${String(update.status?.state)}`);

test('agent: describes the node, runs its assigned tasks and reports them', async (t) => {
  const { clock, begin } = await setUp(t);
  const { agent, transport } = await begin();
  const [first] = transport.sent();
  assert.equal(first?.hello?.description?.hostname, 'host');
  assert.equal(first.hello.description.resources?.nano_cpus, 2e9);
  assert.equal(first.hello.description.docker_api, '0.0.0.0:2376');
  transport.receive(welcome);
  transport.receive(full([assignedTask('t1')]));
  await clock.advance(100);
  assert.deepEqual(reported(transport), ['t1:running']);
  await agent.stop();
});

test("agent: sends the record of a task's start before the statuses that follow the start", async (t) => {
  const { clock, begin } = await setUp(t);
  const { agent, transport } = await begin();
  const spec = {
    container_spec: { image: 'app', mounts: [{ type: 'volume' as const, source: 'data', target: '/data' }] },
  };
  transport.receive(welcome);
  transport.receive(full([assignedTask('t1', { spec, data_epoch: 7 })]));
  await clock.advance(100);
  const events = transport
    .sent()
    .flatMap(({ description, status_report }) => [
      ...(description?.write_records ?? []).map(({ start_epoch }) => `start in epoch ${String(start_epoch)}`),
      ...(status_report?.updates ?? []).map(({ status }) => String(status?.state)),
    ]);
  assert.deepEqual([...new Set(events)], ['start in epoch 7', 'running']);
  await agent.stop();
});

test('agent: sends samples of its running tasks, and all of them again in the next session', async (t) => {
  const { clock, engine, begin } = await setUp(t);
  const { agent, transport } = await begin();
  const samples = () =>
    transport
      .sent()
      .flatMap(({ sample }) => (sample ? [[sample.age, ...(sample.tasks ?? []).map((one) => one.task_id)]] : []));
  transport.receive(welcome);
  transport.receive(full([assignedTask('t1'), assignedTask('t2')]));
  await clock.advance(10_000);
  assert.deepEqual(samples(), [[10_000], [0, 't1', 't2']]);
  engine.exit(engine.ofTask('t2').id, 1);
  transport.fail(swarmError('UNREACHABLE', { addr: 'm1', detail: 'reset' }));
  await clock.advance(500);
  transport.receive(welcome);
  await clock.advance(9_500);
  assert.deepEqual(samples(), [[20_000], [10_000, 't1', 't2'], [0, 't1']]);
  assert.deepEqual(
    agent.latestUsage?.tasks.map(({ task, use }) => [task.id, use.cpu]),
    [['t1', 0.5]],
  );
  await agent.stop();
});

test('agent: after a restart it adopts its containers from the record on disk, without a manager', async (t) => {
  const { clock, engine, begin } = await setUp(t);
  const first = await begin();
  first.transport.receive(welcome);
  first.transport.receive(full([assignedTask('t1'), assignedTask('t2')]));
  await clock.advance(100);
  await first.agent.stop();
  assert.equal(engine.containers.filter((container) => container.state === 'running').length, 2);
  engine.exit(engine.ofTask('t2').id, 5);
  const starts = engine.calls.filter((call) => call === 'start').length;

  const second = await begin({ managers: [] });
  await clock.advance(60_000);
  await second.agent.stop();
  const third = await begin();
  third.transport.receive(welcome);
  third.transport.receive(full([assignedTask('t1'), assignedTask('t2')]));
  await clock.advance(100);
  assert.deepEqual(reported(third.transport).sort(), ['t1:running', 't2:failed']);
  assert.equal(engine.calls.filter((call) => call === 'start').length, starts);
  await third.agent.stop();
});

test('agent: there is no session until the engine answers, however late', async (t) => {
  const { clock, engine, begin } = await setUp(t);
  engine.disconnect();
  const { agent, transport } = await begin();
  await clock.advance(60_000);
  assert.deepEqual(transport.opened, []);
  engine.connect();
  await clock.advance(5_000);
  assert.deepEqual(transport.opened, ['m1']);
  await agent.stop();
});

test('agent: waits if the engine goes away while it is made ready for tasks, but not for other failures', async (t) => {
  const { clock, begin } = await setUp(t);
  let failure = swarmError('ENGINE_UNREACHABLE', { addr: 'unix:///engine', detail: 'no answer in time' });
  const { agent, transport } = await begin({ removeLeftovers: () => Promise.reject(failure) });
  await clock.advance(60_000);
  assert.deepEqual(transport.opened, []);
  failure = swarmError('ENGINE_REFUSED', { action: 'DELETE /volumes/db', detail: 'volume is in use' });
  await clock.advance(60_000);
  assert.equal(transport.opened[0], 'm1');
  await agent.stop();
});

test('agent: a task waits for its volume, before its container is created and before it starts', async (t) => {
  const { clock, engine, begin } = await setUp(t);
  let isAwaited = (): boolean => true;
  const checkVolume = (name: string): Promise<void> =>
    name === 'db' && isAwaited() ? Promise.reject(swarmError('VOLUME_AWAITED', { name })) : Promise.resolve();
  const { agent, transport } = await begin({ check: checkVolume });
  const using = (id: string, source: string): Task =>
    assignedTask(id, {
      spec: { container_spec: { image: 'app', mounts: [{ type: 'volume', source, target: '/data' }] } },
    });
  transport.receive(welcome);
  transport.receive(full([using('t1', 'db'), using('t2', 'other')]));
  await clock.advance(60_000);
  assert.deepEqual(reported(transport).sort(), ['t1:preparing', 't2:running']);
  assert.equal(engine.containers.length, 1);
  isAwaited = () => engine.containers.length > 1; // a copy begins while the engine creates the container
  await clock.advance(60_000);
  assert.equal(engine.ofTask('t1').state, 'created');
  isAwaited = () => false;
  await clock.advance(60_000);
  assert.equal(engine.ofTask('t1').state, 'running');
  await agent.stop();
});

test('agent: announces a restart before it stops', async (t) => {
  const { clock, begin } = await setUp(t);
  const { agent, transport } = await begin();
  transport.receive(welcome);
  const stopped = agent.stop('restart');
  await clock.advance(100);
  await stopped;
  assert.deepEqual(transport.sent().at(-1), { farewell: { why: 'its daemon was stopped', returns: true } });
  assert.equal(transport.links, 0);
});

test('agent: there is no session while the engine is unreachable; afterwards its events are received again', async (t) => {
  const { clock, engine, begin } = await setUp(t);
  const { agent, transport } = await begin();
  transport.receive(welcome);
  transport.receive(full([assignedTask('t1')]));
  await clock.advance(100);
  transport.receive({ status_ack: { sequence: 1 } });
  assert.deepEqual(reported(transport), ['t1:running']);
  engine.disconnect();
  await clock.advance(1000);
  assert.equal(transport.links, 0);
  assert.deepEqual(transport.sent().at(-1), {
    farewell: { why: 'its container engine does not answer', keeps_containers: true },
  });
  engine.connect();
  await clock.advance(10_000);
  transport.receive(welcome);
  engine.exit(engine.ofTask('t1').id, 1);
  await clock.advance(100);
  assert.deepEqual(reported(transport), ['t1:failed']);
  await agent.stop();
});

test('agent: leaving removes all its containers; the record of another node is not used', async (t) => {
  const { clock, engine, begin } = await setUp(t);
  const { agent, transport } = await begin();
  transport.receive(welcome);
  transport.receive(full([assignedTask('t1'), assignedTask('t2')]));
  await clock.advance(100);
  engine.disconnect();
  await assert.rejects(agent.leave());
  engine.connect();
  const leaving = agent.leave();
  await clock.advance(100);
  assert.equal(await leaving, '');
  assert.deepEqual(transport.sent().at(-1), { farewell: { why: 'it has left the swarm', leaves: true } });
  assert.deepEqual(engine.containers, []);
  const joined = await begin({ nodeId: 'n2' });
  await clock.advance(1000);
  assert.deepEqual(reported(joined.transport), []);
  assert.deepEqual(engine.containers, []);
  await joined.agent.stop();
});

test('agent: a host can leave although its engine cannot remove a container', async (t) => {
  const { clock, engine, begin } = await setUp(t);
  const { agent, transport } = await begin();
  transport.receive(welcome);
  transport.receive(full([assignedTask('t1'), assignedTask('t2')]));
  await clock.advance(100);
  const detail = 'unable to remove filesystem: device or resource busy';
  engine.failNext('remove', swarmError('ENGINE_REFUSED', { action: 'removing container failed', detail }));
  const leaving = agent.leave();
  await clock.advance(100);
  assert.equal(await leaving, '');
  assert.deepEqual(
    engine.containers.map(({ state }) => state),
    ['exited'],
  );
});

test('agent: leaving also removes a container that is being created', async (t) => {
  const { clock, engine, begin } = await setUp(t);
  const { agent, transport } = await begin();
  transport.receive(welcome);
  engine.latency.create = 5_000;
  transport.receive(full([assignedTask('t1')]));
  await clock.advance(100);
  const leaving = agent.leave();
  await clock.advance(10_000);
  await leaving;
  assert.deepEqual(engine.containers, []);
});

test('agent: a host that starts before its network is up gets overlay networks once it has an address', async (t) => {
  const { clock, host, at, begin } = await setUp(t);
  at.address = '';
  const { agent, transport } = await begin();
  transport.receive(welcome);
  const networks = changesOf({ update_networks: [networkRecord('a', 1)] });
  transport.receive({ assignments: makeAssignments('full', 1, { networks }) });
  await clock.advance(60_000);
  assert.equal(host.devices.has('vx-1001'), false);
  at.address = '192.0.2.1';
  transport.sent();
  await clock.advance(1_000);
  assert.equal(host.devices.get('vx-1001')?.vxlan?.local, '192.0.2.1');
  const told = transport.sent().flatMap(({ description }) => description?.data_path_addr ?? []);
  // The end of its fault is a description too.
  assert.deepEqual(new Set(told), new Set(['192.0.2.1']));
  await agent.stop();
});

test('agent: a host that starts before one of its networks is up uses that network’s address as soon as it exists', async (t) => {
  const { clock, host, at, begin } = await setUp(t);
  Object.assign(at, { address: '198.51.100.1', isStandIn: true });
  const { agent, transport } = await begin();
  transport.receive(welcome);
  const networks = changesOf({ update_networks: [networkRecord('a', 1)] });
  transport.receive({ assignments: makeAssignments('full', 1, { networks }) });
  await clock.advance(1_000);
  assert.equal(host.devices.get('vx-1001')?.vxlan?.local, '198.51.100.1');
  Object.assign(at, { address: '192.0.2.1', isStandIn: false });
  await clock.advance(1_000);
  assert.equal(host.devices.get('vx-1001')?.vxlan?.local, '192.0.2.1');
  await agent.stop();
});

test('agent: follows the address of an interface that the user named for the data path', async (t) => {
  const { clock, host, at, begin } = await setUp(t);
  at.isOfInterface = true;
  const { agent, transport } = await begin();
  transport.receive(welcome);
  const networks = changesOf({ update_networks: [networkRecord('a', 1)] });
  transport.receive({ assignments: makeAssignments('full', 1, { networks }) });
  await clock.advance(60_000);
  transport.sent();
  for (const address of ['', 'fd00::7', '192.0.2.7']) {
    at.address = address;
    await clock.advance(10_000);
  }
  assert.equal(host.devices.get('vx-1001')?.vxlan?.local, '192.0.2.7');
  const told = transport.sent().flatMap(({ description }) => description?.data_path_addr ?? []);
  assert.deepEqual(told, ['192.0.2.7']);
  await agent.stop();
});

test('agent: retries nothing after it was stopped while a network had errors', async (t) => {
  const { clock, host, begin } = await setUp(t);
  const { agent, transport } = await begin();
  transport.receive(welcome);
  host.failAlways.set('nft', 'syntax error, unexpected string');
  const networks = changesOf({ update_networks: [networkRecord('a', 1)] });
  transport.receive({ assignments: makeAssignments('full', 1, { networks, update_tasks: [assignedTask('t1')] }) });
  await clock.advance(10_000);
  await agent.stop();
  await clock.advance(60_000);
  assert.equal(clock.next(), undefined);
});

test('agent: while its runtime hangs it reports a fault, and failed checks cost no task its traffic', async (t) => {
  const { clock, engine, probes, begin } = await setUp(t);
  const { agent, transport } = await begin();
  const spec = { container_spec: { image: 'app' }, ready: { command: ['true'] } };
  transport.receive(welcome);
  transport.receive(full([assignedTask('t1'), assignedTask('t2', { slot: 2, spec })]));
  await clock.advance(1_000);
  assert.deepEqual(reported(transport).sort(), ['t1:running', 't2:running']);
  transport.receive({ status_ack: { sequence: 1 } });
  const readFaults = () =>
    transport.sent().flatMap(({ description, status_report }) => {
      const updates = status_report?.updates ?? [];
      assert.ok(!updates.some(({ status }) => status?.withdrawn || status?.not_ready));
      return description ? [description.faults?.map(({ code }) => code)] : [];
    });
  const { id } = engine.ofTask('t1');

  engine.latency['ping-runtime'] = 60_000;
  probes.answer = () => 'hangs';
  engine.setHealth(id, 'unhealthy');
  await clock.advance(59_000);
  assert.deepEqual(readFaults(), [['runtime_unavailable']]);

  delete engine.latency['ping-runtime'];
  probes.answer = () => 'passed';
  await clock.advance(30_000);
  assert.deepEqual(readFaults(), [[]]);
  assert.equal(engine.ofTask('t1').state, 'running');

  engine.ofTask('t1').checkedAt = clock.now(); // the next check fails too, which causes no event
  await clock.advance(10_000);
  assert.equal(engine.ofTask('t1').state, 'exited');
  await agent.stop();
});

test('agent: a container whose start ends after its task was moved is stopped, and has not failed', async (t) => {
  const { clock, engine, begin } = await setUp(t);
  const { agent, transport } = await begin();
  engine.latency.start = 120_000;
  transport.receive(welcome);
  transport.receive(full([assignedTask('t1')]));
  await clock.advance(61_000);
  assert.equal(transport.sent().findLast((one) => one.description)?.description?.faults?.length, 1);
  const update_tasks = [assignedTask('t1', { desired_state: 'shutdown' })];
  transport.receive({ assignments: makeAssignments('increment', 2, { update_tasks }) });
  await clock.advance(61_000);
  transport.receive({ status_ack: { sequence: 1 } });
  await clock.advance(1_000);
  assert.equal(reported(transport).at(-1), 't1:shutdown');
  assert.equal(engine.ofTask('t1').state, 'exited');
  await agent.stop();
});
