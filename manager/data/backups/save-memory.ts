/**
 * Gets what a program such as Redis keeps in memory into its volume, before a backup that stops no task. If the program
 * cannot be asked to save, the backup takes the method `stop`, since the program saves when it ends. A default backup
 * stores the files as they are instead.
 */
import type { Millis } from '../../../lib/clock.js';
import { isRunningOrWaitingForPort } from '../../../model/task/readiness.js';
import { isBuiltIn } from '../../../model/volume/built-in.js';
import type { NodeCallResult } from '../../../model/volume/calls/calls.js';
import { listRecordMounts } from '../../../model/volume/host-folder.js';
import { findUnsavedProgram, type MemoryStoreProgram } from '../../../model/volume/write-gaps.js';
import type { Task, Volume } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { explainVolumeCopyDenial } from '../../rules/objects/containers.js';
import { listTasksOnTrueCopy } from '../../rules/volumes/find.js';
import type { StoreView } from '../../store/types.js';
import type { SingleVolumeRun } from '../volumes/run.js';
import { getTaskContainerId } from './backup-plan.js';
import { isNodeUp } from './nodes.js';

export interface MemorySave {
  /** The volume has all writes from before this time. Unset if no program was asked, or it could not save. */
  savedAt?: Millis;
  /** Tells the user why the tasks must stop. */
  stopReason?: string;
  /** A program has not saved, and no task is stopped for that: it never saves, or this is a default backup. */
  isUnsaved?: boolean;
}

interface SaveContext extends Pick<SingleVolumeRun, 'view' | 'clock' | 'signal'> {
  callNode: CallNode;
}

export async function saveMemory(context: SaveContext, volume: Volume): Promise<MemorySave> {
  const { view, clock } = context;
  const writers = listUnsavedWriters(view, volume);
  if (writers.length === 0) return {};
  const savedAt = clock.now();
  for (const { task, program } of writers) {
    const { obstacle, neverSaves } = await requestSave(context, volume, task, program);
    if (neverSaves || (obstacle !== '' && isBuiltIn(volume.policy.backup))) return { isUnsaved: true };
    if (obstacle !== '')
      return { stopReason: `${task.service_name} was stopped so that ${program.name} saves its memory: ${obstacle}` };
  }
  return { savedAt };
}

/** Returns the volume with the method that its backup takes after the save. */
export const withSaveResult = (volume: Volume, { stopReason }: MemorySave = {}): Volume =>
  stopReason !== undefined && volume.policy.backup
    ? { ...volume, policy: { ...volume.policy, backup: { ...volume.policy.backup, method: 'stop' } } }
    : volume;

function listUnsavedWriters(view: StoreView, volume: Volume): { task: Task; program: MemoryStoreProgram }[] {
  const { backup: policy } = volume.policy;
  return listTasksOnTrueCopy(view, volume)
    .filter((task) => !task.run && isRunningOrWaitingForPort(task))
    .flatMap((task) => {
      const { container_spec: container } = task.spec;
      const [program] = listRecordMounts(task, volume).flatMap(
        (mount) => (policy && findUnsavedProgram(container, mount, policy)) ?? [],
      );
      return program ? { task, program } : [];
    });
}

async function requestSave(
  { view, callNode, signal }: SaveContext,
  { name }: Volume,
  task: Task,
  { isRedis }: MemoryStoreProgram,
): Promise<NodeCallResult<'backup-save-memory'>> {
  if (!isRedis) return { obstacle: 'it cannot be asked to' };
  // A backup of that node's volume fails anyway, or waits for the node. It must not then go without the memory.
  if (!isNodeUp(view, task.node_id)) return { obstacle: 'its node was not ready' };
  const denial = explainVolumeCopyDenial(view, name);
  if (denial) return { obstacle: `a request would run a command in its container, but ${denial}` };
  return callNode(task.node_id, 'backup-save-memory', { containerId: getTaskContainerId(task) }, { signal });
}
