/** Keeps `write_gap` in a volume's record, so that the age of its backups can be told from the record alone. Pure. */
import { withAnonymousVolumes } from '../../../model/volume/anonymous.js';
import { isServiceBoundTo } from '../../../model/volume/copies.js';
import { resolveNodeIndependentVolumeName, type MountingTask } from '../../../model/volume/names.js';
import { findWriteGap } from '../../../model/volume/write-gaps.js';
import type { Volume } from '../../../proto/types.js';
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
  const { name, policy, backup_status: status } = volume;
  const { backup } = policy;
  if (!backup || !volume.in_use) return volume;
  const writers: MountingTask[] = [
    ...consumers.filter(({ service }) => isServiceBoundTo(volume, service.spec.name)).map(({ sample }) => sample),
    ...listTasksOnTrueCopy(view, volume).filter(({ run }) => !run),
  ];
  const [cause] = writers.flatMap((task) => {
    const { container_spec: container } = task.spec;
    return withAnonymousVolumes(container.mounts, task.anonymous_volumes)
      .filter(({ type, source }) => type === 'volume' && resolveNodeIndependentVolumeName(source, task) === name)
      .flatMap((mount) => findWriteGap(container, mount, backup) ?? []);
  });
  const { write_gap: gap } = status;
  const write_gap = cause ? { cause, ended_at: '' } : gap && { ...gap, ended_at: gap.ended_at || now };
  return { ...volume, backup_status: { ...status, write_gap } };
}
