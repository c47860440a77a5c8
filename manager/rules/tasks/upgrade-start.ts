/** Decides whether the image of an app upgrade has had access to the data. Pure. */
import { isSameImage } from '../../../model/app-upgrade/definition.js';
import { findCurrentAppUpgrade, isServiceHeldAtGate } from '../../../model/app-upgrade/state.js';
import { sharesStore } from '../../../model/app-upgrade/stores.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { isMigration } from '../../../model/service/migration.js';
import { isJob } from '../../../model/service/mode.js';
import { hasUnconfirmedEnd } from '../../../model/task/writing.js';
import type { AppUpgrade, Service, Task, TaskState } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { isOnLostNode } from './task.js';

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
 * Returns the other services that the same image has upgraded on its stores, such as an app's workers. The first of
 * them converts the data. A migration does not count: it is written to run while the old version serves.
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
      sharesStore(view, service.spec, spec, specs),
  );
}
