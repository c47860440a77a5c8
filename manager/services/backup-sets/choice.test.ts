import assert from 'node:assert/strict';
import test from 'node:test';
import { makeBackupSet } from '../../../proto/stack-backup-objects.js';
import type { BackupSet } from '../../../proto/types.js';
import { chooseSet } from './choice.js';

const set = (cluster_id: string, day: number, ancestors: string[] = []) =>
  makeBackupSet({ id: `set${day}`, cluster_id, time: `2026-01-0${day}T03:00:00.500Z`, ancestors });
const chosen = (sets: BackupSet[], wish = {}, own = 'new') =>
  chooseSet(sets, { stack: 'shop', target: 'vault', cluster_id: '', set: '', at: '', ...wish }, own).set.id;

test('a new cluster takes the last set of the only other one, or the one that is named', () => {
  const sets = [set('old', 1), set('old', 2)];
  assert.equal(chosen(sets), 'set2');
  assert.equal(chosen(sets, { set: 'SET1' }), 'set1');
  assert.equal(chosen(sets, { at: '2026-01-01T03:00:00Z' }), 'set1');
  assert.throws(
    () => chosen(sets, { at: '2025-01-01T00:00:00Z' }),
    /has no good backup set of the stack shop from before/,
  );
  assert.throws(() => chosen(sets, { set: 'set' }), { code: 'AMBIGUOUS' });
});

test('the set of an empty deploy does not win by being the newest', () => {
  const sets = [set('old', 1), set('new', 2)];
  assert.throws(() => chosen(sets), /--cluster old \(.*\) or --cluster new \(this one, /);
  assert.equal(chosen(sets, { cluster_id: 'ol' }), 'set1');
});

test('a cluster that was restored from another takes its place, unless that one lives on', () => {
  const sets = [set('old', 1), set('new', 2, ['old'])];
  assert.equal(chosen(sets), 'set2');
  assert.throws(() => chosen(sets, {}, 'old'), { code: 'SET_AMBIGUOUS' });
  assert.throws(() => chosen([...sets, set('old', 3)]), { code: 'SET_AMBIGUOUS' });
});
