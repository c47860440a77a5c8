import assert from 'node:assert/strict';
import test from 'node:test';
import { encodeMembership } from './membership.js';
import {
  decodeHardState,
  decodePlainEntry,
  decodeRun,
  decodeSnapshot,
  encodeHardState,
  encodeRun,
  encodeSnapshot,
  UNENCRYPTED_FORMATS,
} from './storage-codec.js';
import { DamagedValue, toEntryKey, parseEntryKey } from './storage-codec.js';

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');
const entry = { index: 7, term: 300, kind: 'command', data: new Uint8Array(Buffer.from('x')) } as const;
const noop = { index: 8, term: 2 ** 40, kind: 'noop', data: new Uint8Array() } as const;
const hardState = { term: 3, vote: 'a', commit: 2 };
const snapshot = { index: 1, term: 1, members: ['a'], data: [Buffer.from([1, 2])] };

// Data as it is on users' disks. If these bytes change, old logs become unreadable, so a new format is needed.
const format1 = {
  entry: '030f27fe0000000000012c78',
  noop: 'f047076f01010000000000',
  hardState: 'b510f405000000207b227465726d223a332c22766f7465223a2261222c22636f6d6d6974223a327d',
  snapshot: '45d20a61000000247b22696e646578223a312c227465726d223a312c226d656d62657273223a5b2261225d7d0102',
};

const members = {
  index: 9,
  term: 3,
  kind: 'members',
  data: encodeMembership({ members: ['a', 'b'], outgoing: ['a'] }),
} as const;
const owned = { ...hardState, owner: 'a' };
const joint = { ...snapshot, members: ['a', 'b'], outgoing: ['a'], learners: ['c'] };
const format2 = {
  members: '5a590599020000000000037b226d656d62657273223a5b2261222c2262225d2c226f7574676f696e67223a5b2261225d7d',
  owned: 'eb33b0810000002c7b227465726d223a332c22766f7465223a2261222c22636f6d6d6974223a322c226f776e6572223a2261227d',
  joint:
    'e68412c50000004a7b22696e646578223a312c227465726d223a312c226d656d62657273223a5b2261222c2262225d2c226f7574676f696e67223a' +
    '5b2261225d2c226c6561726e657273223a5b2263225d7d0102',
};

const format3 = 'f7d5527f0000000000012c00000001780101000000000000000000';

test('raft storage-codec: format 1 can be read, and its values are still written in the same way', async () => {
  const now = {
    hardState: hex(encodeHardState(hardState)),
    snapshot: hex(Buffer.concat(await encodeSnapshot(snapshot))),
  };
  const { hardState: state, snapshot: all } = format1;
  assert.deepEqual(now, { hardState: state, snapshot: all });
  assert.deepEqual(decodePlainEntry(7, Buffer.from(format1.entry, 'hex')), entry);
  assert.deepEqual(decodePlainEntry(8, Buffer.from(format1.noop, 'hex')), noop);
  assert.deepEqual(decodeHardState(Buffer.from(format1.hardState, 'hex')), hardState);
  assert.deepEqual(await decodeSnapshot([Buffer.from(format1.snapshot, 'hex')]), snapshot);
  assert.ok(UNENCRYPTED_FORMATS.includes('1'));
  assert.equal(toEntryKey(7), 'entry/0000000000000007');
});

test('raft storage-codec: format 2, which adds configurations and the owner, is unchanged', async () => {
  const now = {
    owned: hex(encodeHardState(owned)),
    joint: hex(Buffer.concat(await encodeSnapshot(joint))),
  };
  assert.deepEqual(now, { owned: format2.owned, joint: format2.joint });
  assert.deepEqual(decodePlainEntry(9, Buffer.from(format2.members, 'hex')), members);
  assert.ok(UNENCRYPTED_FORMATS.includes('2'));
  assert.deepEqual(decodeHardState(encodeHardState(owned)), owned);
  assert.deepEqual(await decodeSnapshot(await encodeSnapshot(joint)), joint);
});

test('raft storage-codec: format 3, which stores entries in runs, is unchanged', () => {
  assert.equal(hex(encodeRun([entry, noop])), format3);
  assert.deepEqual(decodeRun(7, Buffer.from(format3, 'hex')), [entry, noop]);
});

test('raft storage-codec: encoded values are decoded to the same values', async () => {
  assert.deepEqual(decodeRun(7, encodeRun([entry, noop, members])), [entry, noop, members]);
  assert.deepEqual(decodeHardState(encodeHardState(hardState)), hardState);
  assert.deepEqual(await decodeSnapshot(await encodeSnapshot(snapshot)), snapshot);
  assert.equal(parseEntryKey(toEntryKey(123_456_789)), 123_456_789);
});

test('raft storage-codec: a snapshot is read from any pieces, and damage in any of them is noticed', async () => {
  const record = [...Buffer.from(format1.snapshot, 'hex')].map((byte) => Buffer.of(byte));
  assert.deepEqual(await decodeSnapshot(record), { ...snapshot, data: [Buffer.of(1), Buffer.of(2)] });
  for (const at of record.keys()) {
    await assert.rejects(decodeSnapshot(record.with(at, Buffer.of(0xff))), DamagedValue);
    await assert.rejects(decodeSnapshot(record.slice(0, at)), DamagedValue);
  }
});

test('raft storage-codec: a flipped bit anywhere is noticed', () => {
  const bytes = encodeRun([entry, noop]);
  for (let bit = 0; bit < bytes.length * 8; bit++) {
    const damaged = Uint8Array.from(bytes);
    damaged[bit >> 3] = (damaged[bit >> 3] ?? 0) ^ (1 << (bit & 7));
    assert.throws(() => decodeRun(7, damaged), DamagedValue, `bit ${bit}`);
  }
});
