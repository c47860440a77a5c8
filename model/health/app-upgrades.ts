/** Finds what `swarm status`, alerts and the web UI offer after a failed app upgrade, or a failed return from one. */
import { parseTime } from '../../lib/clock.js';
import type { WayBack } from '../../proto/gen/swarm/v1/WayBack.js';
import type { Service } from '../../proto/types.js';
import { getServiceImage, isSameImage } from '../app-upgrade/definition.js';
import { findOldestDataTime, findUpgradeSet } from '../app-upgrade/sets.js';
import { findCurrentAppUpgrade } from '../app-upgrade/state.js';
import { hasStore } from '../app-upgrade/stores.js';
import { adviseOnUpgradeSet } from '../app-upgrade/text.js';
import { findStoredImages, isEarlierImage } from '../dataset/images.js';
import { STACK_LABEL } from '../labels.js';
import { findLastTaskChange } from '../revision/service-history.js';
import { keepsStableVersion } from '../service/canary.js';
import { FAILURE_FREE_MS } from '../service/monitor.js';
import { isUpdatePaused } from '../service/update-state.js';
import { computeBackupAge, describeLostWrites } from '../volume/backup-age.js';
import type { HealthContext, HealthSubject } from './problem.js';
import { RECENT_CHANGE_MS } from './rollback-advice.js';
import { assessServiceHealth } from './slots.js';

export interface UpgradeRestoreOffer {
  /** Null: there is no set, and the advice restores only the image. */
  wayBack: WayBack | null;
  advice: string;
}

/** Returns the offer for a problem of a service, or of its stack. */
export function findUpgradeRestore(
  { kind, id }: HealthSubject,
  context: HealthContext,
): UpgradeRestoreOffer | undefined {
  const { services } = context.view;
  const candidates =
    kind === 'stack'
      ? [...services.values()].filter(({ spec }) => spec.labels[STACK_LABEL] === id)
      : [(kind === 'service' && services.get(id)) || []].flat();
  return candidates.flatMap((service) => offerRestore(service, context) ?? offerLaterImage(service, context) ?? [])[0];
}

function offerRestore(service: Service, context: HealthContext): UpgradeRestoreOffer | undefined {
  const { view, now } = context;
  if (!service.app_upgrade?.has_started || keepsStableVersion(service)) return undefined;
  // A rollback is the way back then, and gives up no writes.
  if (findCurrentAppUpgrade(service) && !hasStore(view, service.spec)) return undefined;
  const stack = service.spec.labels[STACK_LABEL] ?? '';
  const set = findUpgradeSet(view, service, view.stackBackups.get(stack), now);
  if (!set || !failsSinceImageChange(service, context)) return undefined;
  const volumes = [...view.volumes.values()].filter(({ stacks }) => stacks.includes(stack));
  const loss = describeLostWrites(computeBackupAge(volumes, findOldestDataTime(set)), now);
  return {
    wayBack: {
      stack,
      service: '',
      revision: 0,
      backup_set: set.id,
      backup_target: set.target,
      cluster_id: view.cluster()?.id ?? '',
    },
    advice: `${adviseOnUpgradeSet(stack, set)}. That gives up ${loss}`,
  };
}

/** For a service that fails with an earlier image than its data has had. This gives up no writes. */
function offerLaterImage(service: Service, context: HealthContext): UpgradeRestoreOffer | undefined {
  const { spec, app_upgrade: upgrade } = service;
  if (!upgrade) return undefined;
  const image = getServiceImage(spec);
  // A rollback keeps the record of the upgrade that it undoes. Any other change gets a record of its own.
  const other = isSameImage(image, upgrade.image) ? upgrade.former_image : upgrade.image;
  const images = findStoredImages(context.view, spec.name)?.images ?? [upgrade.former_image, upgrade.image];
  if (!isEarlierImage(images, image, other)) return undefined;
  if (!failsSinceImageChange(service, context)) return undefined;
  const command = `"swarm service update --image ${other} ${spec.name}"`;
  const fileHint = STACK_LABEL in spec.labels ? ', and name it in the stack file' : '';
  return {
    wayBack: null,
    advice: `A later image may have converted the data of ${spec.name}. To return to that image, use ${command}${fileHint}`,
  };
}

/** Whether the service fails with its present image, and has either never run well with it or got it only lately. */
function failsSinceImageChange(service: Service, context: HealthContext): boolean {
  const { view, now } = context;
  const { id, spec } = service;
  const image = getServiceImage(spec);
  const history = view.serviceRevisions.byService(id);
  const withImage = history.slice(history.findLastIndex((each) => !isSameImage(getServiceImage(each.spec), image)) + 1);
  const [change] = withImage;
  if (!change) return false;
  const isLatestChange =
    findLastTaskChange(history) === change && now - parseTime(change.created_at) <= RECENT_CHANGE_MS;
  if (!isLatestChange && withImage.some(({ outcome }) => outcome === 'well')) return false;
  const tasks = [...view.tasks.byService(id)].filter((task) => task.spec_version.index >= change.spec_version.index);
  const hasRecovered = tasks.some(
    ({ status, running_since }) => status.state === 'running' && now >= parseTime(running_since) + FAILURE_FREE_MS,
  );
  const hasFailedTask = tasks.some(
    ({ status, updated_at }) =>
      status.state === 'failed' && (!hasRecovered || now < parseTime(updated_at) + FAILURE_FREE_MS),
  );
  const fault = view.stackRevisions.byStack(spec.labels[STACK_LABEL] ?? '').at(-1)?.fault;
  // With a task history limit of 0, only the successor of a failed task tells of it.
  const hasFailedSlot = assessServiceHealth(service, context).unhealthySlots.some(
    ({ state, task }) => state === 'failed' && tasks.includes(task),
  );
  return isUpdatePaused(service) || hasFailedTask || hasFailedSlot || fault?.service === spec.name;
}
