import assert from 'node:assert/strict';
import test from 'node:test';
import type { NetworkPathInput } from '../../proto/gen/swarm/v1/NetworkPath.js';
import type { NodeStatusInput } from '../../proto/gen/swarm/v1/NodeStatus.js';
import { makeNode } from '../../proto/objects.js';
import type { Node } from '../../proto/types.js';
import { listBrokenPaths, explainPaths, findIsolatedNodes } from './paths.js';

const to = (node_id: string, more: NetworkPathInput = {}): NetworkPathInput => ({
  node_id,
  port: 4790,
  encrypted: true,
  mtu: 1338,
  ...more,
});
function node(n: number, broken: NetworkPathInput[] = [], status: NodeStatusInput = {}, reaches_nobody = false): Node {
  const [id, addr] = [`h${n}`, `192.168.0.${n}`];
  return makeNode({
    id,
    status: { state: 'ready', addr, ...status },
    description: { hostname: id, data_path_addr: addr, paths: { broken, reaches_nobody } },
  });
}
const byId = (...nodes: Node[]) => new Map(nodes.map((one) => [one.id, one]));
const told = (from: Node, ...others: Node[]): string =>
  explainPaths(listBrokenPaths(from, byId(...others)))
    .map(({ text }) => text)
    .join('\n');

test('paths: peers with the same port and cause are named together', () => {
  const from = node(1, [to('h3'), to('h4', { carried: 1200 }), to('h2')]);
  const [blocked = '', narrow = ''] = told(from, node(2), node(3), node(4)).split('\n');
  assert.match(blocked, /^node h1 cannot reach h2\b.* h3 on UDP port 4790 \(WireGuard\). Likely cause: a firewall$/);
  assert.match(narrow, /^node h1 loses large packets to h4 .* 1200 bytes arrive, but not those of 1338/);
});

test('paths: NAT is the likely cause only where it prevents a connection', () => {
  const [home, office] = [{ addr: '203.0.113.1' }, { addr: '203.0.113.2' }];
  assert.match(told(node(1, [to('h2')], home), node(2, [], office)), /different NATs/);
  assert.match(told(node(1, [to('h2')], home), node(2, [], home)), /a firewall/);
  assert.match(told(node(1, [to('h2')], home), node(2)), /a firewall/);
  assert.match(told(node(1, [to('h2', { encrypted: false })], home), node(2)), /only WireGuard can cross/);
});

test('paths: nothing is broken while either end is down, busy, restarting or removed', () => {
  for (const status of [
    { state: 'down' },
    { state: 'unknown' },
    { reason_code: 'busy' },
    { reason_code: 'restarting' },
  ] as const) {
    assert.equal(told(node(1, [to('h2')]), node(2, [], status)), '');
    assert.equal(told(node(1, [to('h2')], status), node(2)), '');
  }
  assert.equal(told(node(1, [to('h2')])), '');
});

test('paths: a node that reaches nobody is isolated only if somebody is there', () => {
  assert.deepEqual([...findIsolatedNodes(byId(node(1, [], {}, true), node(2, [to('h1')])))], ['h1']);
  assert.deepEqual([...findIsolatedNodes(byId(node(1, [to('h2')], {}, true), node(2, [], { state: 'down' })))], []);
});
