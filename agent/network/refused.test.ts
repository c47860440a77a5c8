import assert from 'node:assert/strict';
import test from 'node:test';
import { hasCode, swarmError } from '../../lib/errors.js';
import { assignedTask } from '../testing/agent.js';
import { changesOf, networkRecord, node, WEB } from '../testing/network.js';

const TASK = assignedTask('t1', { networks: [{ network_id: 'a', addresses: ['10.0.1.11/24'] }] });

test('networks: the error says why a node cannot have a network: a route, a name in the engine, encryption', async (t) => {
  const { host, engine, open } = node(t);
  host.routes.push({ dst: '10.0.1.0/24', dev: 'tun0' });
  const labels = { 'com.docker.compose.project': 'net' };
  await engine.createNetwork({ name: 'net-b', labels, options: {}, internal: false, subnets: [] });
  const networks = await open();
  const update_networks = [
    networkRecord('a', 1),
    networkRecord('b', 2, { ipam: [{ subnet: '172.20.0.0/24', gateway: '172.20.0.1' }] }),
    networkRecord('c', 3, { options: { encrypted: '' }, ipam: [{ subnet: '172.21.0.0/24', gateway: '172.21.0.1' }] }),
  ];
  networks.update(changesOf({ update_networks }), 'full');
  const { err } = await networks.waitUntilSettled();
  for (const reason of [
    /this node cannot create network net-a: its subnet 10\.0\.1\.0\/24 overlaps with the route to 10\.0\.1\.0\/24 by tun0/,
    /this node cannot create network net-b: the engine already has a network of that name, with driver bridge\. It belongs to the Compose project net: end that with "docker compose down"/,
    /this node cannot create network net-c: it must be encrypted, and this node cannot encrypt/,
  ]) {
    assert.match(err, reason);
  }
  await assert.rejects(networks.attach(TASK), (error) => hasCode(error, 'NETWORK_UNUSABLE'));
  host.routes.pop();
  networks.update(changesOf(WEB), 'increment');
  await networks.attach(TASK);
  await networks.close();
});

test('networks: if the engine refuses a network because of one that it does not list, the error says what to do', async (t) => {
  const { engine, open } = node(t);
  const networks = await open();
  const refuseFor = (id = '') => {
    const detail = `cannot create network 1a (sw-7): conflicts with network ${id} (sw-7): networks have same bridge name`;
    engine.createNetwork = () => Promise.reject(swarmError('ENGINE_REFUSED', { action: 'creating failed', detail }));
  };
  refuseFor('2b');
  networks.update(changesOf(WEB), 'full');
  await assert.rejects(
    networks.attach(TASK),
    /this node cannot create network net-a: .*it does not list it\. To clear this, stop the engine, delete \/.*local-kv\.db,/,
  );
  const [listed] = await engine.listNetworks();
  refuseFor(listed?.id);
  await networks.check();
  await assert.rejects(networks.attach(TASK), (error) => hasCode(error, 'NETWORK_UNUSABLE'));
  await networks.close();
});

test('networks: invalid or unexpected JSON from a tool is reported and does not end swarmd, which then recovers', async (t) => {
  const { host, clock, open } = node(t);
  const networks = await open();
  const run = host.run.bind(host);
  for (const listing of [
    'ip -json -details',
    'ip -4 -json route',
    'bridge -json',
    'nft -j -s -n list chains',
    'nft -j',
  ]) {
    for (const [stdout, complaint] of [
      ['[{"ifname":"hsr0", slave1 eth1', /not valid JSON/],
      ['null', /in an unexpected format/],
    ] as const) {
      host.run = async (argv, input) => {
        const outcome = await run(argv, input);
        return argv.join(' ').startsWith(listing) ? { ...outcome, code: 0, stdout } : outcome;
      };
      networks.update(changesOf(WEB), 'full');
      assert.match((await networks.check()).err, complaint, listing);
    }
  }
  host.run = run;
  await clock.advance(20_000);
  assert.deepEqual(await networks.waitUntilSettled(), { err: '' });
  await networks.close();
});
