import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../lib/assert.js';
import { SimClock } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { silentLog } from '../../lib/log.js';
import { FaultTracker } from '../faults.js';
import { FakeEngine } from '../testing/fake-engine.js';
import { assignedTask } from '../testing/agent.js';
import { NetworkApplier } from './applier.js';
import { KernelWriter } from './kernel-writer.js';
import { NetworkRecordIndex } from './records.js';
import { changesOf, endpointRecord, expected, FakeHost, networkRecord, node, WEB } from '../testing/network.js';

test('networks: during a slow command, names lose ended addresses at once, and get new ones afterwards', async (t) => {
  const { host, names, open } = node(t);
  const networks = await open();
  const answers = (): string => {
    const asked = must(names.table.findClient('10.0.1.11', '10.0.1.1'), 'the one that asks').networks;
    return must(names.table.findAddresses({ stack: '', networks: asked }, 'tasks.web'), 'the name').join(' ');
  };
  networks.update(changesOf(WEB), 'full');
  await networks.waitUntilSettled();
  assert.equal(answers(), '10.0.1.11 10.0.1.12');

  let release = (): void => undefined;
  host.paused = new Promise((resolve) => (release = resolve));
  networks.update(changesOf({ update_endpoints: [endpointRecord('t3', 'web', 'a', '10.0.1.13')] }), 'increment');
  await Promise.resolve();
  assert.equal(answers(), '10.0.1.11 10.0.1.12');
  networks.update(changesOf({ remove_endpoints: ['t2/a'] }), 'increment');
  assert.equal(answers(), '10.0.1.11');
  // An endpoint that ends and returns before its end was in force counts as new.
  networks.update(changesOf({ update_endpoints: WEB.update_endpoints?.slice(1, 2) ?? [] }), 'increment');
  assert.equal(answers(), '10.0.1.11');
  release();
  await networks.waitUntilApplied();
  assert.equal(answers(), '10.0.1.11 10.0.1.12 10.0.1.13');
});

test('networks: changes do not wait for an engine that is slow to answer or to create a network', async (t) => {
  const { engine, clock, open } = node(t);
  const networks = await open();
  networks.update(changesOf(WEB), 'full');
  await networks.waitUntilSettled();
  engine.latency.networks = 30_000;
  await clock.advance(limits.network_check_period_ms + 1);
  assert.equal(engine.busy.get('networks')?.now, 1);
  const gone = { remove_endpoints: ['t2/a'] };
  networks.update(changesOf(gone), 'increment');
  assert.deepEqual(await networks.waitUntilApplied(), { err: '' });
  engine.latency.networks = 0;
  await clock.advance(30_000);
  assert.deepEqual(await networks.readAppliedFacts(), expected(WEB, gone));

  engine.latency['create-network'] = 30_000;
  const more = { update_networks: [networkRecord('b', 2)] };
  networks.update(changesOf(more), 'increment');
  await clock.advance(0);
  assert.equal(engine.busy.get('create-network')?.now, 1);
  networks.update(changesOf({ update_endpoints: WEB.update_endpoints ?? [] }), 'increment');
  assert.deepEqual(await networks.waitUntilApplied(), { err: '' });
  const settled = networks.waitUntilSettled();
  engine.latency['create-network'] = 0;
  await clock.advance(30_000);
  assert.deepEqual(await settled, { err: '' });
  assert.deepEqual(await networks.readAppliedFacts(), expected(WEB, more));
  assert.equal(engine.calls.filter((call) => call === 'create-network').length, 3);
  await networks.close();
});

test('networks: a network that cannot be created here does not delay other changes', async (t) => {
  const { host, open } = node(t);
  host.routes.push({ dst: '10.0.2.0/24', dev: 'tun0' });
  const networks = await open();
  const more = { update_networks: [networkRecord('b', 2)] };
  networks.update(
    changesOf({ ...WEB, update_networks: [...(WEB.update_networks ?? []), ...more.update_networks] }),
    'full',
  );
  assert.match((await networks.waitUntilSettled()).err, /this node cannot create network net-b: its subnet/);
  networks.update(changesOf({ remove_endpoints: ['t2/a'] }), 'increment');
  assert.deepEqual(await networks.waitUntilApplied(), { err: '' });
  await networks.close();
});

test('networks: a container is created while its entries are written, and starts only afterwards', async (t) => {
  const { host, clock, open } = node(t);
  const networks = await open();
  networks.update(changesOf(WEB), 'full');
  await networks.waitUntilSettled();
  let release = (): void => undefined;
  host.paused = new Promise((resolve) => (release = resolve));
  networks.update(changesOf({ update_endpoints: [endpointRecord('t3', 'web', 'a', '10.0.1.13')] }), 'increment');
  const task = assignedTask('t3', { networks: [{ network_id: 'a', addresses: ['10.0.1.13/24'] }] });
  const done: string[] = [];
  const calls = (['prepare', 'attach'] as const).map((name) => networks[name](task).then(() => done.push(name)));
  await clock.advance(10);
  assert.deepEqual(done, ['prepare']);
  host.paused = undefined;
  release();
  await Promise.all(calls);
  await networks.close();
});

test('networks: a container waits while its network is being removed, and joins the new one', async (t) => {
  const { host, engine, clock, open } = node(t);
  const networks = await open();
  const [a] = WEB.update_networks?.slice(1) ?? [];
  networks.update(changesOf(WEB), 'full');
  await networks.waitUntilSettled();
  engine.latency['remove-network'] = 5_000;
  networks.update(changesOf({ remove_networks: ['a'] }), 'increment');
  await clock.advance(10);
  assert.equal(engine.busy.get('remove-network')?.now, 1);
  networks.update(changesOf({ update_networks: a ? [a] : [] }), 'increment');
  let isThere: boolean | undefined;
  const task = assignedTask('t1', { networks: [{ network_id: 'a', addresses: ['10.0.1.11/24'] }] });
  const attached = networks.attach(task).then(() => (isThere = host.devices.get('vx-1001')?.master === 'sw-1001'));
  await clock.advance(10);
  assert.equal(isThere, undefined);
  await clock.advance(10_000);
  await attached;
  assert.equal(isThere, true);
  assert.equal(engine.calls.filter((call) => call === 'create-network').length, 3);
  await networks.close();
});

test('networks: a check that waits for the engine does not treat later changes of ours as foreign', async (t) => {
  const { host, engine, clock, open } = node(t);
  const networks = await open();
  networks.update(changesOf(WEB), 'full');
  await networks.waitUntilSettled();
  engine.latency.networks = 5_000;
  const checked = networks.check();
  await clock.advance(1_000);
  const [service] = WEB.update_services ?? [];
  networks.update(changesOf({ remove_services: [service?.key ?? ''] }), 'increment');
  await networks.waitUntilApplied();
  host.runs.splice(0);
  await clock.advance(10_000);
  assert.deepEqual(await checked, { err: '' });
  assert.deepEqual(host.ran('ip -force -batch'), [], 'nothing was there to be repaired');
  await networks.close();
});

test('networks: after `close` nothing listens, whatever was under way, and no engine is waited for', async (t) => {
  const { host, engine, clock, listening, open } = node(t);
  for (const program of ['ip', 'nft', 'iptables']) {
    const networks = await open();
    networks.update(changesOf(WEB), 'full');
    await networks.waitUntilSettled();
    host.runs.splice(0);
    const check = networks.check();
    while (!host.runs.some(({ argv }) => argv.startsWith(program))) await Promise.resolve();
    await Promise.all([networks.close(), check]);
    await clock.advance(1_000);
    assert.deepEqual([...listening], [], `while ${program} ran`);
  }
  const networks = await open();
  networks.update(changesOf(WEB), 'full');
  await networks.waitUntilSettled();
  engine.latency.networks = 30_000;
  const check = networks.check();
  await clock.advance(10);
  await networks.close();
  host.runs.splice(0);
  await clock.advance(40_000);
  assert.equal((await check).err, 'stopped maintaining the networks of this node');
  assert.deepEqual(
    host.runs.filter(({ input }) => input !== ''),
    [],
    'it changes nothing any more',
  );
});

test('networks: after a restart of swarmd, tasks run although the kernel refuses one entry', async (t) => {
  const { host, open } = node(t);
  const before = await open();
  before.update(changesOf(WEB), 'full');
  await before.waitUntilSettled();
  await before.close();
  host.neighbours.clear(); // a restart of the host does this
  host.refused.add('10.0.1.12');
  const networks = await open();
  assert.match((await networks.waitUntilSettled()).err, /No buffer space available/);
  const task = assignedTask('t1', { networks: [{ network_id: 'a', addresses: ['10.0.1.11/24'] }] });
  assert.equal((await networks.attach(task)).mode, 'net-a');
  await networks.close();
});

test('networks: a network that overlaps with one of the engine’s affects no other, even if the engine is slow', async (t) => {
  const { host, engine, clock, open } = node(t);
  const subnets = [{ subnet: '172.30.0.0/16', gateway: '172.30.0.1', range: '' }];
  await engine.createNetwork({ name: 'other', labels: {}, options: {}, internal: false, subnets });
  const networks = await open();
  networks.update(changesOf(WEB), 'full');
  await networks.waitUntilSettled();
  const inside = () => host.table.elements('inside').flatMap(([subnet]) => (subnet.startsWith('172') ? subnet : []));
  assert.deepEqual(inside(), ['172.30.0.0/16']);
  engine.latency.networks = 30_000;
  const ipam = [{ subnet: '172.30.1.0/24', gateway: '172.30.1.1' }];
  networks.update(changesOf({ update_networks: [networkRecord('b', 2, { ipam })] }), 'increment');
  assert.deepEqual(await networks.waitUntilApplied(), { err: '' });
  assert.deepEqual(inside(), ['172.30.1.0/24']);
  engine.latency.networks = 0;
  await clock.advance(30_000);
  await networks.close();
});

test('networks: an engine that hangs at the subscription to its events does not delay the end of swarmd', async (t) => {
  const { engine, clock, open } = node(t);
  engine.latency.events = 30_000;
  const networks = await open();
  await clock.advance(10);
  await networks.close();
  await clock.advance(40_000);
  assert.equal(engine.calls.filter((call) => call === 'events').length, 1);
});

test('networks: a host that lacks something when swarmd starts still gets its networks checked', async (t) => {
  const { host, clock, open } = node(t);
  host.failNext.set('modprobe', 'Module br_netfilter not found');
  host.refuse = (line) => (line.startsWith('sysctl -n') ? 'No such file or directory' : undefined);
  const networks = await open();
  networks.update(changesOf(WEB), 'full');
  await networks.waitUntilSettled();
  host.devices.delete('vx-1001');
  await clock.advance(limits.network_check_period_ms + 1);
  await networks.waitUntilSettled();
  assert.deepEqual(await networks.readAppliedFacts(), expected(WEB));
  await networks.close();
});

test('networks: nftables chains allow DNS queries even if iptables does not work', async (t) => {
  const { host, open } = node(t);
  host.failAlways.set('iptables', 'can’t initialize iptables table `filter’: Table does not exist');
  const networks = await open();
  networks.update(changesOf(WEB), 'full');
  assert.match((await networks.waitUntilSettled()).err, /Table does not exist/);
  assert.ok(host.runs.some(({ argv }) => argv.endsWith('list chains')));
  await networks.close();
});

test('networks: a run that cannot read the kernel leaves its changes to the next run', async () => {
  const clock = new SimClock();
  const host = new FakeHost(new FakeEngine({ clock, images: {} }));
  const records = new NetworkRecordIndex();
  const applier = new NetworkApplier({
    faults: new FaultTracker({ clock, onChange: () => undefined }),
    selfAddr: () => '192.168.0.100',
    hostPorts: { check: () => Promise.resolve(new Map()) },
    tunnels: { reconcile: () => Promise.resolve(), markDue() {}, setLocalStatus() {}, stop() {} },
    ...{ nodeId: 'self', ownPorts: () => new Map(), clock, log: silentLog, commands: host, records },
    ...{ devices: { listDevices: () => Promise.resolve([...host.devices.values()]) }, onRepaired: () => undefined },
    kernel: new KernelWriter({ commands: host, log: silentLog }),
    nameServer: { update: () => undefined, listen: () => Promise.resolve('') },
  });
  const run = (everything: boolean) =>
    applier.run({ devices: undefined, isFullCheck: everything }, { mayRemove: true });
  const backends = () => host.table.elements('backends').map(([, address]) => address);
  records.apply(changesOf(WEB), 'full', applier.dirty);
  assert.deepEqual([await run(true), backends()], [[], ['10.0.1.11', '10.0.1.12']]);
  records.apply(changesOf({ remove_endpoints: ['t2/a'] }), 'increment', applier.dirty);
  host.failNext.set('bridge', 'out of memory');
  assert.match((await run(true)).join(), /out of memory/);
  assert.deepEqual([await run(false), backends()], [[], ['10.0.1.11']]);
});

test('networks: a published port leads to tasks in an extension, once this node has set that up', async (t) => {
  const { engine, clock, host, open } = node(t);
  const networks = await open();
  const backends = (): string[] => [...(host.table.sets.get('port_backends')?.values() ?? [])];
  networks.update(changesOf(WEB), 'full');
  await networks.waitUntilSettled();
  const grown = {
    update_networks: [networkRecord('more', 9, { ingress: true, extension: true, node_address: '10.0.0.7/24' })],
    update_endpoints: [endpointRecord('t3', 'web', 'more', '10.0.9.13', { node_id: 'node1' })],
  };
  engine.latency.networks = 1000;
  networks.update(changesOf(grown), 'increment');
  await networks.waitUntilApplied();
  assert.deepEqual(backends(), ['10.0.0.12']);
  engine.latency.networks = 0;
  await clock.advance(1000);
  await networks.waitUntilSettled();
  assert.deepEqual(backends(), ['10.0.0.12', '10.0.9.13']);
  assert.deepEqual(await networks.readAppliedFacts(), expected(WEB, grown));
});
