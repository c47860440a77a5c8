/** Says whether other data for a lost volume would let its tasks start. Pure. */
import type { Node, Service, Task, Volume } from '../../proto/types.js';
import { isFolderWritten, type WriterView } from '../dataset/writers.js';
import { isDesiredToRun } from '../task/state.js';
import { listAwaitedPaths } from '../warnings/host-folders.js';

interface LostFolderView extends WriterView {
  nodes: { get(id: string): Node | undefined; values(): Iterable<Node> };
  services: { byName(name: string): Service | undefined };
  tasks: { byService(serviceId: string): Iterable<Task> };
}

/**
 * Whether a task also waits for a host folder of the volume's node. It does so until that node returns or is removed, so
 * an earlier restore starts nothing, and would only put older data in place of that on a node that returns.
 */
export function awaitsFolderOfVolumeNode({ node_id, services }: Volume, view: LostFolderView): boolean {
  const from = view.nodes.get(node_id);
  if (!from) return false;
  const others = [...view.nodes.values()].filter(({ id }) => id !== node_id);
  const departure = { from, others, isExcluded: false };
  return services
    .flatMap((name) => view.services.byName(name) ?? [])
    .some(({ id, spec }) =>
      [...view.tasks.byService(id)].some(
        (task) =>
          isDesiredToRun(task) &&
          listAwaitedPaths(task, spec, departure).some((path) => isFolderWritten(view, from, path)),
      ),
    );
}
