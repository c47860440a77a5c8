import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '../../../../lib/assert.js';
import { limits } from '../../../../lib/limits.js';
import { FEATURE_LEVEL } from '../../../../lib/version.js';
import { isDraining } from '../../../../model/route/drain.js';
import { makeCluster, makeNetwork, makeService, makeTask } from '../../../../proto/objects.js';
import type { StoreChange } from '../../../store/types.js';
import { change, cluster, newNode, type Agent } from '../../../testing/dispatcher.js';

const network: StoreChange = {
  action: 'create',
  kind: 'network',
  object: makeNetwork({
    id: 'a',
    spec: { name: 'a' },
    state: { vni: 7, ipam: [{ subnet: '10.0.7.0/24', gateway: '10.0.7.1' }] },
  }),
};
const taskOn = (node: number, route_ports: number[] = [], slot = node): StoreChange => ({
  action: 'create',
  kind: 'task',
  object: makeTask({
    ...{ id: `t${node}`, service_id: 'web', slot, node_id: `n${node}`, route_ports },
    status: { state: 'running' },
    desired_state: 'running',
    networks: [{ network_id: 'a', addresses: [`10.0.7.${node + 1}/24`] }],
  }),
});

function acknowledge({ got, session }: Agent): void {
  const sequence = Number(got.findLast(({ assignments }) => assignments)?.assignments?.sequence);
  session.receive({ network_ack: { sequence, err: '' } });
}

/** n1 has withdrawn its task and asks for a confirmation. n2 shares its network. n3 does not, and confirms nothing. */
async function withdrawing() {
  const { dispatcher, clock, join } = await cluster(network, newNode('n3'), taskOn(1), taskOn(2));
  const [one, two] = [await join('n1'), await join('n2'), await join('n3')];
  for (const agent of [one, two]) acknowledge(agent);
  const { status } = makeTask({ status: { state: 'running', withdrawn: true } });
  one.session.receive({ status_report: { sequence: 1, updates: [{ task_id: 't1', status }] } });
  await clock.advance(0);
  one.session.receive({ withdrawal_request: {} });
  const isConfirmed = (): boolean => one.got.some(({ withdrawal_ack }) => withdrawal_ack);
  return { dispatcher, clock, one, two, isConfirmed };
}

test('a node’s withdrawal is confirmed when all nodes in its networks have it in force', async () => {
  const { dispatcher, clock, one, two, isConfirmed } = await withdrawing();
  acknowledge(one);
  await clock.advance(limits.endpoint_settle_ms);
  assert.ok(!isConfirmed(), 'n2 may still send connections');
  acknowledge(two);
  await clock.advance(limits.endpoint_settle_ms - 1);
  assert.ok(!isConfirmed(), 'connections that were just made are still to be accepted');
  await clock.advance(1);
  assert.ok(isConfirmed());
  await dispatcher.stop();
});

test('a node’s withdrawal does not wait for a node whose session has ended', async () => {
  const { dispatcher, clock, one, two, isConfirmed } = await withdrawing();
  acknowledge(one);
  two.session.onClose();
  await clock.advance(limits.endpoint_settle_ms);
  assert.ok(isConfirmed());
  await dispatcher.stop();
});

/** t1 is routed and must stop. All nodes have confirmed that, but the proxy of n2 still has a request open. */
async function draining(stop_grace_period = 10e9) {
  const { dispatcher, store, clock, join } = await cluster(network, taskOn(1, [80]), taskOn(2, [80]));
  const object = makeService({
    ...store.view.services.get('web'),
    spec: { name: 'web', task_template: { container_spec: { stop_grace_period } } },
  });
  await store.update(() => [{ action: 'update', kind: 'service', object }]);
  const agents = [await join('n1'), await join('n2')] as const;
  for (const agent of agents) acknowledge(agent);
  await change(store, 't1', { desired_state: 'shutdown' });
  await clock.advance(100);
  const open = (...task_ids: string[]) =>
    agents[1].session.receive({ open_requests: { task_ids, long_task_ids: [], cut_task_ids: [] } });
  open('t1', 'other');
  for (const agent of agents) acknowledge(agent);
  const wait = async (seconds: number) => {
    for (let second = 0; second < seconds; second++) {
      for (const { session } of agents) session.receive({ heartbeat: {} });
      await clock.advance(1_000);
    }
  };
  const isStopped = () =>
    agents[0].got.some(({ assignments }) => assignments?.update_tasks?.some((one) => one.desired_state === 'shutdown'));
  return { dispatcher, open, wait, isStopped };
}

test('a routed task is told to stop only when no proxy has an open request to it', async () => {
  const { dispatcher, open, wait, isStopped } = await draining();
  await wait(limits.route_drain_ms / 1_000 - 5);
  assert.ok(!isStopped());
  open('other');
  await wait(3);
  assert.ok(isStopped());
  await dispatcher.stop();
});

test('a node cannot keep a task from stopping by naming it forever', async () => {
  const { dispatcher, wait, isStopped } = await draining();
  await wait((limits.route_drain_ms + limits.endpoint_withdrawal_ms) / 1_000 + 1);
  assert.ok(isStopped());
  await dispatcher.stop();
});

test('a longer grace period lengthens the wait, which still ends with the last request', async () => {
  const { dispatcher, open, wait, isStopped } = await draining(120e9);
  await wait(100);
  assert.ok(!isStopped());
  open();
  await wait(3);
  assert.ok(isStopped());
  await dispatcher.stop();
});

/** t1 was replaced by t2, and the proxy of n2 reports that its requests take long. */
async function replaced() {
  const settings = makeCluster({ id: 'c', feature_level: FEATURE_LEVEL });
  const { dispatcher, store, clock, join } = await cluster(
    { action: 'create', kind: 'cluster', object: settings },
    network,
    taskOn(1, [80]),
    taskOn(2, [80], 1),
  );
  const object = makeService({
    ...store.view.services.get('web'),
    spec: { name: 'web', update_config: { order: 'start_first' } },
  });
  await store.update(() => [{ action: 'update', kind: 'service', object }]);
  const agents = [await join('n1'), await join('n2')];
  await change(store, 't1', { desired_state: 'shutdown' });
  await clock.advance(100);
  const report = (task_ids: string[], cut_task_ids: string[] = []): void =>
    agents[1]?.session.receive({ open_requests: { task_ids, long_task_ids: task_ids, cut_task_ids } });
  report(['t1']);
  /** Returns whether the task was told to stop within this time. */
  const stopsWithin = async (seconds: number): Promise<boolean> => {
    for (let second = 0; second < seconds; second++) {
      for (const agent of agents) acknowledge(agent);
      await clock.advance(1_000);
    }
    const sent = agents[0]?.got.flatMap(({ assignments }) => assignments?.update_tasks ?? []) ?? [];
    return sent.some(({ desired_state }) => desired_state === 'shutdown');
  };
  const task = () => must(store.view.tasks.get('t1'), 'the task');
  return { dispatcher, store, agents, join, report, stopsWithin, task };
}

test('a replaced task is not told to stop while it drains, also if a node connects again', async () => {
  const { dispatcher, agents, join, report, stopsWithin, task } = await replaced();
  assert.ok(!(await stopsWithin(100)));
  assert.ok(isDraining(task()));
  for (const index of [0, 1]) {
    agents[index]?.session.onClose();
    agents[index] = await join(`n${index + 1}`);
    report(['t1']);
    assert.ok(!(await stopsWithin(100)));
  }
  report([], ['t1']);
  assert.ok(await stopsWithin(3));
  assert.match(task().status.err, /cut after 30s without progress/);
  await dispatcher.stop();
});

test('a node cannot keep a task whose draining has ended', async () => {
  const { dispatcher, store, stopsWithin, task } = await replaced();
  assert.ok(!(await stopsWithin(100)));
  await change(store, 't1', { draining: { ...must(task().draining, 'its draining'), has_ended: true } });
  assert.ok(await stopsWithin(46));
  await dispatcher.stop();
});
