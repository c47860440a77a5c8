/** Finds the nodes on which services have the data of their bind-mounted host folders. Pure. */
import { bindsOf, followsData, type Bind } from '../../../model/host-paths/binds.js';
import { entryOf } from '../../../model/host-paths/entries.js';
import { isWanted, occupies } from '../../../model/task/state.js';
import type { Mounter } from '../../../model/volume/names.js';
import { firstTaskOf } from '../../../model/volume/policy.js';
import type { Node, Service, Task } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { isLost } from '../tasks/task.js';
import { hasStarted } from './find.js';

const bindOf = (task: Mounter, path: string): Bind | undefined => bindsOf(task).find((bind) => bind.path === path);

/** Returns the service's tasks that have a node and mount the path, the oldest first. */
const placedWith = (view: StoreView, { id }: Service, path: string): Task[] =>
  [...view.tasks.byService(id)].filter((task) => view.nodes.get(task.node_id) && bindOf(task, path));

/** Returns the last task that could have written to the path. Tasks of replicas that were scaled away do not count. */
export const lastWriter = (view: StoreView, service: Service, path: string): Task | undefined =>
  placedWith(view, service, path).findLast(
    (task) => hasStarted(task) && task.desired_state !== 'remove' && bindOf(task, path)?.writes,
  );

/**
 * Returns the node on which the service currently has a task with the path. A task that a lost node never accepted does
 * not count.
 */
export function presentNode(view: StoreView, service: Service, path: string): Node | undefined {
  const holds = (task: Task): boolean =>
    isWanted(task) && occupies(task) && (task.status.state !== 'assigned' || !isLost(task, view));
  return view.nodes.get(placedWith(view, service, path).findLast(holds)?.node_id ?? '');
}

/**
 * Returns the nodes on which the service has written to the path, or is about to. There are several only if it had
 * several replicas. Tasks take precedence over the nodes' records, which the leader writes a moment later.
 */
export function homesOf(view: StoreView, service: Service, path: string): Node[] {
  const last = view.nodes.get(lastWriter(view, service, path)?.node_id ?? '');
  if (last) return [last];
  const recorded = [...view.nodes.values()].filter((node) => entryOf(node, path)?.services.includes(service.spec.name));
  return recorded.length > 0 ? recorded : [presentNode(view, service, path) ?? []].flat();
}

/** Another service that mounts the same path, and whose tasks are placed where that path's data is. */
export interface Sharer {
  service: Service;
  /** The task that the service would create now. */
  task: Mounter;
  writes: boolean;
}

export function sharersOf(view: StoreView, own: Service, path: string): Sharer[] {
  return [...view.services.values()].flatMap((service) => {
    if (service.id === own.id || service.spec.task_template.container_spec.mounts.length === 0) return [];
    const task = firstTaskOf(service.spec, service.id);
    const bind = bindOf(task, path);
    return bind && followsData(service.spec, bind, task) ? [{ service, task, writes: bind.writes }] : [];
  });
}
