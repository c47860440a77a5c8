/** Keeps `write_gap` in a volume's record, so that the age of its backups can be told from the record alone. Pure. */
import { isServiceBoundTo } from '../../../model/volume/copies.js';
import { listRecordMounts } from '../../../model/volume/host-folder.js';
import { type MountingTask } from '../../../model/volume/names.js';
import { findWriteGap } from '../../../model/volume/write-gaps.js';
import type { BackupPolicy, BackupStatus, Volume } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { listTasksOnTrueCopy } from './find.js';
import type { VolumeConsumer } from './policy.js';

/**
 * A gap ends once no task has the settings that caused it. The record then keeps that time, since the backups from
 * before it stay as they are. `now` is an RFC 3339 time.
 */
export function withWriteGap(
  view: StoreView,
  volume: Volume,
  consumers: readonly VolumeConsumer[],
  now: string,
): Volume {
  const { policy, backup_status, secondary } = volume;
  if (!volume.in_use || !(policy.backup ?? secondary)) return volume;
  const writers: MountingTask[] = [
    ...consumers.filter(({ service }) => isServiceBoundTo(volume, service.spec.name)).map(({ sample }) => sample),
    ...listTasksOnTrueCopy(view, volume).filter(({ run }) => !run),
  ];
  const withGap = (status: BackupStatus, backup: BackupPolicy | null): BackupStatus => {
    if (!backup) return status;
    const [cause] = writers.flatMap((task) => {
      const { container_spec: container } = task.spec;
      return listRecordMounts(task, volume).flatMap((mount) => findWriteGap(container, mount, backup) ?? []);
    });
    const { write_gap: gap } = status;
    return { ...status, write_gap: cause ? { cause, ended_at: '' } : gap && { ...gap, ended_at: gap.ended_at || now } };
  };
  return {
    ...volume,
    backup_status: withGap(backup_status, policy.backup),
    secondary: secondary && { ...secondary, status: withGap(secondary.status, secondary.policy) },
  };
}
