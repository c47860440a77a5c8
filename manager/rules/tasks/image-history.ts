/**
 * Computes which images have opened the data of a service: the stored history, and what the service and its tasks add
 * to it. The store saves the result with each transaction that changes it. Pure.
 *
 * For example, an app with a volume is upgraded from `app:1` to `app:2`:
 *
 * | event                                        | images       | last_image | starting_image |
 * | -------------------------------------------- | ------------ | ---------- | -------------- |
 * | the upgrade is stored, and waits for its set | app:1        | app:1      |                |
 * | a task of app:2 may start                    | app:1        | app:1      | app:2          |
 * | its node reports that it has started         | app:1, app:2 | app:2      |                |
 * | or: its container could not be created       | app:1        | app:1      |                |
 *
 * An image that comes before `last_image` in `images` is older than the data (image-verdict.ts).
 */
import { parseTime } from '../../../lib/clock.js';
import {
  getServiceImage,
  includesImage,
  isDatabaseService,
  isSameImage,
} from '../../../model/app-upgrade/definition.js';
import { findCurrentAppUpgrade, isRevisionHeldAtGate } from '../../../model/app-upgrade/state.js';
import { changesMounts } from '../../../model/dataset/comparison.js';
import { findImageIndex, findStoredImages, formatImagesId, isEarlierImage } from '../../../model/dataset/images.js';
import { areOverlapping, type DataDirectory } from '../../../model/directories/directory.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { isTerminal } from '../../../model/task/state.js';
import type { ImageHistory } from '../../../proto/gen/swarm/v1/ImageHistory.js';
import type { OpenedDirectory } from '../../../proto/gen/swarm/v1/OpenedDirectory.js';
import { isSameMessage, makeDataset } from '../../../proto/objects.js';
import type { Service, ServiceSpec, Task } from '../../../proto/types.js';
import type { StoreChange, StoreView } from '../../store/types.js';
import { listAppDirectories, listDatabaseClients } from './app-data.js';
import { hasTaskStarted, judgeUpgradeStart } from './upgrade-start.js';

/** A daily automatic update must not let a history grow for ever. */
const IMAGES_MAX = 50;
const LEFT_DIRECTORIES_MAX = 50;

type ImageOrder = Omit<ImageHistory, 'directories' | 'left_directories'>;

/** `spec` is the last specification of the service, which may have been removed. */
export function readImageHistory(view: StoreView, spec: ServiceSpec): ImageOrder {
  const service = view.services.byName(spec.name);
  if (service) return computeHistory(view, service);
  const stored = findStoredImages(view, spec.name);
  if (stored) return resolveStartingImage(view, stored);
  const last_image = getServiceImage(spec);
  const images = toUniqueImages([...listDeployedImages(view, spec, ''), last_image]);
  return { ...describeOwner(spec, ''), images, last_image, starting_image: '' };
}

const describeOwner = ({ name, labels }: ServiceSpec, service_id: string) => ({
  service: name,
  service_id,
  stack: labels[STACK_LABEL] ?? '',
});

/** Keeps each image once, where it first occurs. */
const toUniqueImages = (images: readonly string[]): string[] =>
  images
    .reduce<string[]>((order, image) => (findImageIndex(order, image) < 0 ? [...order, image] : order), [])
    .slice(-IMAGES_MAX);

/** Returns the service's own history, or else those of the services that it continues. */
function listSourceHistories(view: StoreView, { id, spec, former_services }: Service): ImageHistory[] {
  const stored = findStoredImages(view, spec.name);
  if (stored?.service_id === id) return [stored];
  return [stored, ...former_services.map(({ name }) => findStoredImages(view, name))].flatMap((history) =>
    history ? resolveStartingImage(view, history) : [],
  );
}

/** Adds the service's present image to the history of its data, as far as that image has started. */
function computeHistory(view: StoreView, service: Service): ImageOrder {
  const { id, spec, app_upgrade, former_app_upgrade } = service;
  const present = getServiceImage(spec);
  const sources = listSourceHistories(view, service);
  // A new service may have got the data of any of those images, by a restore.
  const openers = sources.flatMap(({ service_id, images, last_image, starting_image }) =>
    [last_image, ...(service_id === id ? [] : [...images, starting_image])].filter(Boolean),
  );
  const hasOpened = (image: string): boolean => includesImage(openers, image) || hasImageStarted(view, service, image);
  const known = sources.length > 0 ? sources.flatMap(({ images }) => images) : listEarlierImages(view, service);
  const buildHistory = (images: readonly string[], last_image: string, starting_image = ''): ImageOrder => ({
    ...describeOwner(spec, id),
    images: toUniqueImages([...images, ...(last_image ? [last_image] : [])]),
    last_image,
    starting_image,
  });
  // Without the record of an upgrade, the service has the data of its own image, as after a restore.
  if (!app_upgrade) return buildHistory(known, hasOpened(present) ? present : '');
  const { image, former_image, former_revision } = app_upgrade;
  const order = [...known, ...(former_app_upgrade ? [former_app_upgrade.former_image] : []), former_image];
  // A rollback keeps the record of the upgrade that it undoes.
  if (!findCurrentAppUpgrade(service)) return buildHistory([...order, image], present);
  const start = judgeUpgradeStart(view, service);
  if (start === 'started') return buildHistory(order, present);
  const isInherited = former_revision === 0 && sources.length === 0;
  const hasFormerOpened = isInherited || former_app_upgrade?.has_started || hasOpened(former_image);
  return buildHistory(order, hasFormerOpened ? former_image : '', start === 'unknown' ? present : '');
}

const listImageTasks = (view: StoreView, serviceId: string, image: string): Task[] =>
  [...view.tasks.byService(serviceId)].filter(({ spec }) => isSameImage(spec.container_spec.image, image));

const hasImageStarted = (view: StoreView, { id }: Service, image: string): boolean =>
  view.serviceRevisions
    .byService(id)
    .some(({ outcome, spec }) => outcome === 'well' && isSameImage(getServiceImage(spec), image)) ||
  listImageTasks(view, id, image).some((task) => hasTaskStarted(task, view));

/**
 * Decides whether the `starting_image` of a removed service has run. Its tasks are stopped at once, so one with a
 * container may have run without a report of that.
 */
function resolveStartingImage(view: StoreView, history: ImageHistory): ImageHistory {
  const { service_id, images, starting_image: image } = history;
  const tasks = image === '' ? [] : listImageTasks(view, service_id, image);
  const mayHaveRun = (task: Task): boolean =>
    hasTaskStarted(task, view) || (task.status.state === 'shutdown' && task.status.container_status !== null);
  if (tasks.some(mayHaveRun))
    return { ...history, images: toUniqueImages([...images, image]), last_image: image, starting_image: '' };
  const hasFailedToStart = tasks.length > 0 && tasks.every(({ status }) => isTerminal(status.state));
  return hasFailedToStart ? { ...history, starting_image: '' } : history;
}

/** A history begins with the images in the revisions. The present one is left out until it has started. */
function listEarlierImages(view: StoreView, { id, spec }: Service): string[] {
  const given = listDeployedImages(view, spec, id);
  return given.slice(0, given.findLastIndex((image) => image !== getServiceImage(spec)) + 1);
}

/** Returns the images in the revisions of the service and of its stack, oldest first. */
function listDeployedImages(view: StoreView, { name, labels }: ServiceSpec, serviceId: string): string[] {
  const deployed = view.stackRevisions
    .byStack(labels[STACK_LABEL] ?? '')
    .filter((revision) => !isRevisionHeldAtGate(revision))
    .flatMap(({ created_at, services }) =>
      services.filter((spec) => spec.name === name).map((spec) => ({ created_at, spec })),
    );
  return [...view.serviceRevisions.byService(serviceId), ...deployed]
    .sort((a, b) => parseTime(a.created_at) - parseTime(b.created_at))
    .map(({ spec }) => getServiceImage(spec));
}

/** Returns the services whose histories the change may alter. `view` is the store without it. */
export function listImageServices(view: StoreView, { action, kind, object }: StoreChange): string[] {
  if (kind === 'service') {
    const old = action === 'update' ? view.services.get(object.id) : undefined;
    // The mounts of a database are the data of its clients too.
    if (changesMounts(old?.spec, object.spec))
      return [object.spec, ...(isDatabaseService(object.spec) ? listDatabaseClients(view, object.spec) : [])].map(
        ({ name }) => name,
      );
    const isSame =
      old &&
      getServiceImage(old.spec) === getServiceImage(object.spec) &&
      isSameMessage(old.app_upgrade, object.app_upgrade);
    return isSame ? [] : [object.spec.name];
  }
  if (kind !== 'task') return [];
  const service = view.services.get(object.service_id);
  const awaitsStart = service
    ? service.app_upgrade?.has_started === false
    : findStoredImages(view, object.service_name)?.starting_image;
  return awaitsStart ? [object.service_name] : [];
}

/**
 * Returns the write that brings the history of a service up to date. `before` is the store without the transaction, and
 * so with a service that it removes.
 */
export function observeImages(view: StoreView, name: string, before = view): (StoreChange & { kind: 'dataset' })[] {
  const stored = view.datasets.get(formatImagesId(name));
  const image_history = findHistoryToStore(view, name, before);
  if (!image_history) return stored ? [{ action: 'remove', kind: 'dataset', object: stored }] : [];
  const object = makeDataset({ ...stored, id: formatImagesId(name), image_history });
  if (stored && isSameMessage(stored.image_history, object.image_history)) return [];
  return [{ action: stored ? 'update' : 'create', kind: 'dataset', object }];
}

/** A service needs none while its own image says it all. That of a removed one lasts while its stack may bring it back. */
function findHistoryToStore(view: StoreView, name: string, before: StoreView): ImageHistory | undefined {
  const service = view.services.byName(name);
  const former = before.services.byName(name);
  const stored = findStoredImages(view, name);
  if (service) {
    const sources = listSourceHistories(view, service);
    const left_directories = listLeftDirectories(
      view,
      service,
      former ? [computeHistoryWithDirectories(before, former)] : sources,
    );
    const isNeeded = service.app_upgrade !== null || sources.length + left_directories.length > 0;
    return isNeeded ? { ...computeHistory(view, service), directories: [], left_directories } : undefined;
  }
  const stack = former ? (former.spec.labels[STACK_LABEL] ?? '') : stored?.stack;
  const mayReturn =
    stack !== undefined &&
    view.stackRevisions.byStack(stack).some(({ services }) => services.some((spec) => spec.name === name));
  const history = mayReturn && (former ? computeHistoryWithDirectories(before, former) : stored);
  if (!history) return undefined;
  const isNeeded = stored ?? former?.app_upgrade ?? (history.directories.length > 0 || history.last_image === '');
  return isNeeded ? resolveStartingImage(view, history) : undefined;
}

/** A history names the directories only if the service's specification may cease to do that. */
function computeHistoryWithDirectories(view: StoreView, service: Service): ImageHistory {
  const order = computeHistory(view, service);
  const image = findUndoneImage(view, service, order.images) ?? '';
  return {
    ...order,
    directories: listAppDirectories(view, service.spec).map((directory) => ({ ...directory, image })),
    left_directories: listSourceHistories(view, service).flatMap(({ left_directories }) => left_directories),
  };
}

/** Returns the later image from which a user has gone back, as long as the earlier one has not worked with its data. */
function findUndoneImage(
  view: StoreView,
  { id, spec, app_upgrade: upgrade }: Service,
  images: string[],
): string | undefined {
  if (!upgrade?.has_started) return undefined;
  const present = getServiceImage(spec);
  const hasWorked = view.serviceRevisions
    .byService(id)
    .some(
      (each) =>
        each.number > upgrade.former_revision &&
        each.outcome === 'well' &&
        isSameImage(getServiceImage(each.spec), present),
    );
  return hasWorked
    ? undefined
    : [upgrade.image, upgrade.former_image].find((other) => isEarlierImage(images, present, other));
}

/**
 * Returns the directories that the service has had before, each with the last image that has opened it. If `app:2` has
 * left the volume `a` for `b`, then `app:1` on `a` is still too old. A directory to which the service returns keeps its
 * image until the present one has had access to it.
 */
function listLeftDirectories(
  view: StoreView,
  service: Service,
  earlierHistories: readonly ImageHistory[],
): OpenedDirectory[] {
  const left = earlierHistories.flatMap(({ left_directories }) => left_directories);
  const formerlyMounted = earlierHistories.flatMap(({ directories, starting_image, last_image }) =>
    (starting_image || last_image) === ''
      ? []
      : directories.map((each) => ({ ...each, image: each.image || starting_image || last_image })),
  );
  if (left.length + formerlyMounted.length === 0) return [];
  const present = listAppDirectories(view, service.spec);
  const isAmong = (directories: readonly DataDirectory[], wanted: DataDirectory): boolean =>
    directories.some((each) => areOverlapping(each, wanted));
  const hasAccess = !findCurrentAppUpgrade(service) || judgeUpgradeStart(view, service) === 'started';
  return [
    ...left.filter((each) => !hasAccess || !isAmong(present, each)),
    ...formerlyMounted.filter((each) => !isAmong([...present, ...left], each)),
  ].slice(-LEFT_DIRECTORIES_MAX);
}
