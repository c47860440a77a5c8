import assert from 'node:assert/strict';
import test from 'node:test';
import { entryKey } from './kernel-entries.js';
import { parseNftTable } from './readback.js';

test('a protocol that nft prints as a number is read back by its name, at any place in a key', () => {
  const nftables = [
    { set: { name: 'own_ports', elem: [{ concat: [6, 17] }] } },
    { set: { name: 'own_ports_at6', elem: [{ concat: ['fd00::1', 17, 6] }] } },
    { set: { name: 'vxlan_ports', elem: [6] } },
  ];
  assert.deepEqual(
    [...parseNftTable(JSON.stringify({ nftables })).entries.keys()],
    [
      entryKey.element('own_ports', 'tcp', 17),
      entryKey.element('own_ports_at6', 'fd00::1', 'udp', 6),
      entryKey.element('vxlan_ports', 6),
    ],
  );
});
