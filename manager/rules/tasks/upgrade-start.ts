/** Decides whether the image of an app upgrade has had access to the data, and which images must stay off it then. Pure. */
import {
  getServiceImage,
  includesImage,
  isSameImage,
  isStatelessClient,
  sharesConvertibleData,
} from '../../../model/app-upgrade/definition.js';
import { isEarlierImage } from '../../../model/app-upgrade/image-order.js';
import { findCurrentAppUpgrade, isServiceHeldAtGate } from '../../../model/app-upgrade/state.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { keepsStableVersion } from '../../../model/service/canary.js';
import { isMigration } from '../../../model/service/migration.js';
import { isJob } from '../../../model/service/mode.js';
import { isAtLeast } from '../../../model/task/state.js';
import { hasUnconfirmedEnd } from '../../../model/task/writing.js';
import type { AppUpgrade, Service, Task, TaskSpec, TaskState } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { isOnLostNode, isRunningAsDesired } from './task.js';

/** `unknown`: a task was told to start, and its node has not yet reported whether it could. */
export type UpgradeStart = 'started' | 'unknown' | 'not_started';

const STARTED_STATES: readonly TaskState[] = ['starting', 'running', 'complete', 'failed'];

/** A task that was told to start on a node that is down counts too, since that node may never tell. */
export const hasTaskStarted = (task: Task, view: StoreView): boolean =>
  task.running_since !== '' ||
  STARTED_STATES.includes(task.status.state) ||
  (hasUnconfirmedEnd(task) && isOnLostNode(task, view));

/** Returns `not_started` also if no upgrade has brought the service's present image. */
export function judgeUpgradeStart(view: StoreView, service: Service): UpgradeStart {
  const upgrade = findCurrentAppUpgrade(service);
  if (!upgrade || isServiceHeldAtGate(service)) return 'not_started';
  if (upgrade.has_started) return 'started';
  const own = judgeOwnStart(view, service, upgrade);
  const hasStartedInPeer = listPeers(view, service, upgrade).some((peer) => findCurrentAppUpgrade(peer)?.has_started);
  return hasStartedInPeer ? 'started' : own;
}

function judgeOwnStart(view: StoreView, service: Service, upgrade: AppUpgrade): UpgradeStart {
  const tasks = listUpgradedTasks(view, service, upgrade);
  if (tasks.some((task) => hasTaskStarted(task, view))) return 'started';
  return tasks.some((task) => task.desired_state === 'running' && hasUnconfirmedEnd(task)) ? 'unknown' : 'not_started';
}

/** Leaves out the tasks of an earlier attempt with the same image. */
function listUpgradedTasks(view: StoreView, { id }: Service, { image, former_revision }: AppUpgrade): Task[] {
  const former = view.serviceRevisions.byService(id).find(({ number }) => number === former_revision);
  return [...view.tasks.byService(id)].filter(
    ({ spec, spec_version }) =>
      spec_version.index > (former?.spec_version.index ?? 0) && isSameImage(spec.container_spec.image, image),
  );
}

/**
 * Returns the other services that the same image has upgraded on the same data, such as an app's workers. The first of
 * them converts it. A migration does not count: it is written to run while the old version serves.
 */
function listPeers(view: StoreView, service: Service, { image }: AppUpgrade): Service[] {
  const services = [...view.services.byStack(service.spec.labels[STACK_LABEL] ?? '')];
  const specs = services.map(({ spec }) => spec);
  return services.filter(
    ({ id, spec, app_upgrade: upgrade }) =>
      id !== service.id &&
      upgrade &&
      isSameImage(upgrade.image, image) &&
      !isJob(spec) &&
      !isMigration(specs, spec.name) &&
      sharesConvertibleData(spec, service.spec, specs),
  );
}

/**
 * Returns the earlier images that have run beside the present one of a stateless service, in it or in a peer. Such an
 * app is built to work with the data of its next version.
 */
export function listConcurrentImages(view: StoreView, service: Service): string[] {
  const upgrade = findCurrentAppUpgrade(service);
  if (!upgrade || !isStatelessClient(service.spec)) return [];
  const own = listOwnConcurrentImages(view, service);
  if (own.length > 0) return own;
  return [...new Set(listPeers(view, service, upgrade).flatMap((peer) => listOwnConcurrentImages(view, peer)))];
}

function listOwnConcurrentImages(view: StoreView, service: Service): string[] {
  const recorded = service.app_upgrade?.concurrent_images ?? [];
  const upgrade = findCurrentAppUpgrade(service);
  if (recorded.length > 0 || !upgrade || !isStatelessClient(service.spec)) return recorded;
  const running = [...view.tasks.byService(service.id)].filter((task) => isRunningAsDesired(task, view));
  const images = new Set(running.map(({ spec }) => spec.container_spec.image));
  const earlier = [...images].filter((image) => !isSameImage(image, upgrade.image));
  return earlier.length > 0 && judgeOwnStart(view, service, upgrade) !== 'not_started' ? earlier : [];
}

/**
 * Judges whether the leader may start a task from this template on its own, for whatever reason. `older`: no, since a
 * newer image may have converted the data. `unknown`: a node has yet to report whether that image has started.
 * A user has agreed to the old version beside canaries.
 */
export function judgeImageAgainstData(
  view: StoreView,
  service: Service,
  task_template: TaskSpec,
): 'safe' | 'unknown' | 'older' {
  const upgrade = findCurrentAppUpgrade(service);
  const image = getServiceImage({ task_template });
  if (!upgrade || isSameImage(image, upgrade.image) || keepsStableVersion(service)) return 'safe';
  const start = judgeUpgradeStart(view, service);
  const isFormer = isSameImage(image, upgrade.former_image);
  if (start === 'not_started')
    return isFormer || includesImage(service.former_app_upgrade?.concurrent_images ?? [], image) ? 'safe' : 'older';
  if (includesImage(listConcurrentImages(view, service), image)) return 'safe';
  // The failed change was itself a return to an earlier image.
  if (isFormer && isEarlierImage(view, service.spec, upgrade.image, image)) return 'safe';
  return isFormer && start === 'unknown' ? 'unknown' : 'older';
}

export const isOlderThanData = (view: StoreView, service: Service, task_template: TaskSpec): boolean =>
  judgeImageAgainstData(view, service, task_template) === 'older';

/** Whether the task would start an image that `isOlderThanData`. One that has started has the data open anyway. */
export const wouldOpenNewerData = (view: StoreView, service: Service, task: Task): boolean =>
  !isAtLeast(task.status.state, 'starting') && !isOnLostNode(task, view) && isOlderThanData(view, service, task.spec);
