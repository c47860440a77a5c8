import assert from 'node:assert/strict';
import test from 'node:test';
import { assignedTask } from '../testing/agent.js';
import { changesOf, node, WEB } from '../testing/network.js';

const TASK = assignedTask('t1', { networks: [{ network_id: 'a', addresses: ['10.0.1.11/24'] }] });
const PERIOD = 30_000;

test('ability: a node reports a missing program, and its return', async (t) => {
  for (const [program, of] of [
    ['nft', 'nftables'],
    ['ip', 'iproute2'],
    ['sysctl', 'procps'],
  ] as const) {
    const { host, clock, abilities, open } = node(t);
    const networks = await open();
    assert.deepEqual([abilities, networks.problems.networks], [[], '']);
    host.missing.add(program);
    await clock.advance(PERIOD);
    assert.deepEqual(
      abilities.map((each) => each.networks),
      [`${program} does not run: apt-get install ${of}`],
    );
    host.missing.clear();
    await clock.advance(PERIOD);
    assert.deepEqual([abilities.length, networks.problems.networks], [2, '']);
    await networks.close();
  }
});

test('ability: an optional program is reported too, but is no problem', async (t) => {
  const { host, clock, abilities, open } = node(t);
  const networks = await open();
  host.missing.add('conntrack');
  await clock.advance(2 * PERIOD);
  assert.deepEqual([abilities.length, networks.problems.networks], [1, '']);
  await networks.close();
});

test('ability: a task is refused although its network exists, even before the regular check', async (t) => {
  for (const program of ['nft', 'ip']) {
    const { host, abilities, open } = node(t);
    const networks = await open();
    networks.update(changesOf(WEB), 'full');
    await networks.waitUntilSettled();
    host.missing.add(program);
    networks.update(changesOf({ update_endpoints: [] }), 'increment');
    await networks.check();
    await assert.rejects(networks.attach(TASK), {
      code: 'NETWORK_UNUSABLE',
      message: new RegExp(`${program} does not run`),
    });
    assert.equal(abilities.length, 1);
    await networks.close();
  }
});

test('ability: a node whose nft refused the table tries it again, also after its last network is removed', async (t) => {
  const { host, clock, open } = node(t);
  host.refuse = (line) => (line === 'nft -f -' ? 'syntax error, unexpected string' : undefined);
  const networks = await open();
  networks.update(changesOf(WEB), 'full');
  await networks.waitUntilSettled();
  assert.match(networks.problems.networks, /unexpected string/);
  host.trial = 'Error: syntax error, unexpected string\n@end rules 1\n';
  networks.update(changesOf({}), 'full');
  await clock.advance(PERIOD);
  assert.match(networks.problems.networks, /unexpected string.*install nftables 0.9.8 or later/);
  host.refuse = undefined;
  host.trial = '@end rules 0\n';
  await clock.advance(PERIOD);
  assert.equal(networks.problems.networks, '');
  await networks.close();
});

const NO_VXLAN = '@end rules 0\nError: Unknown device type.\n@end devices 1\n';

test('ability: a node that fails the trial says so before its first task, until it is repaired', async (t) => {
  const { host, clock, open } = node(t);
  host.trial = NO_VXLAN;
  const networks = await open();
  assert.match(networks.problems.networks, /cannot create the bridge and VXLAN device.*Unknown device type/);
  host.trial = '@end rules 0\n@end devices 0\n';
  await clock.advance(PERIOD);
  assert.equal(networks.problems.networks, '');
  host.ran('');
  await clock.advance(10 * PERIOD);
  assert.deepEqual(host.ran('unshare'), [], 'a fit node does not repeat it');
  await networks.close();
});

test('ability: a trial counts for nothing if it cannot run, or if real networks work', async (t) => {
  const { host, open } = node(t);
  host.failNext.set('unshare', 'unshare: unshare failed: Operation not permitted');
  const untried = await open();
  assert.equal(untried.problems.networks, '');
  await untried.close();

  host.trial = NO_VXLAN;
  const working = await open();
  working.update(changesOf(WEB), 'full');
  await working.attach(TASK);
  await working.close();

  host.ran('');
  const restarted = await open();
  assert.deepEqual([restarted.problems.networks, host.ran('unshare')], ['', []]);
  await restarted.close();
});

test('ability: a node without br_netfilter reports it at once, and leaves the decision to the managers', async (t) => {
  const { host, clock, open } = node(t);
  host.refuse = (line) => (/br_netfilter|bridge-nf/.test(line) ? 'FATAL: Module br_netfilter not found' : undefined);
  const networks = await open();
  assert.deepEqual(
    networks.faults.map(({ code }) => code),
    ['bridge_filter_missing'],
  );
  networks.update(changesOf(WEB), 'full');
  await networks.attach(TASK);
  host.refuse = undefined;
  await clock.advance(PERIOD);
  assert.deepEqual(networks.faults, []);
  await networks.close();
});
