/** Says which host folders the tasks of a lost node wait for, and whether a backup has them. Pure. */
import type { Node, Service, Task, Volume } from '../../proto/types.js';
import { isFolderWritten, type WriterView } from '../dataset/writers.js';
import { isDesiredToRun } from '../task/state.js';
import { listAwaitedPaths } from '../warnings/host-folders.js';
import { findLatestBackupAge } from './backup-age.js';
import { isTrueCopyLost } from './fallbacks.js';
import { listEnclosingRecordNames } from './host-folder.js';

interface LostFolderView extends WriterView {
  nodes: { get(id: string): Node | undefined; values(): Iterable<Node> };
  services: { byName(name: string): Service | undefined };
  tasks: { byService(serviceId: string): Iterable<Task> };
  volumes: { byName(name: string): Iterable<Volume> };
}

/** Returns the records in use, on all nodes, whose backups have the path's data. */
export const listBackedUpFolders = (path: string, { volumes }: Pick<LostFolderView, 'volumes'>): Volume[] =>
  listEnclosingRecordNames(path)
    .flatMap((name) => [...volumes.byName(name)])
    .filter((record) => record.in_use && findLatestBackupAge(record) !== undefined);

/** Returns the record with a backup of what the task's service had at the path, on a node that is down or removed. */
export const findLostFolder = (
  { service_name }: Pick<Task, 'service_name'>,
  path: string,
  view: Pick<LostFolderView, 'volumes' | 'nodes'>,
): Volume | undefined =>
  listBackedUpFolders(path, view).find(
    (record) => record.services.includes(service_name) && isTrueCopyLost(record, view),
  );

/**
 * Whether a task also waits for a host folder of the volume's node that has no backup. It does so until that node returns or is removed, so
 * an earlier restore starts nothing, and would only put older data in place of that on a node that returns.
 */
export function awaitsFolderOfVolumeNode({ node_id, services }: Volume, view: LostFolderView): boolean {
  const from = view.nodes.get(node_id);
  if (!from) return false;
  const others = [...view.nodes.values()].filter(({ id }) => id !== node_id);
  const hasBackup = (path: string): boolean =>
    listBackedUpFolders(path, view).some((record) => record.node_id === node_id);
  const departure = { from, others, isExcluded: false };
  return services
    .flatMap((name) => view.services.byName(name) ?? [])
    .some(({ id, spec }) =>
      [...view.tasks.byService(id)].some(
        (task) =>
          isDesiredToRun(task) &&
          listAwaitedPaths(task, spec, departure).some((path) => isFolderWritten(view, from, path) && !hasBackup(path)),
      ),
    );
}
