/**
 * Decides which anonymous volumes without data a task takes over from its predecessor, and which volumes it leaves
 * behind on another node. A cache has no `Volume` record, so that nothing waits for it, moves it or backs it up. Pure.
 */
import { ANONYMOUS_CONTENT_LEVEL } from '../../../model/features/levels.js';
import { isIdenticalImage } from '../../../model/image/reference.js';
import { isRollingBack } from '../../../model/service/update-state.js';
import { isAnonymousStore, keepsUnderNewImage, mayBeData } from '../../../model/volume/anonymous-content.js';
import { keepsAnonymousVolume } from '../../../model/volume/anonymous.js';
import type { Service, Task } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { getClusterLevel } from '../objects/levels.js';
import { hasReportedVolumes, listSlotAnonymousVolumes } from './anonymous-volumes.js';

/** After this many crashes in a row, a slot gets new volumes, since a stale PID file or a damaged cache may be the cause. */
const CRASHES_MAX = 3;

/** Returns the task's fields for the volumes that it reuses. It must not run beside any of `slotTasks`. */
export function findReusedVolumes(
  view: StoreView,
  service: Service,
  slotTasks: readonly Task[],
  { crashes, data_node_id }: Pick<Task, 'crashes' | 'data_node_id'>,
): Pick<Task, 'reused_volumes' | 'data_node_id'> | undefined {
  const last = slotTasks.findLast((task) => !task.canary && (task.running_since !== '' || hasReportedVolumes(task)));
  if (!last || crashes >= CRASHES_MAX || ![last.node_id, ''].includes(data_node_id)) return undefined;
  const { written_anonymous_volumes: reported } = last.status;
  const volumes = [
    ...reported,
    ...last.reused_volumes.filter(({ target }) => !reported.some((each) => each.target === target)),
  ];
  if (volumes.length === 0 || getClusterLevel(view) < ANONYMOUS_CONTENT_LEVEL) return undefined;
  const { spec } = service;
  const recorded = listSlotAnonymousVolumes(view, spec, last).map(({ target }) => target);
  const hasSameImage = isIdenticalImage(last.spec.container_spec.image, spec.task_template.container_spec.image);
  const reused_volumes = volumes
    .filter((volume) => !mayBeData(volume) && keepsAnonymousVolume(spec, volume.target))
    .filter(({ target }) => !recorded.includes(target))
    // An earlier Redis may be unable to read the snapshot of a later one.
    .filter((volume) => hasSameImage || (keepsUnderNewImage(volume) && !isRollingBack(service)));
  return reused_volumes.length > 0 ? { reused_volumes, data_node_id: last.node_id } : undefined;
}

/**
 * Returns the task's fields for its assignment to the node. It goes without the volumes that do not hold it and are
 * elsewhere. `data_node_id` then shows that it lacks them for that reason.
 */
export function selectVolumesOnNode(
  view: StoreView,
  { anonymous_volumes, reused_volumes, data_node_id }: Task,
  nodeId: string,
): Pick<Task, 'anonymous_volumes' | 'reused_volumes' | 'data_node_id'> {
  const left = anonymous_volumes
    .flatMap(({ name }) => view.volumes.get(name) ?? [])
    .filter(({ anonymous, node_id }) => anonymous && !isAnonymousStore(anonymous) && node_id !== nodeId);
  return {
    anonymous_volumes: anonymous_volumes.filter(({ name }) => !left.some((record) => record.name === name)),
    reused_volumes: nodeId === data_node_id ? reused_volumes : [],
    data_node_id: data_node_id || (left[0]?.node_id ?? ''),
  };
}
