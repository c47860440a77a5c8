import assert from 'node:assert/strict';
import test from 'node:test';
import { listReplayableParts } from '../../../../model/volume/archive.js';
import type { ArchivePart } from '../../../../model/volume/calls/archive.js';
import type { BaseBackup } from '../../../../model/volume/calls/backup.js';
import { listObsoleteParts } from './call-results.js';

/** "a:1-3" has the segments 1 to 3 of the chain a, and "a:1-3@7" all commits up to the time 7. */
const parts = (...texts: string[]): ArchivePart[] =>
  texts.map((snapshot) => {
    const [chain = '', first = '', last = '', until = ''] = snapshot.split(/[:@-]/);
    return { snapshot, time: '', chain, first, last, until, position: '', fingerprint: '' };
  });
const base = (chain: string, first: string): BaseBackup => ({
  chain,
  first,
  version: '',
  system: '',
  folder: '',
  ended: '',
});
const names = (found: ArchivePart[]): string => found.map(({ snapshot }) => snapshot).join(' ');

test('archive parts: a restore takes the last of those that repeat each other, and stops at a hole', () => {
  const all = parts('a:1-1', 'a:1-3', 'a:3-3', 'b:3-9', 'a:3-5@1', 'a:3-5@2', 'a:7-8');
  assert.equal(names(listReplayableParts(base('a', '2'), all)), 'a:1-3 a:3-5@2');
  assert.equal(names(listReplayableParts(base('a', '4'), all)), 'a:3-5@2');
  assert.equal(names(listReplayableParts(base('b', '2'), all)), '');
});

test('archive parts: what a replaced receiver delivers late does not hide newer commits', () => {
  assert.equal(names(listReplayableParts(base('a', '1'), parts('a:3-3@9', 'a:1-3@5'))), 'a:1-3@5 a:3-3@9');
});

test('archive retention: the log stays from the oldest base backup of each chain on, also behind a hole', () => {
  const all = parts('z:1-2', 'a:1-2', 'a:2-3', 'a:2-4', 'a:6-7', 'b:1-1', 'b:1-2');
  assert.equal(names(listObsoleteParts(all, [base('a', '6'), base('a', '3')], 'b')), 'z:1-2 a:1-2 a:2-3 b:1-1');
});
