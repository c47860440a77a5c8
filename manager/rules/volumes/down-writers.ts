/** Finds tasks that may still write to a volume although their node is down, so that replacing its data needs consent. Pure. */
import { swarmError } from '../../../lib/errors.js';
import { formatShortList } from '../../../lib/short-list.js';
import { formatTaskName } from '../../../model/task/name.js';
import { mayStillWrite } from '../../../model/task/writing.js';
import type { Volume } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { formatNodeName, listTasksOnTrueCopy } from './find.js';

/** Returns undefined if no such task exists. The tasks of a node that is up are stopped before the data is replaced. */
export function describeDownWriters(view: StoreView, volume: Volume): string | undefined {
  const node = view.nodes.get(volume.node_id);
  const tasks = listTasksOnTrueCopy(view, volume).filter((task) => mayStillWrite(task, node));
  if (node?.status.state !== 'down' || tasks.length === 0) return undefined;
  return (
    `${formatShortList([...new Set(tasks.map(formatTaskName))])} may still write to the volume ${volume.name} on ${formatNodeName(view, node.id)}, ` +
    'which is down although its host answers. Those writes would stay behind. To keep them, restart swarmd or the engine there'
  );
}

/** Throws TASK_MAY_WRITE. */
export function checkNoDownWriters(view: StoreView, volume: Volume): void {
  const why = describeDownWriters(view, volume);
  if (why !== undefined) throw swarmError('TASK_MAY_WRITE', { why });
}
