/**
 * The one verdict on whether an image is earlier than the data of a service. Plans, `swarm status`, the leader's
 * rollbacks and the store all ask it. Pure.
 */
import { getServiceImage, includesImage, isSameImage } from '../../../model/app-upgrade/definition.js';
import { findCurrentAppUpgrade } from '../../../model/app-upgrade/state.js';
import { hasStore } from '../../../model/app-upgrade/stores.js';
import { describeEarlierImage } from '../../../model/app-upgrade/text.js';
import { isEarlierImage } from '../../../model/dataset/images.js';
import type { TaskError } from '../../../model/reasons.js';
import { keepsStableVersion } from '../../../model/service/canary.js';
import { isAtLeast, isDesiredToRun } from '../../../model/task/state.js';
import type { AppUpgrade, Service, ServiceSpec, Task, TaskSpec } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { readImageHistory } from './image-history.js';
import { isOnLostNode } from './task.js';

export interface ImageVerdict {
  /**
   * - `fits`: it has had the data last, or still runs beside canaries.
   * - `earlier`: a later image may have converted the data.
   * - `unknown`: it fits, unless a later image has started, which a node has yet to report.
   * - `later`: it may convert the data itself.
   */
  order: 'fits' | 'earlier' | 'unknown' | 'later';
  /** The last image that may have opened the data, or "" if none has. */
  dataImage: string;
  /** The upgrade that has brought `dataImage`. Null if the service began with it, or has been removed. */
  upgrade: AppUpgrade | null;
}

/** `owner` is the last specification of the service that has the data, which may have been removed. */
export function judgeImage(view: StoreView, owner: ServiceSpec, image: string): ImageVerdict {
  const service = view.services.byName(owner.name);
  const { images, last_image, starting_image } = readImageHistory(view, owner);
  const findUpgrade = (opened: string): AppUpgrade | null =>
    [service?.app_upgrade, service?.former_app_upgrade].find((each) => each && isSameImage(each.image, opened)) ?? null;
  const dataImage = starting_image || last_image;
  const judge = (): ImageVerdict['order'] => {
    if (dataImage === '') return 'later';
    if (includesImage([dataImage, ...(service ? listStableImages(view, service) : [])], image)) return 'fits';
    if (!isEarlierImage(images, image, dataImage)) return 'later';
    return starting_image !== '' && (last_image === '' || isSameImage(last_image, image)) ? 'unknown' : 'earlier';
  };
  return { order: judge(), dataImage, upgrade: dataImage === '' ? null : findUpgrade(dataImage) };
}

/** The end of canaries starts nothing: the old version has kept its slots, and a user has agreed to that. */
function listStableImages(view: StoreView, service: Service): string[] {
  const upgrade = findCurrentAppUpgrade(service);
  if (!upgrade || !keepsStableVersion(service)) return [];
  const stable = [...view.tasks.byService(service.id)].filter((task) => !task.canary && isDesiredToRun(task));
  return [upgrade.former_image, ...stable.map(({ spec }) => spec.container_spec.image)];
}

/**
 * Judges whether the leader may start a task from this template on its own, for whatever reason. Only the record of an
 * upgrade of a service with a store holds it. It then starts no later image either, since no backup would come first,
 * unless the failed change was itself a return from that image.
 */
export function judgeImageAgainstData(
  view: StoreView,
  service: Service,
  task_template: TaskSpec,
): 'safe' | 'unknown' | 'older' {
  const upgrade = findCurrentAppUpgrade(service);
  const image = getServiceImage({ task_template });
  if (!upgrade || isSameImage(image, upgrade.image) || keepsStableVersion(service)) return 'safe';
  if (!hasStore(view, service.spec)) return 'safe';
  const { order } = judgeImage(view, service.spec, image);
  if (order === 'fits' || (order === 'later' && isSameImage(image, upgrade.former_image))) return 'safe';
  return order === 'unknown' ? 'unknown' : 'older';
}

export const isOlderThanData = (view: StoreView, service: Service, task_template: TaskSpec): boolean =>
  judgeImageAgainstData(view, service, task_template) === 'older';

/** Whether the task would start an image that `isOlderThanData`. One that has started has the data open anyway. */
export const wouldOpenNewerData = (view: StoreView, service: Service, task: Task): boolean =>
  !isAtLeast(task.status.state, 'starting') && !isOnLostNode(task, view) && isOlderThanData(view, service, task.spec);

/** The orchestrator replaces such a task. Jobs and one-off commands are written to run beside other versions. */
export function findEarlierImageError(task: Task, view: StoreView): TaskError | undefined {
  const service = task.run || task.job_iteration ? undefined : view.services.get(task.service_id);
  if (!service || !isOlderThanData(view, service, task.spec)) return undefined;
  return { err: describeEarlierImage(task.spec.container_spec.image, getServiceImage(service.spec)), reason_code: '' };
}
