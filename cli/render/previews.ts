/** What `--dry-run` prints for a backup, and for the restore and the move of a volume. */
import { toSecond } from '../../model/volume/spans.js';
import type { BackupPreview } from '../../proto/gen/swarm/v1/BackupPreview.js';
import type { MovePreview } from '../../proto/gen/swarm/v1/MovePreview.js';
import type { RestorePreview } from '../../proto/gen/swarm/v1/RestorePreview.js';
import { asLines } from './visible.js';

export const renderBackupPreview = (what: string, { target, volumes }: Omit<BackupPreview, 'downtimes'>): string =>
  asLines([
    `Would back up ${what} to ${target}`,
    ...volumes.map(({ name, node, method }) => `+ volume ${name} (on ${node}, by the method ${method})`),
  ]);

export const renderRestorePreview = (
  what: string,
  { target, snapshot, time, until, node, replaces }: RestorePreview,
): string =>
  asLines([
    `Would restore ${what} on ${node}, from the backup ${snapshot.slice(0, 8)} of ${toSecond(time)} in ${target}`,
    ...(until === '' ? [] : [`The WAL would be replayed up to ${toSecond(until)}`]),
    ...(replaces ? ['Its present data would be replaced, and set aside'] : []),
  ]);

export const renderMovePreview = ({ volumes, to_node, tasks }: MovePreview): string =>
  asLines([
    `Would move ${volumes.join(', ')} to ${to_node}`,
    ...(tasks.length > 0 ? [`These tasks would stop, and start there: ${tasks.join(', ')}`] : []),
  ]);
