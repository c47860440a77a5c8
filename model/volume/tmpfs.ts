/** Finds the named volumes that are in the memory of their node, such as one that holds a socket. */
import { classifyStorage } from '../directories/storage.js';
import { resolveNodeIndependentVolumeName, type MountingTask } from './names.js';

/** Leaves out the names that depend on the node or on the task's id. */
export function listTmpfsVolumes(task: MountingTask): string[] {
  return task.spec.container_spec.mounts.flatMap((mount) => {
    const storage = classifyStorage(mount);
    if (storage.kind !== 'memory' || storage.name === '') return [];
    return resolveNodeIndependentVolumeName(storage.name, task) ?? [];
  });
}
