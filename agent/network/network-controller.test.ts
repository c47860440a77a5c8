import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../lib/assert.js';
import { hasCode, swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { describeNetworkFact } from '../../model/network/fact-text.js';
import type { NetworkChangesInput } from '../../proto/gen/swarm/v1/NetworkChanges.js';
import { assignedTask } from '../testing/agent.js';
import { changesOf, endpointRecord, expected, networkRecord, node, OF_TASK, WEB } from '../testing/network.js';

const TASK = assignedTask('t1', {
  networks: [
    { network_id: 'a', addresses: ['10.0.1.11/24'], driver_opts: { metric: '7' } },
    { network_id: 'ing', addresses: ['10.0.0.11/24'] },
  ],
});

test('networks: the records are in force, changes are small, and nothing is left after the last network', async (t) => {
  const { host, engine, listening, open } = node(t);
  const networks = await open();
  networks.update(changesOf(WEB), 'full');
  assert.deepEqual(await networks.waitUntilSettled(), { err: '' });
  assert.deepEqual(await networks.readAppliedFacts(), expected(WEB));
  assert.deepEqual([...listening], ['10.0.0.1', '10.0.1.1']);
  assert.equal(host.devices.get('sw-1000')?.mac, '02:53:0a:00:00:07');
  assert.equal(host.rules.length, 2);

  await networks.waitUntilSettled();
  host.runs.splice(0);
  const withdrawn = {
    update_endpoints: [endpointRecord('t2', 'web', 'a', '10.0.1.12', { node_id: 'node1', serving: false })],
  };
  networks.update(changesOf(withdrawn), 'increment');
  await networks.waitUntilSettled();
  assert.deepEqual(
    host.runs.map(({ argv }) => argv),
    ['nft -f -', 'conntrack -L -p udp'],
  );
  assert.deepEqual(await networks.readAppliedFacts(), expected(WEB, withdrawn));

  networks.update(changesOf({}), 'full');
  assert.deepEqual(await networks.waitUntilSettled(), { err: '' });
  assert.deepEqual([...host.devices.keys()], ['eth0']);
  assert.equal(host.table.exists, false);
  assert.deepEqual([host.rules, [...listening], await networks.readAppliedFacts()], [[], [], []]);
  assert.equal((await engine.listNetworks()).length, 3);
  await networks.close();
});

test('networks: if a new leader repeats known records, no program runs', async (t) => {
  const { host, open } = node(t);
  const networks = await open();
  networks.update(changesOf(WEB), 'full');
  await networks.waitUntilSettled();
  host.runs.splice(0);
  networks.update(changesOf(WEB), 'full');
  assert.deepEqual(await networks.waitUntilSettled(), { err: '' });
  assert.deepEqual(host.runs, []);
  const more = { ...WEB, update_networks: [...(WEB.update_networks ?? []), networkRecord('b', 2)] };
  networks.update(changesOf(more), 'full');
  await networks.waitUntilSettled();
  assert.ok(host.devices.has('sw-1002'));
  await networks.close();
});

test('networks: a service publishes a port at every address, or at one', async (t) => {
  const { open } = node(t);
  const networks = await open();
  const at = {
    key: 'tcp/81/127.0.0.1',
    service_id: 'web',
    protocol: 'tcp',
    published_port: 81,
    target_port: 80,
  } as const;
  const ports = [...(WEB.update_ports ?? []), { ...at, host_ip: '127.0.0.1' }];
  networks.update(changesOf({ ...WEB, update_ports: ports }), 'full');
  const isTaken = (port: number, address: string, protocol = 'tcp') =>
    networks.isPublished({ protocol, port, address });
  assert.deepEqual([isTaken(8080, ''), isTaken(8080, '10.0.0.1'), isTaken(8080, '', 'udp')], [true, true, false]);
  assert.deepEqual([isTaken(81, ''), isTaken(81, '127.0.0.1'), isTaken(81, '10.0.0.1')], [true, true, false]);
  await networks.close();
});

test('networks: a task’s container gets its networks in order, its addresses, and the gateway as name server', async (t) => {
  const { open } = node(t);
  const networks = await open();
  await assert.rejects(networks.attach(TASK), (error) => hasCode(error, 'NETWORK_MISSING'));
  networks.update(changesOf(WEB), 'full');
  assert.deepEqual(await networks.attach(TASK), {
    mode: 'net-a',
    endpoints: [
      { network: 'net-a', endpoint: { addresses: ['10.0.1.11'], mac: '02:42:0a:00:01:0b', options: { metric: '7' } } },
      {
        network: '0-swarm-ingress',
        endpoint: { addresses: ['10.0.0.11'], mac: '02:42:0a:00:00:0b', options: {}, maskedNames: ['web'] },
      },
    ],
    nameservers: ['10.0.1.1'],
    peerAddress: '10.0.1.11',
  });
  await networks.close();
});

test('networks: a host whose nft refuses everything runs no task in a network, and says why', async (t) => {
  const { host, clock, open } = node(t);
  host.refuse = (line) => (line === 'nft -f -' ? 'syntax error, unexpected string' : undefined);
  const networks = await open();
  networks.update(changesOf(WEB), 'full');
  const isNamed = (error: Error) => hasCode(error, 'NETWORK_UNUSABLE') && error.message.includes('unexpected string');
  await assert.rejects(networks.attach(TASK), isNamed);
  host.refuse = undefined; // an administrator has installed another version
  await clock.advance(limits.network_check_period_ms);
  assert.deepEqual(await networks.waitUntilSettled(), { err: '' });
  assert.equal((await networks.attach(TASK)).mode, 'net-a');
  await networks.close();
});

test('networks: a container with another hardware address than in the records is reported', async (t) => {
  const { engine, open, run } = node(t);
  const networks = await open();
  networks.update(changesOf(WEB), 'full');
  await networks.waitUntilSettled();
  await run('t1.1.t1', 'net-a', '10.0.1.11', OF_TASK);
  assert.deepEqual(await networks.readAppliedFacts(), expected(WEB), 'the usual one');
  const [one] = await engine.listContainers(OF_TASK);
  const endpoint = { addresses: ['10.0.1.11'], mac: '3e:00:00:00:00:01', options: {} };
  await engine.connectNetwork('net-a', must(one, 'the container').id, endpoint);
  const usual = expected(WEB).map(describeNetworkFact);
  const surplus = (await networks.readAppliedFacts()).map(describeNetworkFact).filter((line) => !usual.includes(line));
  assert.deepEqual(surplus, [
    'address 10.0.1.11 in net-a: its container has 3e:00:00:00:00:01, and other nodes send to 02:42:0a:00:01:0b',
  ]);
  await networks.close();
});

test('networks: containers renew their cached hardware addresses if one cannot be derived from its IP address', async (t) => {
  const { host, open } = node(t);
  const networks = await open();
  networks.update(changesOf(WEB), 'full');
  await networks.waitUntilSettled();
  const byHand = endpointRecord('tool', '', 'a', '10.0.1.240', { node_id: 'node2' });
  const asked = () => host.ran('sh ').map((argv) => argv.split(' sh ').at(-1));
  networks.update(changesOf({ update_endpoints: [byHand] }), 'increment');
  await networks.waitUntilSettled();
  assert.deepEqual(asked(), [], 'it can be told from the address');
  networks.update(changesOf({ update_endpoints: [{ ...byHand, mac: '3e:00:00:00:00:01' }] }), 'increment');
  await networks.waitUntilSettled();
  assert.deepEqual(asked(), ['10.0.1.240']);
  await networks.close();
});

test('networks: foreign changes, and losses of the engine, are repaired within a period', async (t) => {
  const { host, clock, repairs, open } = node(t);
  const networks = await open();
  networks.update(changesOf(WEB), 'full');
  await networks.waitUntilSettled();
  const before = repairs.count;
  host.table.sets.get('members')?.clear();
  host.table.chains.get('published')?.pop();
  host.rules.pop();
  host.neighbours.clear();
  host.devices.delete('vx-1001');
  host.sysctls.set('net.ipv4.ip_forward', '0').set('net.ipv4.conf.sw-1000.route_localnet', '0');
  assert.notDeepEqual(await networks.readAppliedFacts(), expected(WEB));
  await clock.advance(limits.network_check_period_ms + 1);
  await networks.waitUntilSettled();
  assert.deepEqual(await networks.readAppliedFacts(), expected(WEB));
  assert.equal(host.rules.length, 2);
  assert.equal(host.table.chains.get('published')?.length, 7);
  assert.deepEqual([...host.sysctls.values()], ['1', '1']);
  assert.equal(repairs.count, before + 1);
  await networks.close();
});

test('networks: after a failed command the kernel is read again; remaining problems are reported and retried', async (t) => {
  const { host, clock, open } = node(t);
  const networks = await open();
  networks.update(changesOf(WEB), 'full');
  await networks.waitUntilSettled();
  host.table.sets.get('vips')?.clear(); // the next change cannot delete its element
  const gone = { remove_endpoints: ['t2/a'] };
  networks.update(changesOf(gone), 'increment');
  assert.deepEqual(await networks.waitUntilSettled(), { err: '' });
  assert.deepEqual(await networks.readAppliedFacts(), expected(WEB, gone));
  assert.deepEqual(host.table.elements('gone'), [['10.0.1.12', '']]);

  await networks.waitUntilSettled();
  host.failNext.set('iptables', 'Another app is currently holding the xtables lock');
  assert.match((await networks.check()).err, /iptables -w 10 -S failed: Another app/);
  await clock.advance(1000);
  assert.deepEqual(await networks.waitUntilSettled(), { err: '' });

  networks.update(
    changesOf({ update_endpoints: [endpointRecord('t3', 'web', 'a', '10.0.1.12', { node_id: 'node1' })] }),
    'increment',
  );
  await networks.waitUntilSettled();
  assert.deepEqual(host.table.elements('gone'), [], 'an address that is another’s now');
  await networks.close();
});

test('networks: the set `gone` is correct in every order of an address’s end, its next use, and a failure', async (t) => {
  const { host, clock, open } = node(t);
  const networks = await open();
  networks.update(changesOf(WEB), 'full');
  await networks.waitUntilSettled();
  const next = (task: string) => endpointRecord(task, 'web', 'a', '10.0.1.12', { node_id: 'node1' });
  const gone = (): unknown => host.table.elements('gone').map(([address]) => address);
  const tell = async (changes: NetworkChangesInput): Promise<void> => {
    networks.update(changesOf(changes), 'increment');
    await networks.waitUntilSettled();
  };
  await tell({ update_endpoints: [next('t3')] });
  await tell({ remove_endpoints: ['t2/a'] });
  assert.deepEqual(gone(), [], 'the next holder was there before the last one’s end was told');
  await tell({ remove_endpoints: ['t3/a'] });
  assert.deepEqual(gone(), ['10.0.1.12']);

  host.failNext.set('nft', 'Could not process rule: Device or resource busy');
  host.table.sets.get('vips')?.clear(); // the next read finds more differences
  networks.update(changesOf({ update_endpoints: [next('t4')] }), 'increment');
  await networks.waitUntilSettled();
  assert.deepEqual(gone(), [], 'the run failed, what it had to do did not get lost');

  await tell({ remove_endpoints: ['t4/a'] });
  assert.deepEqual(gone(), ['10.0.1.12']);
  await clock.advance(limits.network_gone_ms + 1);
  await tell({ update_endpoints: [next('t5')].map((each) => ({ ...each, addresses: ['10.0.1.99'] })) });
  assert.deepEqual(gone(), [], 'nobody waits that long');
  await tell({ remove_endpoints: ['t5/a'] });
  await tell({ remove_networks: ['a'] });
  assert.deepEqual(gone(), [], 'its network is no more');
  await networks.close();
});

test('networks: a broken one, whose device is no port of its bridge, does not stop the others', async (t) => {
  const { host, open } = node(t);
  const networks = await open();
  networks.update(changesOf(WEB), 'full');
  await networks.waitUntilSettled();
  host.loose.add('vx-1001');
  must(host.devices.get('vx-1001'), 'the device').master = '';
  host.ports.clear(); // the kernel removes these with the port
  assert.match((await networks.check()).err, /network net-a .*Cannot find device/);
  const more: NetworkChangesInput = {
    update_endpoints: ['a', 'ing'].map((id, i) =>
      endpointRecord('t3', 'web', id, `10.0.${1 - i}.13`, { node_id: 'node1' }),
    ),
  };
  networks.update(changesOf(more), 'increment');
  await networks.waitUntilSettled();
  const isPort = ({ code }: { code: string }): boolean => code === 'port';
  assert.deepEqual((await networks.readAppliedFacts()).filter(isPort), expected(WEB, more).filter(isPort));
  await networks.close();
});

test('networks: if the kernel refuses an entry, the others are written, and it is reported and retried', async (t) => {
  const { host, clock, open } = node(t);
  const networks = await open();
  networks.update(changesOf(WEB), 'full');
  await networks.waitUntilSettled();
  host.refused.add('10.0.1.13');
  const more: NetworkChangesInput = {
    update_endpoints: ['a', 'ing'].map((id, i) =>
      endpointRecord('t3', 'web', id, `10.0.${1 - i}.13`, { node_id: 'node1' }),
    ),
  };
  networks.update(changesOf(more), 'increment');
  assert.match((await networks.waitUntilSettled()).err, /No buffer space available/);
  const refused = (line: string): boolean => line.startsWith('address 10.0.1.13 in ');
  const all = expected(WEB, more).map(describeNetworkFact);
  assert.equal(all.filter(refused).length, 1);
  assert.deepEqual(
    (await networks.readAppliedFacts()).map(describeNetworkFact),
    all.filter((line) => !refused(line)),
  );
  host.refused.clear();
  await clock.advance(1_000);
  assert.deepEqual(await networks.waitUntilSettled(), { err: '' });
  assert.deepEqual((await networks.readAppliedFacts()).map(describeNetworkFact), all);
  await networks.close();
});

test('networks: removes flows that bypass new rules: over UDP of withdrawn backends and new ports, otherwise of ended containers', async (t) => {
  const { host, clock, open } = node(t);
  const networks = await open();
  networks.update(changesOf(WEB), 'full');
  await networks.waitUntilSettled();
  host.flows['udp'] = [
    'udp 17 20 src=10.0.1.9 dst=10.0.1.2 sport=1000 dport=53 src=10.0.1.12 dst=10.0.1.9 sport=53 dport=1000 mark=0 use=1',
    'udp 17 20 src=10.0.1.9 dst=10.0.1.2 sport=1001 dport=53 src=10.0.1.11 dst=10.0.1.9 sport=53 dport=1001 mark=0 use=1',
    'udp 17 20 src=192.168.0.9 dst=192.168.0.100 sport=1002 dport=9000 [UNREPLIED] src=192.168.0.100 dst=192.168.0.9 sport=9000 dport=1002 mark=0 use=1',
  ].join('\n');
  const flow = 'src=10.0.1.9 dst=10.0.1.2 sport=7 dport=7 src=10.0.1.12 dst=10.0.1.9 sport=7 dport=7 mark=0 use=1';
  host.flows['tcp'] = `tcp 6 300 FIN_WAIT ${flow}`;
  host.flows['sctp'] = `sctp 132 209 ESTABLISHED ${flow}`;
  const record = endpointRecord('t2', 'web', 'a', '10.0.1.12', { node_id: 'node1', serving: false });
  host.failNext.set('conntrack', 'Operation failed: No buffer space available');
  networks.update(changesOf({ update_endpoints: [record] }), 'increment');
  assert.match((await networks.waitUntilApplied()).err, /No buffer space available/);
  assert.deepEqual(host.forgotten, []);
  await clock.advance(1_000);
  assert.deepEqual(await networks.waitUntilSettled(), { err: '' });
  assert.deepEqual(host.forgotten.splice(0), ['conntrack -D -p udp -d 10.0.1.2 --dport 53 --reply-src 10.0.1.12']);
  networks.update(changesOf({ remove_endpoints: ['t2/a'] }), 'increment');
  await networks.waitUntilSettled();
  const port = { key: 'udp/9000', service_id: 'web', protocol: 'udp', published_port: 9000, target_port: 9 } as const;
  networks.update(changesOf({ update_ports: [port] }), 'increment');
  await networks.waitUntilSettled();
  const which = '-s 10.0.1.9 --sport 7 -d 10.0.1.2 --dport 7 --reply-src 10.0.1.12';
  const ended = ['tcp', 'sctp'].map((protocol) => `conntrack -D -p ${protocol} ${which}`);
  const early = '-d 192.168.0.100 --dport 9000 --reply-src 192.168.0.100';
  assert.deepEqual(host.forgotten.sort(), [...ended, `conntrack -D -p udp ${early}`].sort());
  await networks.close();
});

test('networks: the record on disk is put in force without a manager, and unknown networks stay until the first full set', async (t) => {
  const { host, engine, open } = node(t);
  const first = await open();
  first.update(changesOf(WEB), 'full');
  await first.waitUntilSettled();
  await first.close();
  host.table.load('table inet swarm\ndelete table inet swarm');
  host.devices.delete('vx-1001');
  const labels = { 'com.docker.swarm.network.id': 'old', 'com.docker.swarm.node.id': 'self' };
  const options = { 'com.docker.network.bridge.name': 'sw-2000' };
  await engine.createNetwork({ name: 'old', labels, options, internal: false, subnets: [] });

  const second = await open();
  assert.deepEqual(await second.waitUntilSettled(), { err: '' });
  assert.deepEqual(
    (await second.readAppliedFacts()).map(describeNetworkFact).filter((line) => !line.startsWith('network old')),
    expected(WEB).map(describeNetworkFact),
  );
  assert.ok((await engine.listNetworks()).some(({ name }) => name === 'old'));
  second.update(changesOf(WEB), 'full');
  await second.waitUntilSettled();
  assert.ok(!(await engine.listNetworks()).some(({ name }) => name === 'old'));
  await second.close();
});

test('networks: if the engine is slow after a restart of swarmd, the entries of its other networks stay', async (t) => {
  const { host, engine, clock, open } = node(t);
  const subnets = [{ subnet: '172.30.0.0/24', gateway: '172.30.0.1', range: '' }];
  await engine.createNetwork({ name: 'other', labels: {}, options: {}, internal: false, subnets });
  const before = await open();
  before.update(changesOf(WEB), 'full');
  await before.waitUntilSettled();
  await before.close();
  const inside = () => host.table.elements('inside').map(([subnet]) => subnet);
  assert.ok(inside().includes('172.30.0.0/24'));
  engine.latency.networks = 30_000;
  const networks = await open();
  networks.update(changesOf(WEB), 'full');
  assert.deepEqual(await networks.waitUntilApplied(), { err: '' });
  assert.ok(inside().includes('172.30.0.0/24'));
  engine.latency.networks = 0;
  await clock.advance(60_000);
  assert.deepEqual(await networks.readAppliedFacts(), expected(WEB));
  await networks.close();
});

test('networks: after a restart, the table is replaced in one transaction, and is never without its elements', async (t) => {
  const { host, open } = node(t);
  const before = await open();
  before.update(changesOf(WEB), 'full');
  await before.waitUntilSettled();
  await before.close();
  host.runs.splice(0);
  const networks = await open();
  assert.deepEqual(await networks.waitUntilSettled(), { err: '' });
  assert.deepEqual(await networks.readAppliedFacts(), expected(WEB));
  const [load, ...more] = host.ran('nft -f').filter((input) => input.includes('inet swarm'));
  assert.match(load ?? '', /delete table inet swarm/);
  assert.match(load ?? '', /add element inet swarm ports /);
  assert.deepEqual(more, []);
  await networks.close();
});

test('networks: waits for an engine that is away; a network with a container in it is removed later', async (t) => {
  const { engine, clock, open, run } = node(t);
  const networks = await open();
  engine.disconnect();
  networks.update(changesOf(WEB), 'full');
  assert.match((await networks.waitUntilSettled()).err, /cannot reach the container engine/);
  await assert.rejects(networks.attach(TASK), (error) => hasCode(error, 'NETWORK_NOT_READY'));
  engine.connect();
  await clock.advance(2_000);
  assert.deepEqual(await networks.waitUntilSettled(), { err: '' });

  const id = await run('c.1.t1', 'net-a', '10.0.1.11', OF_TASK);
  networks.update(changesOf({ remove_networks: ['a'] }), 'increment');
  assert.match((await networks.waitUntilSettled()).err, /has active endpoints/);
  engine.exit(id, 0);
  await clock.advance(20_000);
  assert.deepEqual(await networks.waitUntilSettled(), { err: '' });
  assert.ok(!(await engine.listNetworks()).some(({ name }) => name === 'net-a'));
  await networks.close();
});

test('networks: a bridge that somebody deletes is created again, without its containers', async (t) => {
  const { host, engine, clock, open, run } = node(t);
  const networks = await open();
  networks.update(changesOf(WEB), 'full');
  await networks.waitUntilSettled();
  const id = await run('c.1.t1', 'net-a', '10.0.1.11', OF_TASK);
  host.lose('sw-1001');
  await clock.advance(limits.network_check_period_ms + 1);
  assert.deepEqual(await networks.waitUntilSettled(), { err: '' });
  assert.deepEqual(await networks.readAppliedFacts(), expected(WEB));
  assert.equal((await engine.inspectContainer(id)).addresses.length, 0);
  await networks.close();
});

test('networks: when the node’s address changes, its devices are created again with all their entries', async (t) => {
  const { host, clock, open, move } = node(t);
  const networks = await open();
  networks.update(changesOf(WEB), 'full');
  await networks.waitUntilSettled();
  move('192.168.0.101');
  await clock.advance(limits.network_check_period_ms + 1);
  await networks.waitUntilSettled();
  assert.equal(must(host.devices.get('vx-1001'), 'the device').vxlan?.local, '192.168.0.101');
  assert.deepEqual(await networks.readAppliedFacts(), expected(WEB));
  await networks.close();
});

test('networks: a node that leaves removes everything, and reports what it could not remove', async (t) => {
  const { host, engine, open, run } = node(t);
  const networks = await open();
  networks.update(changesOf(WEB), 'full');
  await networks.waitUntilSettled();
  await run('c.1.t1', 'net-a', '10.0.1.11', OF_TASK);
  await networks.close();
  engine.failNext(
    'remove-network',
    swarmError('ENGINE_REFUSED', { action: 'removing network net-a failed', detail: 'busy' }),
  );
  assert.match((await networks.removeAll()).left, /busy/);
  assert.deepEqual(await networks.removeAll(), { err: '', left: '' });
  assert.deepEqual([[...host.devices.keys()], host.rules, host.table.exists], [['eth0'], [], false]);
});
