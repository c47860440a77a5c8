import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { NetworkFact } from '../../proto/gen/swarm/v1/NetworkFact.js';
import { describeNetworkFact } from './fact-text.js';
import { createFact } from './facts.js';
import { toLegacyFactLine } from './legacy-fact-lines.js';

const SUBNETS = [
  { subnet: '10.0.1.0/24', gateway: '10.0.1.1' },
  { subnet: 'fd00::/64', gateway: 'fd00::1' },
];
/** Released versions compare the code with its values, or the line. Never change a row. */
const RELEASED: [NetworkFact, string, string][] = [
  [
    createFact.network('a', 4097, 4789, SUBNETS),
    'network a 4097 4789 10.0.1.0/24 10.0.1.1 fd00::/64 fd00::1',
    'network a: VXLAN 4097 over UDP port 4789, 10.0.1.0/24 by 10.0.1.1, fd00::/64 by fd00::1',
  ],
  [createFact.remote('a', 'IP', 'MAC', 'NODE'), 'remote a IP MAC NODE', 'address IP in a: MAC at NODE'],
  [
    createFact.misaddressed('a', 'IP', 'M1', 'M2'),
    'misaddressed a IP M1 M2',
    'address IP in a: its container has M1, and other nodes send to M2',
  ],
  [createFact.altered('T'), 'altered T', 'nftables table T: somebody has deleted or changed its rules'],
  [createFact.diverted('TEXT', 'ADVICE'), 'diverted TEXT ADVICE', 'host: TEXT. ADVICE'],
  [
    createFact.silent('IP', 4789, false),
    'silent IP 4789 false',
    'member IP: does not answer VXLAN packets. Check that it is up, and that firewalls open UDP port 4789 between the nodes',
  ],
  [
    createFact.silent('IP', 4790, true),
    'silent IP 4790 true',
    'member IP: does not answer encrypted packets. Check that it is up, and that firewalls open UDP port 4790 between the nodes',
  ],
  [
    createFact.blackHole('IP', 1400, 1500, 1350),
    'black_hole IP 1400 1500 1350',
    'member IP: packets of 1400 bytes reach it, but those of 1500 are lost without an error, so large requests hang. Let the path carry them or report its MTU by ICMP, or create the networks with --opt com.docker.network.driver.mtu=1350',
  ],
  [createFact.member('IP'), 'member IP', 'member IP: may send us VXLAN'],
  [createFact.tunnel('IP', 'KEY'), 'tunnel IP KEY', 'member IP: encrypted networks use its key KEY'],
  [createFact.virtualIp('a', 'IP', ['B1', 'B2']), 'virtual_ip a IP B1 B2', 'virtual address IP in a: B1, B2'],
  [createFact.port('tcp/80', []), 'port tcp/80', 'published port tcp/80: nothing'],
  [createFact.name('a', 'web', ['IP']), 'name a web IP', 'name web in a: IP'],
  [createFact.unused('peer/n2', 'WHY'), 'unused peer/n2 WHY', 'not used: peer/n2: WHY'],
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
