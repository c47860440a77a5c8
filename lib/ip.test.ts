import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { must } from './assert.js';
import {
  toIpBlock,
  canonicalizeAddress,
  canonicalizeSubnet,
  containsAddress,
  formatIpAddress,
  formatBlock,
  isBlockWithin,
  blocksOverlap,
  parseIpAddress,
  parseBlock,
  parseCidr,
  parseSubnet,
} from './ip.js';

test('addresses are parsed and formatted, IPv6 in its short form', () => {
  const rows: [string, string | undefined][] = [
    ['10.0.1.5', '10.0.1.5'],
    ['255.255.255.255', '255.255.255.255'],
    ['10.0.1', undefined],
    ['10.0.1.256', undefined],
    ['fd00:0:0:1::5', 'fd00:0:0:1::5'],
    ['FD00:0000:0:0:0:0:0:1', 'fd00::1'],
    ['::', '::'],
    ['::1', '::1'],
    ['1::', '1::'],
    ['1:0:0:2:0:0:0:3', '1:0:0:2::3'],
    ['1:2:3:4:5:6:7:0', '1:2:3:4:5:6:7:0'],
    ['10:0:0:1:1:1:1:1', '10::1:1:1:1:1'],
    ['::ffff:10.0.0.1', '::ffff:a00:1'],
    ['fe80::1%eth0', undefined],
    ['', undefined],
  ];
  for (const [text, expected] of rows) {
    const address = parseIpAddress(text);
    assert.equal(address && formatIpAddress(address), expected, text);
  }
});

test('a formatted address is parsed as the same address', async () => {
  await fc.assert(
    fc.property(fc.bigInt(0n, (1n << 128n) - 1n), fc.bigInt(0n, 128n), (value, zeros) => {
      const address = { family: 6, value: (value >> zeros) << zeros } as const;
      assert.deepEqual(parseIpAddress(formatIpAddress(address)), address);
    }),
    { seed: 1 },
  );
});

test('subnets: host bits, overlaps, parts', () => {
  assert.equal(parseBlock('10.0.1.5/24'), undefined);
  assert.equal(parseBlock('10.0.1.0/33'), undefined);
  assert.equal(parseBlock('10.0.1.0'), undefined);
  assert.equal(formatBlock(toIpBlock(parseCidr('10.0.1.5/24')!)), '10.0.1.0/24');
  assert.equal(formatBlock(parseBlock('fd00:1::/64')!), 'fd00:1::/64');
  const [large, small, other] = ['10.0.0.0/16', '10.0.255.0/24', '10.1.0.0/24'].map((text) => parseBlock(text)!);
  assert.ok(blocksOverlap(large!, small!) && blocksOverlap(small!, large!) && isBlockWithin(small!, large!));
  assert.ok(!isBlockWithin(large!, small!) && !blocksOverlap(large!, other!));
  assert.ok(!blocksOverlap(parseBlock('0.0.0.0/0')!, parseBlock('::/0')!));
});

test('addresses: subnets overlap if one contains the other; those of different families never do', () => {
  const overlap = (a: string, b: string): boolean => blocksOverlap(must(parseSubnet(a), a), must(parseSubnet(b), b));
  assert.ok(
    overlap('10.0.0.0/8', '10.0.1.0/24') && overlap('10.0.1.0/24', '10.0.0.0/8') && overlap('10.0.1.7', '10.0.1.0/24'),
  );
  assert.ok(!overlap('10.0.0.0/24', '10.0.1.0/24') && !overlap('0.0.0.0/0', '::/0'));
  assert.ok(overlap('fd00:1::/32', 'fd00:1:2::/48') && !overlap('fd00:1::/32', 'fd00:2::/32'));
});

test('addresses: each has one canonical form', () => {
  assert.equal(canonicalizeAddress('FD00:1:0:0:0:0:0:1'), 'fd00:1::1');
  assert.equal(canonicalizeSubnet('10.0.1.7/24'), '10.0.1.0/24');
  assert.equal(canonicalizeSubnet('fd00:1:0::7/64'), 'fd00:1::/64');
});

test('addresses: an invalid address is no subnet, and no subnet contains it', () => {
  for (const text of ['', 'web', '10.0.0.1/33', '10.0.0.1/x', '::1/129', '10.0.0'])
    assert.equal(parseSubnet(text), undefined, text);
  assert.ok(
    containsAddress('10.0.1.0/24', '10.0.1.255') &&
      !containsAddress('10.0.1.0/24', '10.0.2.0') &&
      !containsAddress('10.0.1.0/24', 'web'),
  );
});
