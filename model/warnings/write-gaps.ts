/** Warns about backups that would lack confirmed writes. model/volume/write-gaps.ts finds them. */
import type { ServiceSpec } from '../../proto/types.js';
import { listLocalVolumes } from '../service/local-volumes.js';
import { getEffectiveVolumePolicy } from '../stack/backup.js';
import { findWriteGap } from '../volume/write-gaps.js';
import { createWarning, type Warning } from './warning.js';

/** A cache with `x-on-loss: empty` gets no warning, since its user can do without all of its data. */
export function listWriteGapWarnings(spec: ServiceSpec): Warning[] {
  const { container_spec: container } = spec.task_template;
  const sources = listLocalVolumes(spec.task_template);
  return container.mounts.flatMap((mount) => {
    const policy = sources.includes(mount.source) ? getEffectiveVolumePolicy(spec, mount.source) : undefined;
    const cause = policy?.backup && policy.on_loss !== 'empty' && findWriteGap(container, mount, policy.backup);
    if (cause !== 'sqlite_log') return [];
    return createWarning(
      'sqlite_log_outside_mount',
      `${spec.name}: backups of ${mount.source} can lack confirmed writes: ${mount.target} is mounted as a single file, and SQLite keeps the latest ones beside it. Mount a folder for the database`,
    );
  });
}
