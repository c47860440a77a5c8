/** Networks on a host whose firewall or routes belong to other programs. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { limits } from '../../lib/limits.js';
import { changesOf, node, WEB, toSentences } from '../testing/network.js';

/** Returns the output of a command, an error for a command that fails, or undefined for the usual answer. */
type Answer = (command: string) => string | Error | undefined;

async function nodeWith(t: TestContext, answer: Answer) {
  const { host, clock, open } = node(t);
  const run = host.run.bind(host);
  host.run = async (argv, input = '') => {
    const given = answer(`${argv.join(' ')} ${input}`.trim());
    if (given === undefined) return run(argv, input);
    return given instanceof Error
      ? { code: 1, stdout: '', stderr: given.message }
      : { code: 0, stdout: given, stderr: '' };
  };
  const networks = await open();
  networks.update(changesOf(WEB), 'full');
  await networks.waitUntilSettled();
  const faults = async (): Promise<string> => {
    await networks.check();
    await clock.advance(limits.node_fault_confirm_ms);
    await networks.waitUntilSettled();
    return networks.faults.map((fault) => Object.values(fault).join(' | ')).join('\n');
  };
  return { host, networks, faults };
}

const BOUND = ['wg-swarm', 'sw-*'].map((name) => `iifname "${name}" jump filter_IN_trusted`).join('\n');
const ownedTable =
  (table: string): Answer =>
  (command) => {
    const chain = { family: 'inet', table, name: 'in', type: 'filter', hook: 'input', policy: 'drop' };
    if (command.includes(' list chain')) return JSON.stringify({ nftables: [{ chain }] });
    return command.includes(`insert rule inet ${table}`) ? new Error('Operation not permitted') : undefined;
  };

test('firewalld: our devices are bound to its trusted zone once, and released with the last network', async (t) => {
  const calls: string[] = [];
  let isBroken = true;
  const { networks, faults } = await nodeWith(t, (command) => {
    if (command.endsWith('list table inet firewalld')) return calls.at(-1)?.includes('--change') ? BOUND : '';
    if (!command.startsWith('firewall-cmd')) return ownedTable('firewalld')(command);
    if (isBroken) return new Error('Authorization failed');
    calls.push(command);
    return 'success';
  });
  assert.match(await faults(), /^firewall_refused .*--zone=trusted.*Authorization failed$/);
  isBroken = false;
  assert.equal(await faults(), '');
  networks.update(changesOf({}), 'full');
  assert.equal(await faults(), '');
  const expected = ['change', 'remove']
    .map((verb) => `firewall-cmd --zone=trusted --${verb}-interface=wg-swarm --${verb}-interface=sw-+`)
    .flatMap((command) => [command, `${command} --permanent`]);
  assert.deepEqual(calls, expected);
  await networks.close();
});

test('firewalld 2.5: devices that are trusted are not bound again, and are released with the last network', async (t) => {
  const table = readFileSync(join(import.meta.dirname, '../../../model/firewall/testdata/firewalld-2.5.txt'), 'utf8');
  const { host, networks, faults } = await nodeWith(t, (command) =>
    command.endsWith('list table inet firewalld') ? table : ownedTable('firewalld')(command),
  );
  assert.deepEqual(host.ran('firewall-cmd'), []);
  networks.update(changesOf({}), 'full');
  await faults();
  assert.match(host.ran('firewall-cmd')[0] ?? '', /--remove-interface=wg-swarm --remove-interface=sw-\+/);
  await networks.close();
});

test("firewalld: the wildcard for our bridges is released if it matches somebody else's device", async (t) => {
  const { host, networks } = await nodeWith(t, (command) =>
    command.endsWith('list table inet firewalld') ? BOUND : ownedTable('firewalld')(command),
  );
  assert.deepEqual(host.ran('firewall-cmd'), []);
  const run = host.run.bind(host);
  host.run = async (...command) => {
    const outcome = await run(...command);
    return { ...outcome, stdout: outcome.stdout.replaceAll('eth0', 'sw-lan') };
  };
  await networks.check();
  assert.equal(host.ran('firewall-cmd')[0], 'firewall-cmd --zone=trusted --remove-interface=sw-+');
  await networks.close();
});

test('firewalld: bridges that the engine or the administrator has given a zone are not trusted', async (t) => {
  const bound = (name: string, zone: string): string =>
    `iifname "${name}" goto filter_IN_${zone}\niifname "${name}" jump filter_IN_policy_late\n`;
  const tunnel = bound('wg-swarm', 'trusted');
  const byEngine = bound('sw-1000', 'docker') + bound('sw-1001', 'docker');
  for (const [rules, change] of [
    [tunnel + byEngine, undefined],
    [tunnel + bound('sw-*', 'containers'), undefined],
    [tunnel + bound('sw-1000', 'docker'), '--change-interface=sw-+'],
    [byEngine + BOUND, '--remove-interface=sw-+'],
  ]) {
    const { host, networks } = await nodeWith(t, (command) =>
      command.endsWith('list table inet firewalld') ? rules : ownedTable('firewalld')(command),
    );
    assert.equal(host.ran('firewall-cmd')[0]?.split(' ')[2], change, rules);
    await networks.close();
  }
});

test('faults: a table that refuses our rules is reported', async (t) => {
  const { networks, faults } = await nodeWith(t, ownedTable('other'));
  assert.match(await faults(), /^firewall_refused .*Operation not permitted$/);
  await networks.close();
});

test('faults: a policy rule is named only if it leads past the bridge', async (t) => {
  let route: object = { dev: 'ts0', table: '52' };
  const { networks, faults } = await nodeWith(t, (command) => {
    if (command.includes('route get 10.0.1.254')) return JSON.stringify([{ dst: '10.0.1.254', ...route }]);
    return command.endsWith('rule show')
      ? '[{"priority":0,"table":"local"},{"priority":5270,"table":"52"}]'
      : undefined;
  });
  assert.match(await faults(), /^route_diverted .*"5270: lookup 52".* ts0 .*rule add pref 5269 lookup main/);
  assert.match(toSentences(await networks.readAppliedFacts()).join(), /5270: lookup 52/);
  for (route of [{ dev: 'sw-1001', table: '7' }, { dev: 'lo', table: 'local', type: 'local' }, { dev: 'eth0' }])
    assert.equal(await faults(), '');
  await networks.close();
});

test('faults: a network that cannot be set up is reported, and a missing tc only degrades', async (t) => {
  const { host, networks, faults } = await nodeWith(t, () => undefined);
  assert.equal(await faults(), '');
  host.missing.add('tc');
  assert.match(await faults(), /^degraded .*tc: not found$/);
  host.missing.clear();
  await host.run(['ip', '-batch', '-'], 'link delete dev vx-1001');
  host.refused.add('link add vx-1001');
  assert.match(await faults(), /^network_failed .*net-a/);
  await networks.close();
});

test('saved rulesets: no rule needs a device or an ICMP code, and the table of older versions is removed', async (t) => {
  const { host, networks } = await nodeWith(t, () => undefined);
  const commands = host.ran('').join('\n');
  assert.doesNotMatch(commands, /fwd to|hook ingress|\b[io]if "|-type \d+\//);
  assert.match(commands, /nft delete table netdev swarm/);
  await networks.close();
});
