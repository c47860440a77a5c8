/**
 * Finds the nodes on which services have the data of their bind mounts. A "path" here is always the source of a bind
 * mount: a file system path on the host. Pure.
 */
import { hasChanged, listDirectoryUses } from '../../../model/dataset/use.js';
import { listHostBinds, mustFollowData, type HostBind } from '../../../model/host-paths/binds.js';
import { findHostPathEntry } from '../../../model/host-paths/entries.js';
import { isDesiredToRun, occupiesNode } from '../../../model/task/state.js';
import type { MountingTask } from '../../../model/volume/names.js';
import { buildFirstSlotTask } from '../../../model/volume/policy.js';
import type { Node, Service, Task } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { withDatasets } from '../datasets/view.js';
import { isOnLostNode } from '../tasks/task.js';
import { hasStarted } from './find.js';

const findBind = (task: MountingTask, hostPath: string): HostBind | undefined =>
  listHostBinds(task).find((bind) => bind.path === hostPath);

/** Returns the service's tasks that have a node and mount the path, the oldest first. */
const listPlacedTasks = (view: StoreView, { id }: Service, hostPath: string): Task[] =>
  [...view.tasks.byService(id)].filter((task) => view.nodes.get(task.node_id) && findBind(task, hostPath));

/** Returns the last task that could have written to the path. Tasks of replicas that were scaled away do not count. */
export const findLastWriter = (view: StoreView, service: Service, hostPath: string): Task | undefined =>
  listPlacedTasks(view, service, hostPath).findLast(
    (task) => hasStarted(task) && task.desired_state !== 'remove' && findBind(task, hostPath)?.writes,
  );

/**
 * Returns the node on which the service currently has a task with the path. A task does not count if its node was lost
 * before it accepted the task.
 */
export function findCurrentNode(view: StoreView, service: Service, hostPath: string): Node | undefined {
  const holdsResources = (task: Task): boolean =>
    isDesiredToRun(task) && occupiesNode(task) && (task.status.state !== 'assigned' || !isOnLostNode(task, view));
  return view.nodes.get(listPlacedTasks(view, service, hostPath).findLast(holdsResources)?.node_id ?? '');
}

/**
 * Returns the nodes on which the service has written to the host path, or is about to. There are several only if it had
 * several replicas. It looks at the tasks first, and then at the host paths that are recorded for each node, since the
 * leader updates those records slightly later.
 */
export function listPathDataNodes(view: StoreView, service: Service, hostPath: string): Node[] {
  const last = view.nodes.get(findLastWriter(view, service, hostPath)?.node_id ?? '');
  if (last) return [last];
  const recorded = [...view.nodes.values()].filter((node) =>
    findHostPathEntry(node, hostPath)?.services.includes(service.spec.name),
  );
  return recorded.length > 0 ? recorded : [findCurrentNode(view, service, hostPath) ?? []].flat();
}

/** Returns the one of the nodes on which the service has last changed a file in the host folder, if any. */
export const listLastWriterNodes = (view: StoreView, nodes: readonly Node[], { spec }: Service, path: string): Node[] =>
  listDirectoryUses(withDatasets(view), { volume: '', path, device: '', data_folder: '' })
    .filter((use) => use.owner === spec.name && hasChanged(use))
    .sort((a, b) => b.change_epoch - a.change_epoch)
    .flatMap((use) => nodes.filter(({ id }) => id === use.node_id))
    .slice(0, 1);

/** Another service that mounts the same host path, and whose tasks must run on the node that has the path's data. */
export interface PathSharer {
  service: Service;
  /** The task that the service would create now. */
  task: MountingTask;
  writes: boolean;
}

export function listPathSharers(view: StoreView, ownService: Service, hostPath: string): PathSharer[] {
  return [...view.services.values()].flatMap((service) => {
    if (service.id === ownService.id || service.spec.task_template.container_spec.mounts.length === 0) return [];
    const task = buildFirstSlotTask(service.spec, service.id);
    const bind = findBind(task, hostPath);
    return bind && mustFollowData(service.spec, bind, task) ? [{ service, task, writes: bind.writes }] : [];
  });
}
