/** Finds tasks that may write to a volume although their node cannot stop them, so that replacing its data needs consent. Pure. */
import { swarmError } from '../../../lib/errors.js';
import { formatShortList } from '../../../lib/short-list.js';
import { formatTaskName } from '../../../model/task/name.js';
import { hasUnconfirmedEnd, mayStillWrite } from '../../../model/task/writing.js';
import { formatRecordName } from '../../../model/volume/host-folder.js';
import type { Task, Volume } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { formatNodeName, listTasksOnTrueCopy } from './find.js';

/** Returns undefined if no such task exists. The tasks of a node that is up are stopped before the data is replaced. */
export function describeDownWriters(view: StoreView, volume: Volume): string | undefined {
  const node = view.nodes.get(volume.node_id);
  if (node?.status.state !== 'down') return undefined;
  const tasks = listTasksOnTrueCopy(view, volume).filter((task) => mayStillWrite(task, node));
  if (tasks.length === 0) return describeSilentWriters(view, volume);
  return (
    `${describeWriters(view, volume, tasks)}, which is down although its host answers. ` +
    'Those writes would stay behind. To keep them, restart swarmd or the engine there'
  );
}

/**
 * Describes the tasks that may write if the volume's node does not answer. A host that is cut off from the managers
 * looks like one that is off, and may still serve its visitors.
 */
export function describeSilentWriters(view: StoreView, volume: Volume): string | undefined {
  const tasks = listTasksOnTrueCopy(view, volume).filter(hasUnconfirmedEnd);
  if (tasks.length === 0) return undefined;
  return (
    `${describeWriters(view, volume, tasks)}, which does not answer. ` +
    'If that host is only cut off, what it goes on writing would stay behind. Make sure that it is off'
  );
}

const describeWriters = (view: StoreView, volume: Volume, tasks: readonly Task[]): string =>
  `${formatShortList([...new Set(tasks.map(formatTaskName))])} may still write to the volume ${formatRecordName(volume)} on ${formatNodeName(view, volume.node_id)}`;

/** Throws TASK_MAY_WRITE. */
export function checkNoDownWriters(view: StoreView, volume: Volume): void {
  const why = describeDownWriters(view, volume);
  if (why !== undefined) throw swarmError('TASK_MAY_WRITE', { why });
}
