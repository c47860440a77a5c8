/** Says whether other data for a lost volume would let its tasks start. Pure. */
import type { Node, Service, Task, Volume } from '../../proto/types.js';
import { isFolderWritten, type WriterView } from '../dataset/writers.js';
import { isDesiredToRun } from '../task/state.js';
import { listAwaitedPaths } from '../warnings/host-folders.js';
import { findLatestBackupAge } from './backup-age.js';
import { listEnclosingRecordNames } from './host-folder.js';

interface LostFolderView extends WriterView {
  nodes: { get(id: string): Node | undefined; values(): Iterable<Node> };
  services: { byName(name: string): Service | undefined };
  tasks: { byService(serviceId: string): Iterable<Task> };
  volumes: { byName(name: string): Iterable<Volume> };
}

/**
 * Whether a task also waits for a host folder of the volume's node that has no backup. It does so until that node returns or is removed, so
 * an earlier restore starts nothing, and would only put older data in place of that on a node that returns.
 */
export function awaitsFolderOfVolumeNode({ node_id, services }: Volume, view: LostFolderView): boolean {
  const from = view.nodes.get(node_id);
  if (!from) return false;
  const others = [...view.nodes.values()].filter(({ id }) => id !== node_id);
  const hasBackup = (path: string): boolean =>
    listEnclosingRecordNames(path)
      .flatMap((name) => [...view.volumes.byName(name)])
      .some((record) => record.node_id === node_id && record.in_use && findLatestBackupAge(record) !== undefined);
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
