import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { NetworkFact } from '../../proto/gen/swarm/v1/NetworkFact.js';
import { describeNetworkFact } from './fact-text.js';
import { formatFact } from './facts.js';
import { toLegacyFactLine } from './legacy-fact-lines.js';

const SUBNETS = [
  { subnet: '10.0.1.0/24', gateway: '10.0.1.1' },
  { subnet: 'fd00::/64', gateway: 'fd00::1' },
];
/** Released versions compare the code with its values, or the line. Never change a row. */
const RELEASED: [NetworkFact, string, string][] = [
  [
    formatFact.network('a', 4097, 4789, SUBNETS),
    'network a 4097 4789 10.0.1.0/24 10.0.1.1 fd00::/64 fd00::1',
    'network a: VXLAN 4097 over UDP port 4789, 10.0.1.0/24 by 10.0.1.1, fd00::/64 by fd00::1',
  ],
  [formatFact.remote('a', 'IP', 'MAC', 'NODE'), 'remote a IP MAC NODE', 'address IP in a: MAC at NODE'],
  [
    formatFact.misaddressed('a', 'IP', 'M1', 'M2'),
    'misaddressed a IP M1 M2',
    'address IP in a: its container has M1, and other nodes send to M2',
  ],
  [formatFact.altered('T'), 'altered T', 'nftables table T: somebody has deleted or changed its rules'],
  [formatFact.diverted('TEXT', 'ADVICE'), 'diverted TEXT ADVICE', 'host: TEXT. ADVICE'],
  [
    formatFact.silent('IP', 4789, false),
    'silent IP 4789 false',
    'member IP: does not answer VXLAN packets. Check that it is up, and that firewalls open UDP port 4789 between the nodes',
  ],
  [
    formatFact.silent('IP', 4790, true),
    'silent IP 4790 true',
    'member IP: does not answer encrypted packets. Check that it is up, and that firewalls open UDP port 4790 between the nodes',
  ],
  [
    formatFact.blackHole('IP', 1400, 1500, 1350),
    'black_hole IP 1400 1500 1350',
    'member IP: packets of 1400 bytes reach it, but those of 1500 are lost without an error, so large requests hang. Let the path carry them or report its MTU by ICMP, or create the networks with --opt com.docker.network.driver.mtu=1350',
  ],
  [formatFact.member('IP'), 'member IP', 'member IP: may send us VXLAN'],
  [formatFact.tunnel('IP', 'KEY'), 'tunnel IP KEY', 'member IP: encrypted networks use its key KEY'],
  [formatFact.virtualIp('a', 'IP', ['B1', 'B2']), 'virtual_ip a IP B1 B2', 'virtual address IP in a: B1, B2'],
  [formatFact.port('tcp/80', []), 'port tcp/80', 'published port tcp/80: nothing'],
  [formatFact.name('a', 'web', ['IP']), 'name a web IP', 'name web in a: IP'],
  [formatFact.unused('peer/n2', 'WHY'), 'unused peer/n2 WHY', 'not used: peer/n2: WHY'],
];

test('network facts: codes, values and legacy lines are those that released versions compare', () => {
  assert.deepEqual(
    RELEASED.map(([fact]) => [[fact.code, ...fact.values].join(' '), toLegacyFactLine(fact)]),
    RELEASED.map(([, coded, line]) => [coded, line]),
  );
});

test('network facts: a code of a newer version is shown with its values', () => {
  assert.equal(describeNetworkFact({ code: 'constructor', values: ['a', 'b'] }), 'constructor: a, b');
});
