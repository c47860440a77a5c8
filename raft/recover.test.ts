import assert from 'node:assert/strict';
import { cp, mkdtemp, readdir, readFile, rm, truncate } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { SimClock } from '../lib/clock.js';
import { silentLog } from '../lib/log.js';
import { SeededRandom } from '../lib/random.js';
import type { StoredRaftState } from './core.js';
import { encodeMembership, type RaftMembership } from './membership.js';
import type { RaftLogEntry } from './messages.js';
import { RaftNode } from './node.js';
import { buildSingleMemberLog, createGroupFromState, forceSingleMember } from './recover.js';
import { LevelStorage } from './storage-level.js';
import { MemoryStorage } from './storage-memory.js';
import type { RaftStorage } from './storage.js';
import { testCipher } from './testing/cipher.js';
import { throwUncaught } from './testing/fatal.js';
import { Journal } from './testing/journal.js';

const levelIn = (dir: string): LevelStorage => new LevelStorage(dir, { cipher: testCipher() });
const bytes = (text: string): Uint8Array => new Uint8Array(Buffer.from(text));
const command = (index: number, term: number, text: string): RaftLogEntry => ({
  ...{ index, term, kind: 'command', data: bytes(text) },
});
const members = (index: number, term: number, membership: RaftMembership): RaftLogEntry => ({
  ...{ index, term, kind: 'members', data: encodeMembership(membership) },
});
const alone = { id: 'a', group: 'new' };

/** The log of `a`, one of three members. It contains two entries more than `a` knows to be committed. */
const survivor = (...more: RaftLogEntry[]): StoredRaftState => ({
  hardState: { term: 4, vote: 'b', commit: 11, owner: 'a', group: 'old' },
  snapshot: { index: 10, term: 2, members: ['a', 'b', 'c'], data: [Buffer.from('["ten"]')] },
  entries: [command(11, 3, 'eleven'), command(12, 3, 'twelve'), command(13, 4, 'thirteen'), ...more],
});

async function memoryWith(stored: StoredRaftState): Promise<MemoryStorage> {
  const storage = new MemoryStorage();
  await storage.save(stored);
  return storage;
}

async function open(storage: RaftStorage): Promise<{ node: RaftNode<number>; journal: Journal }> {
  const journal = new Journal();
  const rest = { stateMachine: journal, clock: new SimClock(), random: new SeededRandom(1), log: silentLog };
  return { node: await RaftNode.open({ onFatal: throwUncaught, id: 'a', storage, ...rest }), journal };
}

test('raft recover: 5.4.1: entries that may be uncommitted are kept, and the new ones follow them', () => {
  const before = survivor();
  const { hardState, snapshot, entries } = buildSingleMemberLog(before, alone, bytes('closing'));
  assert.deepEqual(snapshot, before.snapshot);
  assert.deepEqual(entries.slice(0, 3), before.entries);
  assert.deepEqual(entries.slice(3), [command(14, 5, 'closing'), members(15, 5, { members: ['a'] })]);
  assert.deepEqual(hardState, { term: 5, vote: 'a', commit: 11, owner: 'a', group: 'new' });
});

test('raft recover: the new term is above the stored one, even if no entry has such a high term', () => {
  const before = { ...survivor(), hardState: { term: 900, vote: '', commit: 10, owner: 'a' } };
  const { hardState, entries } = buildSingleMemberLog(before, alone);
  assert.equal(hardState.term, 901);
  assert.deepEqual(
    entries.map(({ term }) => term),
    [3, 3, 4, 901],
  );
});

const histories: [string, RaftLogEntry[]][] = [
  ['one of three', []],
  ['in a joint configuration', [members(14, 4, { members: ['a', 'd', 'e'], outgoing: ['a', 'b', 'c'] })]],
  ['that is being left, and taken to be a learner', [members(14, 4, { members: ['b', 'c'], learners: ['a', 'd'] })]],
  ['that was removed', [members(14, 4, { members: ['b', 'c'] })]],
  ['alone already', [members(14, 4, { members: ['a'] })]],
];
for (const [title, more] of histories) {
  test(`raft recover: a member ${title} leads alone, with its whole log, and accepts writes`, async () => {
    const storage = await memoryWith(survivor(...more));
    await forceSingleMember(storage, alone, () => Promise.resolve(bytes('closing')));
    const { node, journal } = await open(storage);
    assert.equal(node.group, 'new');
    assert.equal(node.status().role, 'leader');
    assert.deepEqual(node.status().membership, { members: ['a'] });
    assert.deepEqual(journal.lines, ['ten', 'eleven', 'twelve', 'thirteen', 'closing']);
    assert.equal(await node.propose(bytes('more')), 6);
    await node.readBarrier();
    await node.changeMembers([{ kind: 'learner', id: 'z' }]); // no change of members is left incomplete
    await node.close();
  });
}

test('raft recover: a repetition is harmless', async () => {
  const storage = await memoryWith(survivor());
  await forceSingleMember(storage, alone);
  await forceSingleMember(storage, { id: 'a', group: 'newer' });
  const { node, journal } = await open(storage);
  assert.equal(node.group, 'newer');
  assert.deepEqual(journal.lines, ['ten', 'eleven', 'twelve', 'thirteen']);
  await node.close();
});

test('raft recover: refused without a log, without a state, and with the log of another member', async () => {
  await assert.rejects(forceSingleMember(new MemoryStorage(), alone), { code: 'RAFT_GROUP_MISSING' });
  const joining = await memoryWith({
    hardState: { term: 0, vote: '', commit: 0, owner: 'a' },
    snapshot: { index: 0, term: 0, members: [], data: [] },
    entries: [],
  });
  await assert.rejects(forceSingleMember(joining, alone), { code: 'RAFT_GROUP_MISSING' });
  const foreign = await memoryWith(survivor());
  await assert.rejects(forceSingleMember(foreign, { id: 'b', group: 'new' }), { code: 'RAFT_FOREIGN' });
  assert.deepEqual(await foreign.load(), survivor());
});

test('raft recover: nothing changes if the closing command cannot be created', async () => {
  const storage = await memoryWith(survivor());
  const fail = (): never => {
    throw new Error('no');
  };
  await assert.rejects(forceSingleMember(storage, alone, fail), /no/);
  assert.deepEqual(await storage.load(), survivor());
});

async function folder(t: TestContext): Promise<string> {
  const dir = await mkdtemp(join(tmpdir(), 'raft-recover-'));
  t.after(() => rm(dir, { recursive: true }));
  return dir;
}
async function loaded(dir: string): Promise<StoredRaftState | undefined> {
  const storage = levelIn(dir);
  try {
    return await storage.load();
  } finally {
    await storage.close();
  }
}

test('raft recover: a crash at any byte of the write leaves the old group or the new one', async (t) => {
  const dir = join(await folder(t), 'log');
  const first = levelIn(dir);
  await first.load();
  await first.save(survivor());
  await first.close();
  await forceSingleMember(levelIn(dir), alone, () => Promise.resolve(bytes('closing')));
  const [name = ''] = (await readdir(dir)).filter((each) => each.endsWith('.log'));
  const { length } = await readFile(join(dir, name));
  assert.ok(length > 100, 'the write is in the write-ahead log');
  const after = buildSingleMemberLog(survivor(), alone, bytes('closing'));
  for (let kept = 0; kept <= length; kept += kept < 20 || kept > length - 20 ? 1 : 13) {
    const copy = `${dir}-${kept}`;
    await cp(dir, copy, { recursive: true });
    await truncate(join(copy, name), kept);
    assert.deepEqual(await loaded(copy), kept === length ? after : survivor(), `${kept} of ${length} bytes`);
  }
});

test('raft recover: a log that is in use is not changed', async (t) => {
  const dir = join(await folder(t), 'log');
  const running = levelIn(dir);
  await running.load();
  await running.save(survivor());
  await assert.rejects(forceSingleMember(levelIn(dir), alone), { code: 'RAFT_STORAGE_IN_USE' });
  await running.close();
  assert.deepEqual(await loaded(dir), survivor());
});

test('raft recover: a group created from a kept state continues after its index, and only in an empty log', async (t) => {
  const dir = await folder(t);
  const state = { index: 77, data: [Buffer.from('["kept"]')], command: bytes('closing') };
  await createGroupFromState(levelIn(dir), alone, state);
  const { node, journal } = await open(levelIn(dir));
  assert.deepEqual(journal.lines, ['kept', 'closing']);
  assert.equal(node.group, 'new');
  assert.deepEqual(node.status().membership, { members: ['a'] });
  assert.equal(node.status().commit, 79); // the command, and the first entry of a new leader
  await node.close();
  await assert.rejects(createGroupFromState(levelIn(dir), alone, state), { code: 'RAFT_GROUP_EXISTS' });
});
