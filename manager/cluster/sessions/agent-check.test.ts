import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { hasCode, getErrorMessage, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { AgentMessage, AgentMessageInput } from '../../../proto/gen/swarm/v1/AgentMessage.js';
import { getCodec } from '../../../proto/messages.js';
import { makeNetwork, makeNode } from '../../../proto/objects.js';
import type { StoreChange } from '../../store/types.js';
import { ADDR, cluster, newTask } from '../../testing/dispatcher.js';
import { forgedMessages, reported } from '../../testing/forged-messages.js';

const messages = getCodec<AgentMessageInput, AgentMessage>('AgentMessage');
/** Returns the message as it arrives over the wire. */
const said = (input: AgentMessageInput): AgentMessage => messages.canonical(input);

const shell = {
  ...{ network_id: 'open', container_id: 'c1', name: 'shell' },
  ...{ addresses: ['10.0.7.241'], mac: '02:42:0a:00:07:f1' },
};
const network = (id: string, n: number, attachable: boolean): StoreChange => ({
  action: 'create',
  kind: 'network',
  object: makeNetwork({
    id,
    spec: { name: id, attachable },
    state: { vni: 4096 + n, ipam: [{ subnet: `10.0.${n}.0/24`, gateway: `10.0.${n}.1` }] },
  }),
});

async function withNetworks() {
  const all = await cluster(network('open', 7, true), network('closed', 8, false), newTask('a', 'n1', 'assigned'));
  const attachments = [{ network_id: 'open', addresses: ['10.0.7.240/29'] }];
  await all.store.update((view) =>
    ['n1', 'n2'].map((id) => ({
      action: 'update',
      kind: 'node',
      object: makeNode({ ...must(view.nodes.get(id), id), ...(id === 'n1' && { attachments }) }),
    })),
  );
  const nodeOf = (id: string) => must(all.store.view.nodes.get(id), id);
  return { ...all, nodeOf };
}

test('dispatcher: a node that sends something impossible is refused with the name of the field, and no other node is', async () => {
  for (const [field, lie] of forgedMessages({ attachable: 'open', closed: 'closed' })) {
    const { clock, fatal, join, nodeOf, dispatcher } = await withNetworks();
    const [liar, other] = [await join('n1'), await join('n2')];
    const before = nodeOf('n1');
    liar.session.receive(said(lie));
    await clock.advance(0);
    assert.ok(hasCode(liar.ended, 'INVALID_FIELD'), `${field}: ${String(liar.ended)}`);
    const told = getErrorMessage(liar.ended);
    assert.match(told, new RegExp(`^invalid (?:hello\\.|description\\.)?${field} "`));
    assert.doesNotMatch(told, /\p{Cc}/u);
    const { status, description, attached } = nodeOf('n1');
    assert.deepEqual([status.state, status.message], ['down', `refused: ${told}`]);
    assert.deepEqual([description, attached], [before.description, before.attached]);
    assert.equal(other.ended, undefined);

    // Agents reconnect at once. The node is refused again, so its state does not flap.
    assert.ok(hasCode((await join('n1')).ended, 'INVALID_FIELD'));
    for (let beats = 0; beats < 8; beats++) {
      other.session.receive({ heartbeat: {} });
      await clock.advance(500);
    }
    assert.equal(nodeOf('n1').status.message, `refused: ${told}`);
    assert.equal(nodeOf('n2').status.state, 'ready');
    await dispatcher.stop();
    assert.deepEqual(fatal, []);
  }
});

test('dispatcher: a refused node is stored as down as soon as the store accepts writes again', async () => {
  const { clock, store, join, nodeOf } = await withNetworks();
  const liar = await join('n1');
  const update = store.update.bind(store);
  store.update = () => Promise.reject(swarmError('RAFT_TRANSFERRING', { to: 'm2' })); // a transfer that will fail
  liar.session.receive(said({ description: { data_path_addr: '::' } }));
  await clock.advance(0);
  store.update = update;
  assert.equal(nodeOf('n1').status.state, 'ready');
  await clock.advance(5_000);
  const { state, message } = nodeOf('n1').status;
  assert.equal(state, 'down');
  assert.match(message, /^refused: invalid data_path_addr/);
});

test('dispatcher: a refused node is accepted again after a while', async () => {
  const { clock, join, nodeOf } = await withNetworks();
  const liar = await join('n1');
  liar.session.receive(said({ description: { data_path_addr: '::' } }));
  await clock.advance(limits.refused_node_ms);
  await join('n1');
  assert.deepEqual([nodeOf('n1').status.state, nodeOf('n1').status.message], ['ready', '']);
});

test('dispatcher: a single node may use a loopback address for overlay networks', async () => {
  const { clock, self, join, nodeOf } = await withNetworks();
  self.addr = `${ADDR}:2377`; // the leader's own node
  const agent = await join('n1');
  agent.session.receive(said({ description: { data_path_addr: '127.0.0.1' } }));
  await clock.advance(0);
  assert.equal(agent.ended, undefined);
  assert.equal(nodeOf('n1').description?.data_path_addr, '127.0.0.1');
});

test('dispatcher: a long error of a task is cut, not refused: any program may write one', async () => {
  const { clock, store, join } = await withNetworks();
  const agent = await join('n1');
  agent.session.receive(said(reported({ state: 'failed', err: 'ä'.repeat(700_000) })));
  await clock.advance(0);
  const err = must(store.view.tasks.get('a'), 'a').status.err;
  assert.match(err, /^ä+…$/);
  assert.ok(Buffer.byteLength(err) <= limits.status_text_bytes_max);
  assert.equal(agent.ended, undefined);
});

test('dispatcher: a container that was started by hand cannot take an address of another', async () => {
  const { clock, store, join, nodeOf } = await withNetworks();
  const range = [{ network_id: 'open', addresses: ['10.0.7.248/29'] }];
  await store.update(() => [
    { action: 'update', kind: 'node', object: makeNode({ ...nodeOf('n2'), attachments: range }) },
  ]);
  const [one, two] = [await join('n1'), await join('n2')];
  one.session.receive(said({ attached: { containers: [{ ...shell, mac: '0a:00:00:00:00:01' }] } }));
  await clock.advance(0);
  const taken = { ...shell, addresses: ['10.0.7.249'] };
  two.session.receive(
    said({
      attached: {
        containers: [
          { ...taken, mac: '0a:00:00:00:00:01' }, // belongs to the container on n1
          { ...taken, mac: '02:42:0a:00:07:05' }, // belongs to the owner of 10.0.7.5
          { ...taken, container_id: 'c2', addresses: ['10.0.7.250'], mac: '02:42:0a:00:07:fa' },
          { ...taken, container_id: 'c3', network_id: 'just-removed' },
        ],
      },
    }),
  );
  await clock.advance(0);
  assert.deepEqual([one.ended, two.ended], [undefined, undefined]);
  const told = one.got.flatMap(({ assignments }) => assignments?.networks?.update_endpoints ?? []);
  const endpoints = told.map(({ key, mac }) => `${String(key)} ${String(mac)}`);
  assert.deepEqual(endpoints, ['n1.c1/open 0a:00:00:00:00:01', 'n2.c2/open 02:42:0a:00:07:fa']);
});

test('dispatcher: of two containers that get the same hardware address at the same moment, one is known', async () => {
  const { clock, join, nodeOf } = await withNetworks();
  const agents = [await join('n1'), await join('n2')];
  for (const { session } of agents) session.receive(said({ attached: { containers: [shell] } }));
  await clock.advance(0);
  assert.deepEqual([nodeOf('n1').attached.length, nodeOf('n2').attached.length], [1, 0]);
});

test('dispatcher: an impossible value that is already stored reaches no node, and a check reports it', async () => {
  const { clock, store, dispatcher, join, nodeOf } = await withNetworks();
  const description = { hostname: 'h1', data_path_addr: 'fe80::1%eth0' };
  await store.update(() => [
    {
      action: 'update',
      kind: 'node',
      object: makeNode({ ...nodeOf('n1'), description, attached: [{ ...shell, mac: 'x\ny' }] }),
    },
    {
      action: 'update',
      kind: 'node',
      object: makeNode({ ...nodeOf('n2'), attachments: [{ network_id: 'open', addresses: ['10.0.7.248/29'] }] }),
    },
  ]);
  const other = await join('n2');
  const told = other.got.flatMap(({ assignments }) => assignments?.networks ?? []);
  assert.deepEqual(
    told.map(({ update_networks, update_peers, update_endpoints }) => [
      update_networks.map(({ id }) => id),
      update_peers.map(({ node_id }) => node_id),
      update_endpoints,
    ]),
    [[['open'], [], []]],
  );
  const verdict = dispatcher.checks.verifyAll();
  await clock.advance(20_000);
  const { nodes } = await verdict;
  assert.equal(nodes.find(({ node_id }) => node_id === 'n1')?.err, 'no other node can reach it at fe80::1%eth0');
});

test('dispatcher: reports from agents of every version are accepted', async () => {
  const { clock, join, nodeOf } = await withNetworks();
  const agent = await join('n1');
  const honest: AgentMessageInput[] = [
    { description: { hostname: 'web-1.example.com', data_path_addr: 'fd00::1' } },
    ...[':2376', '[::]:2376', 'web-1.example.com:2376'].map((docker_api) => ({ description: { docker_api } })),
    { attached: { containers: [{ ...shell, aliases: ['0123456789ab', 'my_db', 'any thing'] }] } },
    { network_ack: { sequence: 1, err: 'ip -force -batch - failed: x\ny' } },
    reported({ timestamp: '2026-01-01T00:00:00.000Z', err: 'one\ntwo', container_status: { container_id: 'ab12' } }),
    reported({ state: 'complete', port_status: [{ host_ip: '::', target_port: 80, published_port: 32768 }] }),
  ];
  for (const each of honest) agent.session.receive(said(each));
  await clock.advance(0);
  assert.equal(agent.ended, undefined);
  assert.deepEqual(nodeOf('n1').attached[0]?.aliases, ['0123456789ab', 'my_db', 'any thing']);
});
