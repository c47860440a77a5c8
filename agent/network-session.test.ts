import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimClock, sleep } from '../lib/clock.js';
import type { AgentMessageInput } from '../proto/gen/swarm/v1/AgentMessage.js';
import type { NetworkChanges } from '../proto/gen/swarm/v1/NetworkChanges.js';
import { NetworkSessionHandler } from './network-session.js';
import { createEmptyNetworkChanges } from '../proto/network-changes.js';
import { makeAssignments } from './testing/agent.js';
import type { NetworkFact } from '../proto/gen/swarm/v1/NetworkFact.js';

const MEMBER = { code: 'member', values: ['10.1.1.1'] };
const ALTERED = { code: 'altered', values: ['t'] };

function talk() {
  const clock = new SimClock();
  const said: AgentMessageInput[] = [];
  const told: string[] = [];
  const outcomes: string[] = [];
  let facts = (): Promise<NetworkFact[]> => Promise.resolve([MEMBER]);
  const networks = {
    update: (changes: NetworkChanges, kind: string) => told.push(`${kind} ${changes.remove_networks.join()}`),
    waitUntilApplied: () => Promise.resolve({ err: outcomes.shift() ?? '' }),
    readAppliedFacts: () => facts(),
    paths: {
      test: () => Promise.resolve({ paths: [], facts: [ALTERED], notes: ['a narrow path'] }),
      avoidedTasks: new Set<string>(),
    },
    findListeners: (ports: readonly string[]) =>
      Promise.resolve(ports.map((port) => ({ port, address: '', program: 'nginx' }))),
    listListeningPorts: () => Promise.resolve(new Set(['tcp/22', 'tcp/80'])),
  };
  const reply = (message: AgentMessageInput): void => void said.push(message);
  const it = new NetworkSessionHandler({ networks, clock, send: reply });
  const assign = (kind: 'full' | 'increment', sequence: number, id: string): void =>
    it.handleAssignments(
      makeAssignments(kind, sequence, { networks: { ...createEmptyNetworkChanges(), remove_networks: [id] } }),
      reply,
    );
  return {
    it,
    networks,
    clock,
    said,
    told,
    outcomes,
    assign,
    reply,
    fail: (error: Error) => (facts = () => Promise.reject(error)),
  };
}

test('network talk: acknowledges changes once they are in force; assignments without network changes get no answer', async () => {
  const { it, said, told, assign, reply, clock } = talk();
  assign('full', 1, 'n1');
  it.handleAssignments(makeAssignments('increment', 2), reply);
  assign('increment', 3, 'n2');
  await clock.advance(0);
  assert.deepEqual(told, ['full n1', 'increment n2']);
  assert.deepEqual(
    said.map(({ network_ack }) => network_ack?.sequence),
    [1, 3],
  );
});

test('network talk: reports a failure, and the success of a later retry', async () => {
  const { said, outcomes, assign, clock } = talk();
  outcomes.push('no such device', 'no such device');
  assign('full', 1, 'n1');
  await clock.advance(0);
  assert.deepEqual(said, [{ network_ack: { sequence: 1, err: 'no such device' } }]);
  await clock.advance(3_000);
  assert.deepEqual(
    said.map(({ network_ack }) => network_ack?.err),
    ['no such device', 'no such device', ''],
  );
});

test('network talk: answers a check with what is in force, or with the reason why it could not look', async () => {
  const { it, said, reply, clock, fail } = talk();
  it.handleCheck({ check_id: 'c1', peer_ids: [], ports: [] }, 7, reply);
  await clock.advance(0);
  fail(new Error('nft is gone'));
  it.handleCheck({ check_id: 'c2', peer_ids: [], ports: [] }, 8, reply);
  await clock.advance(0);
  it.handleCheck({ check_id: 'c3', peer_ids: [], ports: ['tcp/80', 'tcp/81'] }, 9, reply);
  await clock.advance(0);
  assert.deepEqual(said, [
    { network_report: { check_id: 'c1', sequence: 7, coded_facts: [MEMBER, ALTERED], notes: ['a narrow path'] } },
    { network_report: { check_id: 'c2', sequence: 8, err: 'nft is gone' } },
    {
      network_report: {
        check_id: 'c3',
        sequence: 9,
        listeners: [{ port: 'tcp/80', address: '', program: 'nginx' }],
        listening_ports: { ports: ['tcp/22', 'tcp/80'] },
      },
    },
  ]);
});

test('network talk: reports containers run by hand when they change, and to each new session', () => {
  const { it, said } = talk();
  const one = { network_id: 'n', container_id: 'c', name: 'box', addresses: ['10.0.1.241'], mac: '', aliases: [] };
  it.handleSessionStart();
  it.reportAttached([one]);
  it.reportAttached([{ ...one }]);
  it.handleSessionStart();
  it.reportAttached([]);
  assert.deepEqual(
    said.map(({ attached }) => attached?.containers?.length),
    [1, 1, 0],
  );
});

test('network talk: tells a new session also that no container is left, but nothing before the first look', () => {
  const { it, said } = talk();
  it.handleSessionStart();
  assert.deepEqual(said, []);
  it.reportAttached([]);
  it.handleSessionStart();
  assert.deepEqual(said, [{ attached: { containers: [] } }, { attached: { containers: [] } }]);
});

test('network talk: the proxy gets changes after the kernel, and the answer waits for it', async () => {
  const clock = new SimClock();
  const steps: string[] = [];
  const after = (ms: number, step: string): Promise<void> => sleep(clock, ms).then(() => void steps.push(step));
  const { networks } = talk();
  const send = (message: AgentMessageInput): void => void steps.push(JSON.stringify(message));
  const it: NetworkSessionHandler = new NetworkSessionHandler({
    networks: { ...networks, waitUntilApplied: () => after(20, 'kernel').then(() => ({ err: '' })) },
    proxy: {
      update: () =>
        after(10, 'proxy').then(() => it.reportOpenRequests({ task_ids: ['t1'], long_task_ids: [], cut_task_ids: [] })),
      setAvoidedTasks: () => undefined,
    },
    clock,
    send,
  });
  it.handleAssignments(makeAssignments('full', 1, { networks: createEmptyNetworkChanges() }), send);
  await clock.advance(30);
  it.handleSessionStart();
  const open = '{"open_requests":{"task_ids":["t1"],"long_task_ids":[],"cut_task_ids":[]}}';
  assert.deepEqual(steps.splice(0), ['kernel', 'proxy', open, '{"network_ack":{"sequence":1,"err":""}}', open]);
});

test('network talk: a change that needs no acknowledgement gets one only for an error, or for an earlier change', async () => {
  const { it, said, outcomes, assign, reply, clock } = talk();
  const add = (sequence: number): void =>
    it.handleAssignments(
      makeAssignments('increment', sequence, { networks: createEmptyNetworkChanges(), needs_no_ack: true }),
      reply,
    );
  assign('full', 1, 'n1');
  add(2);
  await clock.advance(0);
  outcomes.push('no such device');
  add(3);
  await clock.advance(3_000);
  outcomes.push('no such device');
  assign('increment', 4, 'n2');
  add(5);
  add(6);
  await clock.advance(3_000);
  assert.deepEqual(
    said.map(({ network_ack }) => [network_ack?.sequence, network_ack?.err].join(' ')),
    ['1 ', '3 no such device', '5 '],
  );
});
