import assert from 'node:assert/strict';
import test from 'node:test';
import {
  parseForeignInputChains,
  listOpenings,
  planChainChanges,
  planIptablesChanges,
  buildIptablesRules,
} from './firewall.js';

const QUESTIONS = listOpenings(true, undefined);
const NOTHING = listOpenings(false, undefined);
const wanted = buildIptablesRules(['sw-1000'], true);
const lines = (...more: string[]): string =>
  ['-P INPUT DROP', '-P FORWARD DROP', '-N DOCKER-USER', ...more, '-A DOCKER-USER -j RETURN', ''].join('\n');
const ours = wanted.map(({ where, text }) => `-A ${where === 'INPUT' ? where : 'DOCKER-USER'} ${text}`);
const inShort = (commands: string[][]): string[] => commands.map(([verb, chain]) => `${verb ?? ''} ${chain ?? ''}`);

test('firewall: missing rules are inserted at the top, existing ones stay', () => {
  assert.deepEqual(planIptablesChanges(lines(...ours), wanted), []);
  assert.deepEqual(inShort(planIptablesChanges(lines(), wanted)), [
    '-I DOCKER-USER',
    '-I DOCKER-USER',
    '-I INPUT',
    '-I INPUT',
    '-I INPUT',
  ]);
  const [first = '', ...others] = ours;
  assert.deepEqual(planIptablesChanges(lines(...others), wanted), [['-I', ...first.split(' ').slice(1)]]);
});

test('firewall: foreign rules are never touched; outdated and duplicate ones of ours are removed', () => {
  const foreign = '-A DOCKER-USER -s 1.2.3.4/32 -j DROP';
  const old = '-A DOCKER-USER -o sw-2000 -m conntrack --ctstate DNAT -m comment --comment swarm-ts -j ACCEPT';
  const quoted = old.replace('swarm-ts', '"swarm-ts"');
  const twice = lines(foreign, old, quoted, ...ours, ours[0] ?? '');
  assert.deepEqual(
    planIptablesChanges(twice, wanted).map((argv) => argv.slice(0, 4).join(' ')),
    ['-D DOCKER-USER -o sw-2000', '-D DOCKER-USER -o sw-2000', '-D DOCKER-USER -o sw-1000'],
  );
  assert.equal(
    planIptablesChanges(lines(foreign, ...ours), buildIptablesRules([], true)).length,
    2,
    'no port is published',
  );
  assert.equal(
    planIptablesChanges(lines(foreign, ...ours), buildIptablesRules([], false)).length,
    5,
    'no network is left',
  );
});

test('firewall: without the engine’s chain the rules are in FORWARD, and move when it exists', () => {
  const bare = ['-P FORWARD DROP', ''].join('\n');
  const crossing = wanted.filter(({ where }) => where === 'crossing');
  assert.deepEqual(inShort(planIptablesChanges(bare, crossing)), ['-I FORWARD', '-I FORWARD']);
  const moved = planIptablesChanges(lines(...crossing.map(({ text }) => `-A FORWARD ${text}`)), crossing);
  assert.deepEqual(inShort(moved), ['-D FORWARD', '-D FORWARD', '-I DOCKER-USER', '-I DOCKER-USER']);
});

test('firewall: finds foreign chains for incoming packets, without those of iptables', () => {
  const input = { type: 'filter', hook: 'input', prio: 0, policy: 'drop' };
  const chains = [
    { family: 'inet', table: 'filter', name: 'input', ...input },
    { family: 'ip', table: 'filter', name: 'INPUT', ...input },
    { family: 'inet', table: 'swarm', name: 'input', ...input },
    { family: 'ip', table: 'swarm_names', name: 'input', ...input },
    { family: 'ip6', table: 'six', name: 'input', ...input },
    { family: 'inet', table: 'filter', name: 'forward', ...input, hook: 'forward' },
    { family: 'inet', table: 'filter', name: 'more' },
  ];
  const found = parseForeignInputChains(
    JSON.stringify({ nftables: [{ metainfo: {} }, ...chains.map((chain) => ({ chain }))] }),
  );
  assert.deepEqual(
    found.map(({ family, table, name }) => `${family} ${table} ${name}`),
    ['inet filter input', 'ip6 six input'],
  );
});

test('firewall: a foreign chain gets one rule for DNS queries if it may drop them, and loses it when it is not needed', () => {
  const chain = { family: 'inet', table: 'filter', name: 'input', policy: 'drop' };
  const listing = (...comments: (string | undefined)[]): string =>
    JSON.stringify({ nftables: [{ chain }, ...comments.map((comment, handle) => ({ rule: { handle, comment } }))] });
  assert.match(
    planChainChanges(chain, listing(undefined), QUESTIONS).join(),
    /^insert rule inet filter input .* dport 335 accept/,
  );
  assert.deepEqual(planChainChanges(chain, listing('swarm-ts names', undefined), QUESTIONS), []);
  assert.deepEqual(planChainChanges(chain, listing('swarm-ts names', 'swarm-ts names'), QUESTIONS), [
    'delete rule inet filter input handle 1',
  ]);
  assert.deepEqual(planChainChanges(chain, listing('theirs', 'swarm-ts names'), NOTHING), [
    'delete rule inet filter input handle 1',
  ]);
  assert.match(
    planChainChanges(chain, listing('swarm-ts'), QUESTIONS).join(),
    /^delete rule inet filter input handle 0,insert rule .* dport 335 accept/,
    'the rule of an earlier version is replaced',
  );
  const open = { ...chain, policy: 'accept' };
  assert.deepEqual(planChainChanges(open, listing(), QUESTIONS), [], 'nothing is dropped there');
  assert.equal(planChainChanges(open, listing('theirs'), QUESTIONS).length, 1);
  const both = listOpenings(true, 4789);
  const six = { ...chain, family: 'ip6' };
  assert.deepEqual(planChainChanges(six, listing(), both), [
    'insert rule ip6 filter input iifname "wg-swarm" udp dport 4789 accept comment "swarm-ts encrypted"',
  ]);
  assert.equal(planChainChanges(chain, listing(), both).length, 2, 'a chain for both families has both rules');
  assert.deepEqual(planChainChanges(chain, listing('swarm-ts names', 'swarm-ts encrypted'), both), []);
  assert.deepEqual(planChainChanges(chain, listing('swarm-ts names', 'swarm-ts encrypted'), QUESTIONS), [
    'delete rule inet filter input handle 1',
  ]);
});
