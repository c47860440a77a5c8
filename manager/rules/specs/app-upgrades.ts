/** Maintains the record of a service's app upgrade, whichever way the service gets another image. Pure. */
import { swarmError } from '../../../lib/errors.js';
import {
  getServiceImage,
  includesImage,
  isSameImage,
  listConvertibleData,
  mayConvertData,
  readConvertsData,
} from '../../../model/app-upgrade/definition.js';
import { wantsRehearsals } from '../../../model/app-upgrade/rehearsal.js';
import {
  createUpgradeGate,
  findCurrentAppUpgrade,
  hasRunWellSince,
  isServiceHeldAtGate,
} from '../../../model/app-upgrade/state.js';
import { hasStore } from '../../../model/app-upgrade/stores.js';
import { describeEarlierImage } from '../../../model/app-upgrade/text.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { isAssetJob } from '../../../model/service/asset-jobs.js';
import { isMigration } from '../../../model/service/migration.js';
import { isJob } from '../../../model/service/mode.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { AppUpgrade, AppUpgradeGate, Service, ServiceRevision, ServiceSpec } from '../../../proto/types.js';
import type { StoreMoment, StoreView } from '../../store/types.js';
import { listNeighbors, mayHaveFiles } from '../tasks/app-data.js';
import { readImageHistory } from '../tasks/image-history.js';
import { isOlderThanData, judgeImage } from '../tasks/image-verdict.js';
import { judgeUpgradeStart } from '../tasks/upgrade-start.js';
import { listPredecessors } from './predecessors.js';
import { computeFinalOutcome } from './outcome.js';
import { computeUpgradeCoverage, findUpgradePolicy } from './upgrade-coverage.js';

export interface AppUpgradeOrigin {
  /** Of a deploy: the gate that it has passed, or null if it had none. Any other change gets a gate of its own. */
  passedGate?: AppUpgradeGate | null;
  skipsBackup?: boolean | undefined;
  /** The new service may find data of another image. That is not so in a restore, which brings the data too. */
  mayInheritData?: boolean;
}

/** The version that has last had access to a service's data, and the upgrade that brought it. */
interface VersionOnData {
  image: string;
  revision: number;
  upgrade: AppUpgrade | null;
}

export function findVersionOnData(view: StoreView, service: Service): VersionOnData {
  const current = findCurrentAppUpgrade(service);
  if (current && judgeUpgradeStart(view, service) === 'not_started')
    return { image: current.former_image, revision: current.former_revision, upgrade: service.former_app_upgrade };
  return {
    image: getServiceImage(service.spec),
    // A service without a history gets its first revision together with this change.
    revision: view.serviceRevisions.byService(service.id).at(-1)?.number ?? 1,
    upgrade: current ? { ...current, has_started: true } : service.app_upgrade,
  };
}

/**
 * Whether `spec` takes the service back to an image that needs no backup first: from one that has never started, or to
 * an earlier one without a store. That is a rollback, whichever command brings it.
 */
function isFreeReturn(view: StoreView, stored: Service, spec: ServiceSpec): boolean {
  const image = getServiceImage(spec);
  if (isSameImage(findVersionOnData(view, stored).image, image)) return true;
  return !hasStore(view, spec) && judgeImage(view, stored.spec, image).order === 'earlier';
}

/** Returns those of `proposed` that are app upgrades. */
export const listProposedUpgrades = (view: StoreView, proposed: readonly ServiceSpec[]): ServiceSpec[] =>
  proposed.filter((spec) => {
    const stored = view.services.byName(spec.name);
    if (!stored) return findInheritedImage(view, spec, proposed) !== undefined;
    if (isSameImage(getServiceImage(stored.spec), getServiceImage(spec))) return false;
    return mayConvertData(view, spec, listNeighbors(view, spec, proposed)) && !isFreeReturn(view, stored, spec);
  });

/**
 * Returns the migrations that the change runs on existing data. Each gets a set first, whatever its image. That alone
 * makes it no app upgrade, so it raises no question, and holds no rollback.
 */
function listProposedMigrations(view: StoreView, proposed: readonly ServiceSpec[]): ServiceSpec[] {
  const stack = proposed[0] ? listNeighbors(view, proposed[0], proposed) : [];
  return proposed.filter((spec) => {
    if (!isMigration(stack, spec.name) || readConvertsData(spec) === false) return false;
    const neighbors = listNeighbors(view, spec, proposed);
    if (isSameMessage(view.services.byName(spec.name)?.spec, spec) || isAssetJob(neighbors, spec)) return false;
    return listConvertibleData(view, spec, neighbors).some((data) => mayHaveFiles(view, data));
  });
}

/** Returns those of `proposed` for whose sake a set comes first, where one is possible. */
export const listDataChanges = (view: StoreView, proposed: readonly ServiceSpec[]): ServiceSpec[] => [
  ...new Set([...listProposedUpgrades(view, proposed), ...listProposedMigrations(view, proposed)]),
];

/** Returns the other image whose data a new service may convert, as after the removal of its stack or a rename. */
export function findInheritedImage(
  view: StoreView,
  spec: ServiceSpec,
  proposed: readonly ServiceSpec[],
): string | undefined {
  const images = listPredecessors(view, spec).map((before) => {
    const { starting_image, last_image } = readImageHistory(view, before);
    return starting_image || last_image || getServiceImage(before);
  });
  if (images.length === 0 || includesImage(images, getServiceImage(spec))) return undefined;
  const neighbors = listNeighbors(view, spec, proposed);
  if (!mayConvertData(view, spec, neighbors)) return undefined;
  return listConvertibleData(view, spec, neighbors).some((data) => mayHaveFiles(view, data)) ? images[0] : undefined;
}

/**
 * Whether a rollback to `spec` leads to a later image that has not had the present data. That is so after a restore,
 * or after an upgrade that was taken back before it began.
 */
export function isRollForward(view: StoreView, spec: ServiceSpec): boolean {
  const stored = view.services.byName(spec.name);
  const image = getServiceImage(spec);
  if (!stored || isSameImage(getServiceImage(stored.spec), image)) return false;
  const { upgrade } = findVersionOnData(view, stored);
  if (upgrade && [upgrade.image, upgrade.former_image].some((each) => isSameImage(each, image))) return false;
  return judgeImage(view, stored.spec, image).order === 'later';
}

/**
 * Whether a set would have data that the upgrade may convert. A user has been asked about an obstacle to default backups.
 * Nobody is for an automatic update, which therefore tries the set, and waits if that fails.
 */
export function canBackUpFirst(
  view: StoreView,
  spec: ServiceSpec,
  proposed: readonly ServiceSpec[],
  isUnattended = false,
): boolean {
  const { covered, obstacle } = computeUpgradeCoverage(view, spec, listNeighbors(view, spec, proposed));
  return covered.length > 0 && (obstacle === undefined || isUnattended);
}

/** Returns the gate at which a change must wait for a backup, or null if it needs none. */
export function planUpgradeGate(
  view: StoreView,
  proposed: readonly ServiceSpec[],
  isRehearsalRequested = false,
  isUnattended = false,
): AppUpgradeGate | null {
  if (needsRehearsal(view, proposed, isRehearsalRequested)) return createUpgradeGate(true);
  const needsBackup = listDataChanges(view, proposed).some((spec) =>
    canBackUpFirst(view, spec, proposed, isUnattended),
  );
  return needsBackup ? createUpgradeGate(false) : null;
}

/**
 * Whether the change is rehearsed: on request, or because it upgrades a service with `x-rehearse`. A new stack
 * without data has nothing to rehearse on. Throws REHEARSAL_IMPOSSIBLE, rather than let the change go ahead untried.
 */
export function needsRehearsal(view: StoreView, proposed: readonly ServiceSpec[], isRequested: boolean): boolean {
  const wanting = proposed.some(wantsRehearsals)
    ? listProposedUpgrades(view, proposed).find(wantsRehearsals)
    : undefined;
  const subject = isRequested ? proposed[0] : wanting;
  const stack = subject?.labels[STACK_LABEL];
  const services = stack === undefined ? [] : [...view.services.byStack(stack)];
  if (stack === undefined || (services.length === 0 && listProposedUpgrades(view, proposed).length === 0)) return false;
  if (services.length === 0) {
    const why = `the stack ${stack} was removed, but its data has stayed. First deploy it with the old images`;
    throw swarmError('REHEARSAL_IMPOSSIBLE', { why });
  }
  if (subject && findUpgradePolicy(view, subject)) return true;
  const why = `the backups of the stack ${stack} are off`;
  throw swarmError('REHEARSAL_IMPOSSIBLE', { why });
}

/**
 * Returns `next` with the record of its upgrade. A rollback to an earlier image keeps the record of what it undoes. An
 * automatic one throws EARLIER_IMAGE.
 */
export function withAppUpgrade(
  moment: StoreMoment,
  stored: Service | undefined,
  next: Service,
  origin: AppUpgradeOrigin & Pick<ServiceRevision, 'cause'> & { isAutomatic?: boolean | undefined },
): Service {
  const { view } = moment;
  const { cause, passedGate, skipsBackup = false, mayInheritData = false, isAutomatic = false } = origin;
  if (!stored) return mayInheritData ? withInheritedUpgrade(view, next, passedGate ?? null) : next;
  const image = getServiceImage(next.spec);
  if (isSameImage(getServiceImage(stored.spec), image)) {
    const isReleased = skipsBackup && isServiceHeldAtGate(next);
    return isReleased && next.app_upgrade ? { ...next, app_upgrade: { ...next.app_upgrade, gate: null } } : next;
  }
  const former = findVersionOnData(view, stored);
  // The new image may have started since the rollback of its stack began. A job that has run is not run again.
  if (isAutomatic && !isJob(next.spec) && isOlderThanData(view, stored, next.spec.task_template))
    throw swarmError('EARLIER_IMAGE', { changes: `${next.spec.name}: ${describeEarlierImage(image, former.image)}` });
  const isReturn = cause === 'rolled_back' && (isAutomatic || !isRollForward(view, next.spec));
  if (isReturn || isFreeReturn(view, stored, next.spec))
    return { ...next, app_upgrade: former.upgrade, former_app_upgrade: null };
  if (listProposedUpgrades(view, [next.spec]).length === 0)
    return { ...next, app_upgrade: null, former_app_upgrade: null };
  // After an upgrade that has never run well, a new set has data that no version is known to work with.
  const unfinished =
    former.upgrade &&
    !hasRunWellSince(view.serviceRevisions.byService(stored.id), former.upgrade) &&
    computeFinalOutcome(moment, stored) !== 'well'
      ? former.upgrade
      : undefined;
  const app_upgrade = {
    image,
    former_image: former.image,
    former_revision: former.revision,
    gate:
      passedGate === undefined && !skipsBackup
        ? planUpgradeGate(view, [next.spec], false, cause === 'auto_updated')
        : (passedGate ?? null),
    has_started: false,
    concurrent_images: [],
    backup_set: unfinished?.backup_set || (passedGate?.backup_id ?? ''),
  };
  return { ...next, app_upgrade, former_app_upgrade: former.upgrade };
}

function withInheritedUpgrade(view: StoreView, created: Service, gate: AppUpgradeGate | null): Service {
  const { spec } = created;
  const former_image = findInheritedImage(view, spec, [spec]);
  if (former_image === undefined) return created;
  const [image, backup_set] = [getServiceImage(spec), gate?.backup_id ?? ''];
  const unstarted = { has_started: false, concurrent_images: [] };
  return { ...created, app_upgrade: { image, former_image, former_revision: 0, gate, backup_set, ...unstarted } };
}
