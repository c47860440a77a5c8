/** Checks before a backup that the tasks really keep their data in the volume, and not in an anonymous volume. */
import { swarmError } from '../../../lib/errors.js';
import { ANONYMOUS_VOLUMES_LEVEL } from '../../../model/features/table.js';
import type { BackupSource } from '../../../model/volume/calls/backup.js';
import { formatStrayDataAdvice, listStrayData, describeStrayData } from '../../../model/volume/shadows.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { getNodeLevel } from '../../rules/objects/levels.js';
import { formatNodeName, listTasksOnTrueCopy } from '../../rules/volumes/find.js';
import type { SingleVolumeRun } from '../volumes/run.js';

/**
 * Throws BACKUP_IMPOSSIBLE if the data is elsewhere. Otherwise, backups of each new task's empty database would make
 * the good backups expire.
 */
export async function checkDataLocation(
  { view, volume }: SingleVolumeRun,
  { kind }: BackupSource,
  callNode: CallNode,
  signal: AbortSignal,
): Promise<void> {
  const { name, node_id: nodeId } = volume;
  const node = view.nodes.get(nodeId);
  const tasks = listTasksOnTrueCopy(view, volume).filter((task) => !task.run && task.job_iteration === null);
  if (!node || getNodeLevel(node) < ANONYMOUS_VOLUMES_LEVEL || tasks.length === 0) return;
  const services = [...new Set(tasks.map(({ service_name }) => service_name))];
  const strayVolumes = listStrayData(
    name,
    tasks,
    (await callNode(nodeId, 'anonymous-volumes', { services }, { signal })).volumes,
  );
  if (strayVolumes.length === 0) return;
  const isEmpty = async (): Promise<boolean> =>
    (await callNode(nodeId, 'volume-survey', { names: [name] }, { signal })).found.some(([, { empty }]) => empty);
  // If the volume is mounted at an unrelated path, it stays empty. Only a dump would still look like a good backup.
  const misplaced =
    strayVolumes.find(({ isShadow }) => isShadow) ??
    (kind === 'dump' && (await isEmpty()) ? strayVolumes[0] : undefined);
  if (!misplaced) return;
  const reason = `${describeStrayData(misplaced, name)}. ${formatStrayDataAdvice(misplaced, name, formatNodeName(view, nodeId))}`;
  throw swarmError('BACKUP_IMPOSSIBLE', { name, why: reason });
}
