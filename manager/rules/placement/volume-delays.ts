/**
 * Decides whether a task's local volumes keep it off all nodes at present. A wait that only a user can end has an error
 * that says how. The others end with a survey, an operation on the volume, or the stop of a task. Pure.
 */
import { NO_ERROR, type TaskError } from '../../../model/reasons.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import { isRelocating } from '../../../model/volume/activity.js';
import { listNodeIndependentVolumeNames } from '../../../model/volume/names.js';
import type { Task, Volume } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { mayHaveContainer } from '../tasks/task.js';
import { listTasksOnTrueCopy } from '../volumes/find.js';
import { bothWrite, hasDataNode, isVolumeLocated, type LocatedVolumeNeed, type VolumeNeed } from '../volumes/needs.js';
import { createHoldWaitError, createRunWaitError, findUncertainLocationError } from '../volumes/waits.js';

/** The reason why a task must not be placed on any node at present. */
export interface PlacementDelay {
  /** The explanation that `task why` shows. */
  text: string;
  /**
   * The error for the task's status. It is empty for a short wait, since an error there marks the task as
   * unschedulable.
   */
  error: TaskError;
}

/** `heldVolume` is the record, if any, whose hold keeps the task from its data. */
export function findPlacementDelay(
  task: Task,
  needs: readonly VolumeNeed[],
  heldVolume: Volume | undefined,
  view: StoreView,
): PlacementDelay | undefined {
  // Without the service, it is unknown which records bind the task. The orchestrator is about to remove the task anyway.
  const hasLostService = !task.run && !view.services.get(task.service_id);
  if (hasLostService && listNodeIndependentVolumeNames(task).length > 0)
    return createDelayWithoutError('its service was removed');
  const [uncertain] = needs.flatMap(
    ({ volume, isStrict }) => (volume && findUncertainLocationError(view, volume, isStrict)) ?? [],
  );
  if (uncertain) return { text: uncertain.err, error: uncertain };
  const unlocated = needs.find((need) => !isVolumeLocated(need));
  if (unlocated) return createDelayWithoutError(`the leader asks the nodes who has volume ${unlocated.name}`);
  const located = needs.filter(isVolumeLocated);
  const blocked = heldVolume ?? located.find(({ volume }) => isBeingFilled(volume, view))?.volume;
  if (blocked) return createDelayWithError(createHoldWaitError(blocked));
  const locked = located.find((need) => isLockedByOneOffTask(task, need, view));
  if (locked) return createDelayWithError(createRunWaitError(locked.volume));
  const stillWritten = located.find((need) =>
    listTasksOnTrueCopy(view, need.volume).some((old) => mustWaitForWriter(task, old, need, view)),
  );
  return (
    stillWritten &&
    createDelayWithoutError(`an earlier task still writes to volume ${stillWritten.name}, and is being stopped`)
  );
}

const isBeingFilled = (volume: Volume, view: StoreView): boolean =>
  isRelocating(volume) && (!hasDataNode(volume, view) || volume.missing !== 'present');

const isLockedByOneOffTask = (task: Task, { volume, name }: LocatedVolumeNeed, view: StoreView): boolean =>
  listTasksOnTrueCopy(view, volume).some(
    (other) => other.run?.exclusive && mayHaveContainer(other, view) && bothWrite(other, task, name),
  );

/**
 * Whether the task would start while its predecessor `old` still writes, as after "service rm" and "service create".
 * A task that is only being prepared need not wait for its own slot: the orchestrator starts it after the others.
 */
function mustWaitForWriter(task: Task, old: Task, { name, isShared }: VolumeNeed, view: StoreView): boolean {
  if (isShared || isDesiredToRun(old) || !mayHaveContainer(old, view) || !bothWrite(old, task, name)) return false;
  if (old.service_id !== task.service_id) return !view.services.get(old.service_id);
  return task.desired_state === 'running' || old.slot !== task.slot;
}

const createDelayWithError = (error: TaskError): PlacementDelay => ({ text: `it is ${error.err}`, error });
const createDelayWithoutError = (text: string): PlacementDelay => ({ text, error: NO_ERROR });
