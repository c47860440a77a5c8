/**
 * Prometheus metrics about backups, and about diverged copies of volumes. A volume is "split" if a copy on another node
 * may have data that the copy in use (the "true" one) lacks. A stack's "sets" are backups of the whole stack, and a
 * backup target is the storage that backups go to. A backup is "suspect" if it is empty, or much smaller than the last
 * good one.
 */
import { parseTime } from '../../lib/clock.js';
import { defineGauge, type ScrapedMetric } from '../../lib/metrics.js';
import { formatBackupSetRepositoryId, findStackBackupPolicy } from '../../model/stack/backup.js';
import { hasSplitCopy, mayLackData } from '../../model/volume/copies.js';
import { MANAGERS_VOLUME_ID } from '../../model/volume/repository.js';
import type { BackupStatus } from '../../proto/types.js';
import type { StoreView } from '../store/types.js';

export const BACKUP_LABELS = ['volume', 'target'] as const;

/**
 * Returns everything that has scheduled backups: stacks, volumes, and the managers' state. `id` is that of the stack's
 * repository, of the volume, or of the backup target for the managers.
 */
export function listBackupSubjects(view: StoreView) {
  const { services, stackBackups, volumes, backupTargets } = view;
  return [
    ...[...stackBackups.values()].flatMap(({ id, status }) => {
      const policy = findStackBackupPolicy(services.byStack(id), view.cluster());
      const volume = formatBackupSetRepositoryId(id);
      return policy ? [{ id: volume, labels: { volume, target: policy.target }, status }] : [];
    }),
    ...[...volumes.values()].flatMap(({ id, in_use, policy: { backup }, backup_status: status }) =>
      in_use && backup ? [{ id, labels: { volume: id, target: backup.target }, status }] : [],
    ),
    ...[...backupTargets.values()].flatMap(({ id, spec, managers_status: status }) =>
      spec.managers_schedule === '' ? [] : [{ id, labels: { volume: MANAGERS_VOLUME_ID, target: spec.name }, status }],
    ),
  ];
}

const toUnixSeconds = (time: string): number => (time === '' ? 0 : Math.floor(parseTime(time) / 1000));

const createBackupGauge = (name: string, help: string, getValue: (status: BackupStatus) => number | boolean) =>
  defineGauge(name, BACKUP_LABELS, help, (view: StoreView) =>
    listBackupSubjects(view).map(({ labels, status }) => [labels, getValue(status)]),
  );

export const BACKUP_METRICS: ScrapedMetric<StoreView>[] = [
  createBackupGauge(
    'swarm_backup_last_success_timestamp_seconds',
    `When the last good backup of a volume began; 0 if there is none. The managers' own have the volume \`${MANAGERS_VOLUME_ID}\`, and a stack's sets \`${formatBackupSetRepositoryId('NAME')}\``,
    ({ last_good_at: time }) => toUnixSeconds(time),
  ),
  createBackupGauge(
    'swarm_backup_failed',
    'Whether the last backup of a volume has failed',
    ({ failure }) => failure !== '',
  ),
  createBackupGauge(
    'swarm_backup_suspect',
    'Whether its last backup is empty, or much smaller than the last good one',
    ({ suspect }) => suspect !== null,
  ),
  createBackupGauge(
    'swarm_backup_damaged',
    'Whether the last check of its repository has found damage',
    ({ damage }) => damage !== '',
  ),
  createBackupGauge(
    'swarm_backup_last_test_timestamp_seconds',
    'When a restore of a volume was last tested with success; 0 if never',
    ({ tested_at: time }) => toUnixSeconds(time),
  ),
  defineGauge(
    'swarm_volume_split',
    ['volume'],
    'Whether another copy of a volume may have data that the true one lacks. A former primary does not count',
    ({ volumes }) =>
      [...volumes.values()]
        .filter((volume) => volume.services.length > 0 || hasSplitCopy(volume))
        .map((volume) => [{ volume: volume.id }, mayLackData(volume)]),
  ),
];
