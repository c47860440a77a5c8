import assert from 'node:assert/strict';
import test from 'node:test';
import { makeBackupSet } from '../../../proto/stack-backup-objects.js';
import type { BackupSet } from '../../../proto/types.js';
import { chooseBackupSet } from './choose-set.js';
import { computeLineage } from './lineage.js';

const set = (cluster_id: string, day: number, restored?: BackupSet) =>
  makeBackupSet({
    id: `set${day}`,
    stack: 'shop',
    cluster_id,
    time: `2026-01-0${day}T03:00:00.500Z`,
    ...(restored && computeLineage(restored, 'shop', cluster_id)),
  });
const choice = (sets: BackupSet[], overrides = {}, own = 'new') =>
  chooseBackupSet(sets, { stack: 'shop', target: 'vault', cluster_id: '', set: '', at: '', ...overrides }, own);
const chosen = (...args: Parameters<typeof choice>) => choice(...args).set.id;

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

test('the choice of an unreachable set comes with a warning', () => {
  const sets = [{ ...set('new', 1), is_unreachable: true }, set('new', 2)];
  assert.match(choice(sets, { set: 'set1' }).warnings.join(), /^the backup set set1 is unreachable/);
  assert.deepEqual(choice(sets).warnings, []);
});

test('the set of an empty deploy does not win by being the newest', () => {
  const sets = [set('old', 1), set('new', 2)];
  assert.throws(() => chosen(sets), /--cluster old \(.*\) or --cluster new \(this one, /);
  assert.equal(chosen(sets, { cluster_id: 'ol' }), 'set1');
});

test('a cluster that was restored from another takes its place, unless that one lives on', () => {
  const sets = [set('old', 1), set('new', 2, set('old', 1))];
  assert.equal(chosen(sets), 'set2');
  assert.throws(() => chosen(sets, {}, 'old'), { code: 'SET_AMBIGUOUS' });
  assert.throws(() => chosen([...sets, set('old', 3)]), { code: 'SET_AMBIGUOUS' });
});

test('a chain of moves leads to its last cluster, also back to the first one', () => {
  const first = set('a', 1);
  const second = set('b', 2, first);
  assert.equal(chosen([first, second, set('c', 3, second)]), 'set3');
  assert.equal(chosen([first, second, set('a', 3, second)]), 'set3');
  assert.match(choice([first, second]).warnings.join(), /only a drill, use --cluster a$/);
  assert.deepEqual(choice([first, second], {}, 'b').warnings, []);
});

test('after a drill, the user chooses, whichever set is the newest', () => {
  const [first, later] = [set('prod', 1), set('prod', 2)];
  const drill = set('spare', 3, first);
  const forked = [
    [first, later, drill],
    [later, drill],
    [first, { ...later, suspect: true }, drill],
    [first, later, drill, set('third', 4, drill)],
    [first, drill, set('moved', 4, first)],
    [first, drill, set('prod', 5)],
    [drill, set('prod', 5)],
  ];
  for (const sets of forked)
    for (const at of ['', '2026-01-04T12:00:00Z']) assert.throws(() => chosen(sets, { at }), { code: 'SET_AMBIGUOUS' });
  const sets = [first, later, drill];
  assert.throws(() => chosen(sets, {}, 'spare'), /--cluster spare \(.*restored from prod as of 2026-01-01T03:00:00Z\)/);
  assert.deepEqual(choice(sets, { cluster_id: 'prod' }), { set: later, warnings: [] });
  assert.match(choice(sets, { set: 'set3' }).warnings.join(), /may lack the data of that cluster's set set2/);
});

test('a set without the time of its fork takes the place of no other', () => {
  const older = { ...set('spare', 2), ancestors: ['prod'] };
  assert.throws(() => chosen([set('prod', 1), older]), /--cluster prod .* or --cluster spare .*restored from prod\)/);
  assert.equal(chosen([older]), 'set2');
});
