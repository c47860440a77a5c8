/** Decides the next state of the task of a one-off run (`swarm run`). Pure. */
import { hasAddresses } from '../../../model/network/needs.js';
import { getSourceServiceId } from '../../../model/task/run.js';
import { isTerminal, isDesiredToRun } from '../../../model/task/state.js';
import { volumeAllows } from '../../../model/volume/arbiter.js';
import { listFolderRecordNames } from '../../../model/volume/host-folder.js';
import type { Task } from '../../../proto/types.js';
import { PENDING_MESSAGE } from '../../rules/tasks/plan.js';
import { formatNodeName } from '../../rules/volumes/find.js';
import { staysDuringHold } from '../../rules/volumes/needs.js';
import { createReplacedCopyError, createHoldStopError } from '../../rules/volumes/waits.js';
import type { StoreView } from '../../store/types.js';

/**
 * Returns the changed task, or undefined if nothing changes. The user's `swarm run` command keeps renewing a lease on
 * the task, and `isAbandoned` means that this lease has expired.
 */
export function advanceRun(task: Task, view: StoreView, isAbandoned: boolean): Task | undefined {
  if (task.desired_state === 'remove') return undefined;
  if (isAbandoned) return toEndedRun(task, 'remove', 'its command has vanished');
  if (!isDesiredToRun(task) || isTerminal(task.status.state)) return undefined;
  const reason = findEndReason(task, view);
  // The task stays stored until the user's command has read the reason.
  if (reason !== undefined) return toEndedRun(task, 'shutdown', reason);
  if (task.status.state !== 'new' || !hasAddresses(task)) return undefined;
  return { ...task, status: { ...task.status, state: 'pending', message: PENDING_MESSAGE, reason_code: '', err: '' } };
}

/** Sets the desired state and the reason. An earlier reason is kept, and a task that has already exited gets none. */
export function toEndedRun(task: Task, desired_state: 'shutdown' | 'remove', reason: string): Task {
  const isStopped = isDesiredToRun(task) && !isTerminal(task.status.state);
  return { ...task, desired_state, run: task.run && isStopped ? { ...task.run, end_reason: reason } : task.run };
}

/**
 * Returns why the run cannot continue, or undefined if it can. `task.expected_volumes` are the volumes that must have
 * their data on the task's node. Those that are also in `task.volume_marks` had a volume record for that node. If such
 * a record is gone, another copy of the volume has replaced the data on this node.
 */
function findEndReason(task: Task, view: StoreView): string | undefined {
  if (!view.services.get(getSourceServiceId(task))) return 'its service was removed';
  if (task.node_id === '') return undefined;
  const node = view.nodes.get(task.node_id);
  if (!node) return 'its node was removed';
  if (node.status.state === 'down') return `its node ${formatNodeName(view, node.id)} is down`;
  if (node.spec.availability === 'drain') return `its node ${formatNodeName(view, node.id)} was drained`;
  for (const name of [...task.expected_volumes, ...listFolderRecordNames(task)]) {
    const records = [...view.volumes.byName(name)];
    const volume = records.find(({ node_id }) => node_id === node.id);
    if (!volume && Object.hasOwn(task.volume_marks, name)) return createReplacedCopyError({ name }).err;
    if (!volume?.hold || staysDuringHold(task, volume)) continue;
    // A `hold` stops the tasks of a volume, for a move, backup or restore, and normally ends the run. The exception is
    // a run that is the volume's only writer (`exclusive`): a backup can wait for such a run, as it does for a job.
    if (!volumeAllows(view, volume, 'run') || !task.run?.exclusive) return createHoldStopError(volume).err;
  }
  return undefined;
}
