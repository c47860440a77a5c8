import assert from 'node:assert/strict';
import test from 'node:test';
import {
  changesOf,
  endpointRecord,
  ingressRecord,
  networkRecord,
  node,
  peerRecord,
  serviceRecord,
  toSentences,
} from '../../testing/network.js';

const on = (n: number, more = {}) => ({ node_id: `node${n}`, ...more });

test('paths: virtual addresses and published ports avoid unreachable tasks while others can serve', async (t) => {
  const { clock, open } = node(t);
  const blocked = new Set([2, 3].map((n) => peerRecord(n).ingress_address));
  const networks = await open({
    sendProbe: ({ to }, onResult) => clock.after(1, () => blocked.has(to) || onResult('answered')),
  });
  const records = changesOf({
    update_networks: [ingressRecord(), networkRecord('a', 1)],
    update_peers: [1, 2, 3].map(peerRecord),
    update_services: [serviceRecord('web', 'a', '10.0.1.2'), serviceRecord('db', 'a', '10.0.1.3')],
    update_ports: [{ key: 'tcp/80', service_id: 'web', published_port: 80, target_port: 80 }],
    update_endpoints: [
      ...[1, 2].map((n) => endpointRecord(`web${n}`, 'web', 'a', `10.0.1.1${n}`, on(n))),
      ...[1, 2].map((n) => endpointRecord(`web${n}`, 'web', 'ing', `10.0.0.1${n}`, on(n))),
      endpointRecord('db', 'db', 'a', '10.0.1.20', on(2)),
      endpointRecord('lost', 'web', 'a', '10.0.1.30', on(3, { serving: false })),
    ],
  });
  networks.update(records, 'full');
  await networks.waitUntilSettled();
  const backends = async (): Promise<string[]> =>
    toSentences(await networks.readAppliedFacts()).flatMap(
      (fact) => /^(?:virtual address|(?:published )?port) .*?: (.*)/.exec(fact)?.[1] ?? [],
    );
  await clock.advance(30_000);
  assert.deepEqual(await backends(), ['10.0.0.11:80', '10.0.1.11', '10.0.1.20']);
  assert.deepEqual([...networks.paths.avoidedTasks], ['web2']);
  assert.deepEqual(
    networks.paths.status?.broken.map(({ node_id }) => node_id),
    ['node2'],
  );
  blocked.clear();
  await clock.advance(10_000);
  assert.deepEqual(await backends(), ['10.0.0.11:80, 10.0.0.12:80', '10.0.1.11, 10.0.1.12', '10.0.1.20']);
  await networks.close();
});
