import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { nanosToMillis, SimClock, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { silentLog } from '../../../lib/log.js';
import { makeCluster, makeNode } from '../../../proto/objects.js';
import { commitBatches } from '../../loops/commit-batches.js';
import { createEmptyTables } from '../../store/kinds.js';
import { newNode, type Agent } from '../../testing/dispatcher.js';
import { sessionGroup } from '../../testing/session-group.js';
import { computeWithdrawalTimeout, WithdrawalTracker } from '../sessions/networks/withdrawals.js';
import { computeHeartbeatPeriod } from '../sessions/timing.js';
import { computeTimeouts } from './silence.js';

const createCluster = (heartbeat_period = 1e9) => makeCluster({ id: 'c', spec: { heartbeat_period } });

function createView(...args: Parameters<typeof createCluster>) {
  const view = createEmptyTables();
  view.getWritableTable('cluster').put(createCluster(...args));
  return view;
}

const getLastPeriod = ({ got }: Agent): Millis =>
  nanosToMillis(must(got.findLast(({ welcome }) => welcome)?.welcome, 'a welcome').heartbeat_period);

/** 1,000 nodes, of which only n1 is up. Its session is at m2. */
async function createLargeGroup() {
  const group = await sessionGroup(['n1'], { action: 'create', kind: 'cluster', object: createCluster() });
  const ids = Array.from({ length: 996 }, (_, i) => `spare${i}`);
  await commitBatches(group.store(), ids, (_, batch) => batch.map((id) => newNode(id, 'down')));
  const agent = await group.join('n1', 'm2');
  assert.equal(getLastPeriod(agent), 10_000);
  const statuses: string[] = [];
  group.member('m3').store.watch(({ events }) => {
    for (const event of events)
      if (event.kind === 'node' && event.object.id === 'n1') statuses.push(event.object.status.reason_code);
  });
  const shrink = (): Promise<void> =>
    commitBatches(group.store(), ids, (view, batch) =>
      batch.map((id) => ({ action: 'remove', kind: 'node', object: must(view.nodes.get(id), id) })),
    );
  return { ...group, agent, statuses, shrink };
}

test('heartbeat budget: up to 100 nodes keep their period, and more get at most 250 heartbeats a second', () => {
  const view = createView();
  assert.deepEqual(
    [1, 100, 300, 1_000, 2_000, 5_000].map((nodes) => computeHeartbeatPeriod(view, nodes)),
    [1_000, 1_000, 3_000, 10_000, 20_000, 20_000],
  );
  for (let nodes = 1; nodes <= 2_000; nodes++) {
    const [before, period] = [computeHeartbeatPeriod(view, nodes - 1), computeHeartbeatPeriod(view, nodes)];
    assert.ok(period >= before && period <= 1.25 * before, `the step at ${nodes} nodes`);
    assert.ok((2 * nodes) / (period / 1_000) <= 250, `the rate of ${nodes} nodes`);
  }
  assert.equal(computeHeartbeatPeriod(createView(2e8), 100), 200);
  assert.equal(computeHeartbeatPeriod(createView(5e9), 300), 5_000);
});

test('heartbeat budget: an agent may keep its longer period until the shorter one reaches it', async () => {
  const { clock, agent, statuses, shrink } = await createLargeGroup();
  await shrink();
  for (let beat = 0; beat < 2; beat++) {
    await clock.advance(5_000);
    agent.session.receive({ heartbeat: {} });
  }
  assert.deepEqual([getLastPeriod(agent), agent.ended, statuses], [1_000, undefined, []]);
  await clock.advance(20_000);
  assert.ok(agent.ended, 'then it is held to the shorter one');
});

test('heartbeat budget: a new leader waits for an agent that was never told of a shorter period', async () => {
  const { clock, faults, lead, statuses, shrink, down } = await createLargeGroup();
  faults.cut.add('m2');
  await shrink();
  await lead('m3');
  await clock.advance(27_500); // the agent notices the loss of its manager
  assert.deepEqual(statuses, []);
  await clock.advance(60_000);
  assert.deepEqual(down(), ['n1']);
});

test('heartbeat budget: the longer period is forgotten', async () => {
  const { pass, member, shrink } = await createLargeGroup();
  await shrink();
  await pass(240_000);
  assert.equal(member('m1').sessions.longestPeriod, 1_000);
});

test('heartbeat budget: a stop waits until nodes can have noticed the loss of their manager', async () => {
  const { store, shrink } = await createLargeGroup();
  const question = { task_ids: [], drain: 0 };
  assert.equal(computeWithdrawalTimeout(question, store().view), 30_000);
  await shrink();
  assert.equal(computeWithdrawalTimeout(question, store().view), 15_000);
});

test('heartbeat budget: at every size, a withdrawal ends well before the waits for a stopping task', async () => {
  const view = createView();
  for (const nodes of [1, 600, 1_000, 2_000, 5_000]) {
    while (view.nodes.size < nodes) view.getWritableTable('node').put(makeNode({ id: `n${view.nodes.size}` }));
    for (const routedIds of [[], ['t']]) {
      const patience = computeWithdrawalTimeout({ task_ids: routedIds, drain: 0 }, view);
      // A task that has drained its requests has no queue left to read.
      const margin = routedIds.length > 0 ? 10_000 : limits.backlog_wait_ms_max;
      for (const answerAfter of [patience / 2, patience - 1, patience]) {
        const clock = new SimClock();
        const withdrawals = new WithdrawalTracker({ clock, log: silentLog, sendQuestion: () => undefined });
        let stops = 0;
        const onOut = (): void => void stops++;
        const linger = limits.endpoint_linger_ms;
        withdrawals.begin(
          [{ id: 't', networkIds: [], routedIds, drain: 0, linger, timeout: patience, onWithdrawn: onOut }],
          1,
        );
        await clock.advance(answerAfter);
        withdrawals.handleAnswer(1);
        await clock.advance(Math.max(0, limits.stop_wait_ms - margin - answerAfter));
        assert.ok(stops === 1 && answerAfter < limits.stop_wait_ms - margin, `${nodes} nodes, ${answerAfter} ms`);
      }
    }
  }
});

test('heartbeat budget: a hung daemon is given 75 s among 1,000 nodes, and not 15 of their periods', async () => {
  const { view } = (await createLargeGroup()).store();
  const { grace, reconnect, hungDaemon } = computeTimeouts(view, computeHeartbeatPeriod(view), 0);
  assert.deepEqual([grace, reconnect, hungDaemon], [25_000, 39_000, 75_000]);
});

test('heartbeat budget: only at its own manager does an agent get a long period', async () => {
  const { join } = await sessionGroup([]);
  assert.deepEqual([getLastPeriod(await join('m2', 'm2')), getLastPeriod(await join('m3', 'm1'))], [10_000, 1_000]);
});

test('heartbeat budget: a dead manager is down in the usual time, although its own agent has a long period', async () => {
  const { agents, faults, join, pass, store } = await sessionGroup([]);
  const getState = () => store().view.nodes.get('m2')?.status.state;
  await join('m2', 'm2');
  agents.clear();
  await pass(5_000);
  assert.equal(getState(), 'ready');
  faults.cut.add('m2');
  await pass(3_000);
  assert.equal(getState(), 'down');
});
