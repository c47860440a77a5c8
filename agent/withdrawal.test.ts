import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { must } from '../lib/assert.js';
import { SimClock } from '../lib/clock.js';
import { swarmError } from '../lib/errors.js';
import { limits } from '../lib/limits.js';
import { silentLog } from '../lib/log.js';
import { FEATURE_LEVEL } from '../lib/version.js';
import { Agent } from './agent.js';
import { buildAgentOptions } from './testing/builders.js';
import { FakeEngine } from './testing/fake-engine.js';
import type { EngineStop, EngineUnit } from './engine/unit.js';
import { changesOf, FakeHost, networkRecord } from './testing/network.js';
import { assignedTask, FakeTransport, makeAssignments } from './testing/agent.js';

/** A node with a session, and with two running tasks: `web` has an endpoint, and `alone` has none. */
async function node(t: TestContext, { liveRestore = false } = {}) {
  const stateDir = await mkdtemp(join(tmpdir(), 'agent-'));
  t.after(() => rm(stateDir, { recursive: true }));
  const clock = new SimClock();
  let prepare: ((stop: EngineStop) => Promise<void>) | undefined;
  const unit: EngineUnit = {
    guard: () => Promise.resolve(),
    delayStop: (given) => {
      prepare = given;
      return Promise.resolve(() => (prepare = undefined));
    },
  };
  const engine = Object.assign(new FakeEngine({ clock, images: { app: {} } }), { unit });
  engine.facts.liveRestore = liveRestore;
  const transport = new FakeTransport();
  const address = '192.0.2.1';
  const agent = new Agent(
    buildAgentOptions({
      ...{ nodeId: 'n1', transport, engine, stateDir, clock, allowed: [], log: silentLog },
      managers: () => ['m1'],
      ownPort: () => undefined,
      commands: new FakeHost(engine),
      dataPath: () =>
        Promise.resolve({ address, announced: address, local: address, isStandIn: false, isOfInterface: false }),
    }),
  );
  await agent.start();
  await clock.advance(0);

  let sequence = 0;
  /** Lets time pass. Returns what the agent has said about its tasks and its end. */
  const said = async (ms = 100): Promise<string[]> => {
    await clock.advance(ms);
    return transport.sent().flatMap(({ status_report: report, withdrawal_request, farewell }) => {
      if (report) sequence = Number(report.sequence);
      if (withdrawal_request) return ['request'];
      if (farewell) return [`${farewell.returns ? 'returns' : 'farewell'}: ${farewell.why}`];
      return (report?.updates ?? []).map(
        ({ task_id, status }) => `${task_id} ${status?.withdrawn ? 'withdrawn' : String(status?.state)}`,
      );
    });
  };
  const store = (): void => transport.receive({ status_ack: { sequence } });
  const welcome = (): void =>
    transport.receive({
      welcome: {
        session_id: 's',
        heartbeat_period: 5e9,
        connect_patience: 0,
        return_within: 0,
        feature_level: FEATURE_LEVEL,
      },
    });
  welcome();
  const web = assignedTask('web', { networks: [{ network_id: 'a', addresses: ['10.0.1.5/24'] }] });
  const networks = changesOf({ update_networks: [networkRecord('a', 1)] });
  const update_tasks = [web, assignedTask('alone', { slot: 2 })];
  transport.receive({ assignments: makeAssignments('full', 1, { networks, update_tasks }) });
  const running = new Set<string>();
  while (running.size < 2) {
    for (const line of await said()) if (line.endsWith('running')) running.add(line);
    store();
  }
  const stopEngine = (withHost: boolean) => watched(must(prepare, 'a delay of the stop')({ withHost }));
  return { agent, engine, transport, said, store, welcome, stopEngine };
}

function watched(work: Promise<void>): { isDone: boolean; done: Promise<unknown> } {
  const watch = { isDone: false, done: work.then((): unknown => (watch.isDone = true)) };
  return watch;
}

test('a host that shuts down stops its agent only when the leader has confirmed the withdrawal', async (t) => {
  const { agent, engine, transport, said, store } = await node(t);
  const stopped = agent.stop('shutdown');
  assert.deepEqual(await said(), ['web withdrawn']);
  store();
  assert.deepEqual(await said(5_000), ['request']);
  transport.receive({ withdrawal_ack: {} });
  assert.deepEqual(await said(200), ['farewell: its host was shut down']);
  await stopped;
  assert.equal(engine.ofTask('web').state, 'running');
});

test('a restart of the daemon withdraws nothing', async (t) => {
  const { agent, said } = await node(t);
  const stopped = agent.stop('restart');
  assert.deepEqual(await said(), ['returns: its daemon was stopped']);
  await stopped;
});

test('a stop of the engine waits for the withdrawal; a task whose container survives serves again', async (t) => {
  const { agent, transport, said, store, welcome, stopEngine } = await node(t);
  const stop = stopEngine(false);
  assert.deepEqual(await said(), ['web withdrawn']);
  store();
  assert.deepEqual([await said(5_000), stop.isDone], [['request'], false]);
  transport.receive({ withdrawal_ack: {} });
  assert.deepEqual([await said(0), stop.isDone], [['farewell: its container engine does not answer'], true]);
  await said(10_000);
  welcome();
  assert.deepEqual(await said(), ['web running']);
  await agent.stop();
});

test('with live-restore, tasks are withdrawn only if the host stops too', async (t) => {
  const { agent, transport, said, store, welcome, stopEngine } = await node(t, { liveRestore: true });
  stopEngine(false);
  assert.deepEqual(await said(10_000), ['returns: its container engine does not answer']);
  welcome();
  const stop = stopEngine(true);
  const stopped = agent.stop('shutdown');
  assert.deepEqual(await said(), ['web withdrawn']);
  store();
  assert.deepEqual(await said(), ['request'], 'one for both');
  transport.receive({ withdrawal_ack: {} });
  assert.deepEqual([...new Set(await said(200))], ['farewell: its host was shut down']);
  await Promise.all([stop.done, stopped]);
});

test('a stop does not wait for a leader that is silent for long, or that is gone', async (t) => {
  const silent = await node(t);
  const first = silent.stopEngine(false);
  await silent.said(limits.node_withdrawal_ms - 1);
  assert.ok(!first.isDone);
  await silent.said(1);
  assert.ok(first.isDone);
  await silent.agent.stop();

  for (const isGoneBefore of [true, false]) {
    const { agent, transport, said, stopEngine } = await node(t);
    const lose = (): Promise<unknown> => {
      transport.fail(swarmError('UNREACHABLE', { addr: 'm1', detail: 'it has stopped' }));
      return said(0);
    };
    if (isGoneBefore) await lose();
    const stop = stopEngine(false);
    await (isGoneBefore ? said(0) : lose());
    assert.ok(stop.isDone);
    await agent.stop();
  }
});
