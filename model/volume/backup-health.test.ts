import assert from 'node:assert/strict';
import test from 'node:test';
import { makeVolume } from '../../proto/objects.js';
import { listVolumeBackupProblems } from './backup-health.js';

test('backup health: the advice on a replaced database says what going back costs, and how to keep the new one', () => {
  const archive = { has_base: true, replaced_at: '2026-01-01T00:01:12Z' };
  const [problem] = listVolumeBackupProblems(makeVolume({ id: 'db', in_use: true, backup_status: { archive } }), 0);
  assert.match(
    problem?.advice ?? '',
    /by mistake, undo .* --at 2026-01-01T00:01:12Z --allow-partial db", which sets aside all .* --accept db"$/,
  );
});

test('backup health: no restore is advised once the lost host has joined again with the data', () => {
  const listKinds = (mark: string): string[] => {
    const volume = makeVolume({
      ...{ id: 'data', in_use: true, mark: 'true' },
      backup_status: { restore_failure: 'the last backup is too old', is_too_old: true },
      copies: [{ node_id: 'h2', state: 'split', mark }],
    });
    return listVolumeBackupProblems(volume, 0).map(({ kind }) => kind);
  };
  assert.deepEqual([listKinds('other'), listKinds('true')], [['not restored'], []]);
});
