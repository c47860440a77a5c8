import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  toStoredBackups,
  findExpiredChainStarts,
  isPinned,
  toKeepOptions,
  toRepositoryNames,
  toTagOptions,
  type ResticSnapshot,
} from './snapshots.js';

const snapshot = (
  id: string,
  hostname: string,
  time: string,
  tags: Record<string, string | number>,
): ResticSnapshot => ({
  ...{ id, hostname, time },
  tags: toTagOptions(tags).filter((word) => word !== '--tag'),
});

test('only confirmed snapshots of ours are backups, and they are sorted by their time in any zone', () => {
  const tags = { kind: 'dump', node: 'größe, 100%', generation: 3 };
  const snapshots = [
    snapshot('late', 'confirmed', '2026-01-01T10:00:00.123456789Z', tags),
    { ...snapshot('early', 'confirmed', '2026-01-01T11:00:00+02:00', tags), summary: { total_bytes_processed: 7 } },
    snapshot('first pass', 'unconfirmed', '2026-01-02T00:00:00Z', tags),
    { id: 'of a user', hostname: 'confirmed', time: '2026-01-03T00:00:00Z' },
  ];
  assert.deepEqual(toStoredBackups(snapshots), [
    { snapshot: 'early', time: '2026-01-01T09:00:00.000Z', bytes: 7, ...tags },
    { snapshot: 'late', time: '2026-01-01T10:00:00.123Z', bytes: 0, ...tags },
  ]);
  assert.deepEqual(toTagOptions({ node: 'a,b' }), ['--tag', 'node=a%2Cb']);
});

test('suspect snapshots are listed only on request, and are marked', () => {
  const snapshots = [
    snapshot('empty', 'suspect', '2026-01-02T00:00:00Z', { kind: 'files' }),
    snapshot('full', 'confirmed', '2026-01-01T00:00:00Z', { kind: 'files' }),
  ];
  const listed = (withSuspect: boolean) =>
    toStoredBackups(snapshots, { withSuspect }).map((each) => [each.snapshot, each.suspect]);
  assert.deepEqual(listed(false), [['full', undefined]]);
  assert.deepEqual(listed(true), [
    ['full', undefined],
    ['empty', true],
  ]);
});

test('the index names each repository once', () => {
  const entry = (volume: string): ResticSnapshot => snapshot('', 'index', '', { cluster: 'c1', volume });
  assert.deepEqual(toRepositoryNames([entry('db@h1'), entry('db@h1'), entry('web'), { id: '', time: '' }]), [
    { clusterId: 'c1', volumeId: 'db@h1' },
    { clusterId: 'c1', volumeId: 'web' },
  ]);
});

test('"keep" counts confirmed snapshots in one group, and removes nothing without a number', () => {
  const none = { last: 0, hourly: 0, daily: 0, weekly: 0, monthly: 0, yearly: 0 };
  assert.deepEqual(toKeepOptions(none), []);
  assert.equal(
    toKeepOptions({ ...none, daily: 7, yearly: 1 }).join(' '),
    '--group-by host --keep-daily 7 --keep-yearly 1',
  );
});

test('retention shortens the restorable time from its old end, and cuts no hole into it', () => {
  const backups = toStoredBackups(
    ['a1', 'b1', 'b2', 'b3', 'c1', 'd1', 'd2'].map((id, day) =>
      snapshot(id, 'confirmed', `2026-01-0${day + 1}T00:00:00Z`, { kind: 'base', chain: id[0]! }),
    ),
  );
  assert.deepEqual(findExpiredChainStarts(backups, new Set(['a1', 'b1', 'b3', 'c1', 'd1'])), ['c1', 'd1']);
  assert.deepEqual(findExpiredChainStarts(backups, new Set(['a1', 'b1', 'b2', 'b3', 'c1', 'd1'])), []);
});

test("a volume's part of a set stays until its own stack says that the set is gone", () => {
  const part = { id: 'a', time: '', tags: ['kind=files', 'set.id=one', 'set.stack=shop'] };
  assert.equal(isPinned(part, undefined), true);
  assert.equal(isPinned(part, { stack: 'blog', ids: [] }), true);
  assert.equal(isPinned(part, { stack: 'shop', ids: ['one'] }), true);
  assert.equal(isPinned(part, { stack: 'shop', ids: ['two'] }), false);
  assert.equal(isPinned({ ...part, tags: ['kind=files'] }, undefined), false);
  assert.equal(isPinned({ ...part, tags: ['kind=set', 'set.id=one', 'set.stack=shop'] }, undefined), false);
});
