import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { must } from '../../lib/assert.js';
import { sleep } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import type { CommandRunner } from './commands.js';
import { changesOf, expected, node, WEB, toSentences } from '../testing/network.js';

const PERIOD = limits.network_check_period_ms;
const DELETE_TABLE = 'table inet swarm\ndelete table inet swarm';
const WITH_NFTABLES = 'iptables v1.8.9 (nf_tables)';
const OUR_RULE = 'delete rule inet swarm pre handle 70';

/**
 * Opens a node with networks. `monitors` are the runs of `nft monitor` so far, and `filterWritable` those of `ip
 * monitor`.
 */
async function watchedNode(t: TestContext, iptables = 'iptables v1.8.9 (legacy)') {
  const made = node(t);
  type Monitor = { say: (line: string) => void; end: (reason: string) => void };
  const [monitors, ofDevices]: [Monitor[], Monitor[]] = [[], []];
  const run = made.host.run.bind(made.host);
  made.host.run = (argv, input) =>
    argv.join(' ') === 'iptables --version'
      ? Promise.resolve({ code: 0, stdout: iptables, stderr: '' })
      : run(argv, input);
  const follow: CommandRunner['follow'] = ([program], say, signal) =>
    new Promise((end) => {
      (program === 'nft' ? monitors : ofDevices).push({ say, end });
      signal.addEventListener('abort', () => end(''));
    });
  Object.assign(made.host, { follow });
  const networks = await made.open();
  t.after(() => networks.close());
  networks.update(changesOf(WEB), 'full');
  await networks.waitUntilSettled();
  const say = (line: string): void => must(monitors.at(-1), 'a monitor').say(line);
  /** Returns the number of checks of the kernel since the last call. */
  const checks = (): number => made.host.ran('bridge -json fdb show').length;
  checks();
  return { ...made, networks, monitors, ofDevices, say, checks };
}

test('repairs: a flushed ruleset is restored within a second, and the table does not wait for the engine', async (t) => {
  const { host, engine, clock, repairs, say, checks } = await watchedNode(t);
  engine.latency.networks = 5_000;
  host.table.load(DELETE_TABLE);
  host.rules.splice(0);
  for (let i = 0; i < 80; i++) say(OUR_RULE);
  await clock.advance(1_000);
  assert.deepEqual([host.table.elements('ports').length, repairs.count, checks()], [1, 1, 1]);
  await clock.advance(5_000);
  assert.equal(host.rules.length, 2);
});

test('repairs: only rules that may be ours cause a check', async (t) => {
  const { clock, say, checks } = await watchedNode(t);
  for (const [line, count] of [
    ['delete rule inet swarm n3 handle 9', 0],
    ['delete rule ip nat DOCKER handle 9', 0],
    ['delete rule ip filter DOCKER-USER handle 9', 1],
    ['delete rule inet firewalld filter_INPUT handle 9', 1],
    ['add rule inet swarm pre ip daddr @nets return', 0],
    ['# ERROR: We lost some netlink events!', 1],
  ] as const) {
    say(line);
    await clock.advance(1_000);
    assert.equal(checks(), count, line);
  }
});

test('repairs: a program that deletes rules all the time causes few checks, and only while it does', async (t) => {
  const { clock, say, checks } = await watchedNode(t);
  for (let i = 0; i < 600; i++) {
    say(OUR_RULE);
    await clock.advance(100);
  }
  assert.ok(checks() < 40);
  await clock.advance(2 * PERIOD);
  checks();
  say(OUR_RULE);
  await clock.advance(100);
  assert.equal(checks(), 1);
});

test('repairs: without networks, deleted rules cause one check of the host in each period', async (t) => {
  const { networks, clock, repairs, say } = await watchedNode(t);
  networks.update(changesOf({}), 'full');
  await networks.waitUntilSettled();
  for (let i = 0; i < 20; i++) {
    say('delete rule ip filter INPUT handle 9');
    await clock.advance(PERIOD / 10);
  }
  await clock.advance(3 * PERIOD);
  assert.equal(repairs.count, 2);
});

test('repairs: a host at rest is checked once a minute, and soon after a notice that may concern us', async (t) => {
  const { clock, say, ofDevices, checks } = await watchedNode(t, WITH_NFTABLES);
  await clock.advance(PERIOD);
  checks();
  await clock.advance(3 * limits.network_check_period_max_ms);
  assert.equal(checks(), 3);
  const sayOfDevices = must(ofDevices[0], 'the monitor').say;
  for (const [tell, line, count] of [
    [say, 'insert rule ip filter DOCKER-USER counter drop', 1],
    [sayOfDevices, '[NEIGH]10.77.0.9 dev eth0 FAILED', 0],
    [sayOfDevices, '[NEIGH]10.0.1.3 dev sw-1001 lladdr 02:42:0a:00:01:03 STALE', 0],
    [sayOfDevices, '[NEIGH]Deleted 10.77.0.1 dev vx-1001 lladdr 02:42:0a:00:01:0b NOARP PERMANENT', 1],
    [sayOfDevices, '[NETCONF]inet all forwarding off', 1],
  ] as const) {
    tell(line);
    await clock.advance(PERIOD);
    assert.equal(checks(), count, line);
  }
});

test('repairs: checks stay frequent with iptables-legacy, and while a monitor does not run', async (t) => {
  const legacy = await watchedNode(t);
  await legacy.clock.advance(6 * PERIOD);
  assert.equal(legacy.checks(), 6);

  const { host, clock, ofDevices, checks } = await watchedNode(t, WITH_NFTABLES);
  Object.assign(host, { follow: () => Promise.resolve('not found') });
  must(ofDevices[0], 'the monitor').end('not found');
  await clock.advance(6 * PERIOD);
  assert.equal(checks(), 6);
});

test('repairs: a monitor that ends is started again, and an old one is replaced', async (t) => {
  const { clock, monitors } = await watchedNode(t);
  must(monitors[0], 'the monitor').end('exit code 137');
  await clock.advance(1_000);
  assert.equal(monitors.length, 2);
  await clock.advance(600_000);
  assert.equal(monitors.length, 3);
});

test('repairs: one slow check does not delay the next ones, and many delay them only up to a limit', async (t) => {
  const { host, clock, checks } = await watchedNode(t);
  let slowOnes = 1;
  const run = host.run.bind(host);
  t.mock.method(host, 'run', async (argv: readonly string[], input?: string) => {
    if (argv.join(' ') === 'bridge -json fdb show' && slowOnes-- > 0) await sleep(clock, 15_000);
    return run(argv, input);
  });
  await clock.advance(4.5 * PERIOD);
  host.table.load(DELETE_TABLE);
  await clock.advance(PERIOD);
  assert.ok(host.table.exists);

  slowOnes = Infinity;
  await clock.advance(20 * PERIOD);
  checks();
  await clock.advance(5 * limits.network_check_period_max_ms);
  assert.equal(checks(), 5);
  slowOnes = 0;
  await clock.advance(15_000);
});

test('repairs: regular checks of the kernel go on while the engine does not answer', async (t) => {
  const { host, engine, clock } = await watchedNode(t);
  engine.latency.networks = 60_000;
  await clock.advance(1.5 * PERIOD);
  host.table.load(DELETE_TABLE);
  await clock.advance(PERIOD);
  assert.ok(host.table.exists);
});

test('repairs: verify reports what was wrong, and repairs it', async (t) => {
  const { host, networks } = await watchedNode(t);
  host.table.chains.get('published')?.pop();
  host.table.sets.get('members')?.clear();
  const [found, all] = [toSentences(await networks.readAppliedFacts()), toSentences(expected(WEB))];
  assert.deepEqual(
    [all.filter((fact) => !found.includes(fact)), found.filter((fact) => !all.includes(fact))],
    [
      ['member 192.168.0.1: may send us VXLAN'],
      ['nftables table inet swarm: somebody has deleted or changed its rules'],
    ],
  );
  assert.deepEqual(toSentences(await networks.readAppliedFacts()), all);
});

test('repairs: after a boot, nobody is blamed for entries that were written while the devices were created', async (t) => {
  const { host, engine, clock, repairs, open, networks: before } = await watchedNode(t);
  await before.close();
  host.table.load(DELETE_TABLE);
  await host.run(['ip', '-batch', '-'], 'link delete dev vx-1000\nlink delete dev vx-1001');
  engine.latency.networks = 1_000;
  const networks = await open();
  while (!host.devices.has('vx-1001')) await clock.advance(100);
  networks.update(changesOf(WEB), 'full');
  await clock.advance(2 * PERIOD);
  assert.deepEqual([host.neighbours.size > 0, repairs.count], [true, 0]);
  await networks.close();
});

test('repairs: nobody is blamed for entries that a device loses while this node creates it again', async (t) => {
  const { host, engine, clock, repairs, networks, move, say } = await watchedNode(t);
  await networks.check();
  engine.latency.networks = 1_000;
  move('192.168.0.101');
  void networks.check();
  while (host.neighbours.size > 0) await clock.advance(100);
  say(OUR_RULE);
  await clock.advance(5_000);
  assert.deepEqual([host.neighbours.size > 0, repairs.count], [true, 0]);

  host.neighbours.clear();
  await clock.advance(PERIOD);
  assert.equal(repairs.count, 1, 'a later loss is somebody’s change');
});
