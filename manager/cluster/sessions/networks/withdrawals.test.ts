import assert from 'node:assert/strict';
import { test } from 'node:test';
import { limits } from '../../../../lib/limits.js';
import { makeNetwork, makeService, makeTask } from '../../../../proto/objects.js';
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
const taskOn = (slot: number, route_ports: number[] = []): StoreChange => ({
  action: 'create',
  kind: 'task',
  object: makeTask({
    ...{ id: `t${slot}`, service_id: 'web', slot, node_id: `n${slot}`, route_ports },
    status: { state: 'running' },
    desired_state: 'running',
    networks: [{ network_id: 'a', addresses: [`10.0.7.${slot + 1}/24`] }],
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
  assert.ok(one.got[0]?.welcome?.confirms_withdrawals);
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
  const open = (...task_ids: string[]) => agents[1].session.receive({ open_requests: { task_ids } });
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
