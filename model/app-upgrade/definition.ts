/** Decides which changes are app upgrades: those that give another image to a service that may convert its data. */
import { makeMount } from '../../proto/blank.js';
import type { ServiceSpec, Volume } from '../../proto/types.js';
import { getServiceMounts } from '../dataset/service-mounts.js';
import { hasChanged, listUses } from '../dataset/use.js';
import { hasDatabaseFiles, type WriterView } from '../dataset/writers.js';
import { formatDirectory, isHostFolder, listDirectoryMounts, type DirectoryMount } from '../directories/directory.js';
import { hasBuiltImage } from '../directories/programs.js';
import { isDatabasePath, recognizeContainerServer } from '../directories/servers.js';
import { holdsData } from '../directories/state.js';
import { classifyStorage } from '../directories/storage.js';
import { getSettingsText, mentionsServiceHost } from '../disruption/callers.js';
import { isWithin } from '../host-paths/binds.js';
import { getImageDigest, toFullImageName, withoutDigest } from '../image/reference.js';
import { ARCHIVE_LABEL, CONVERTS_DATA_LABEL, PRE_DEPLOY_LABEL, STACK_LABEL, STANDBY_LABEL } from '../labels.js';
import { isReproducibleVolume } from '../project/mounts.js';
import { keepsUnderNewImage } from '../volume/anonymous-content.js';
import { keepsAnonymousVolume, normalizeMountTarget } from '../volume/anonymous.js';
import { isSharedBy, isSoleUser } from '../volume/binding.js';
import { buildFirstSlotTask } from '../volume/policy.js';
import { findMemoryStore } from '../volume/write-gaps.js';

/** Only the records of slots tell of data in a path that an image declares as VOLUME. */
export interface KeptVolumeView extends WriterView {
  volumes: { byOwner(service: string): Iterable<Volume>; byName(name: string): Iterable<Volume> };
}

export const getServiceImage = ({ task_template }: Pick<ServiceSpec, 'task_template'>): string =>
  task_template.container_spec.image;

/** Compares the digests. If a reference has none, only the names can tell. */
export function isSameImage(a: string, b: string): boolean {
  if (a === b) return true;
  const [first, second] = [getImageDigest(a), getImageDigest(b)];
  if (first !== '' && second !== '') return first === second;
  return toFullImageName(withoutDigest(a)) === toFullImageName(withoutDigest(b));
}

export const includesImage = (images: readonly string[], image: string): boolean =>
  images.some((each) => isSameImage(each, image));

/** Returns what a user has declared with `x-converts-data`, if anything. */
export function readConvertsData({ labels }: ServiceSpec): boolean | undefined {
  const setting = labels[CONVERTS_DATA_LABEL]?.trim().toLowerCase();
  return setting === 'true' || setting === 'false' ? setting === 'true' : undefined;
}

/** Whether the service has data only in databases, and no user has declared that its images convert that. */
export const isStatelessClient = (view: KeptVolumeView, spec: ServiceSpec): boolean =>
  readConvertsData(spec) !== true && listDataMounts(view, spec).length === 0;

/** `neighbors` are the services that `spec` may use as its database. Others among them do no harm. */
export function mayConvertData(view: KeptVolumeView, spec: ServiceSpec, neighbors: readonly ServiceSpec[]): boolean {
  const { labels, task_template: task } = spec;
  const declared = readConvertsData(spec);
  if (declared !== undefined) return declared;
  // The leader's own services follow the image of their database.
  if (hasBuiltImage(task.container_spec) || ARCHIVE_LABEL in labels || STANDBY_LABEL in labels) return false;
  return listConvertibleData(view, spec, neighbors).length + listWrittenData(view, spec).length > 0;
}

/** A volume or folder with data, and the service that mounts it. */
export interface ConvertibleData {
  owner: ServiceSpec;
  mount: DirectoryMount;
}

/** Returns the data that the service's image may convert: its own, and that of its databases. */
export const listConvertibleData = (
  view: KeptVolumeView,
  spec: ServiceSpec,
  neighbors: readonly ServiceSpec[],
): ConvertibleData[] =>
  [spec, ...listDatabases(spec, neighbors)].flatMap((owner) =>
    listDataMounts(view, owner).map((mount) => ({ owner, mount })),
  );

/**
 * Returns what the service's tasks have written to any volume or folder that it names, whatever the path. It gets a set
 * before a new image. Only the owner's key makes it a cache. The separate copies of replicas are no common data.
 */
export function listWrittenData({ datasets }: KeptVolumeView, spec: ServiceSpec): ConvertibleData[] {
  const task = buildFirstSlotTask(spec);
  const isWritten = ({ directory }: DirectoryMount): boolean =>
    listUses(datasets?.byDirectory(formatDirectory(directory)) ?? []).some(hasChanged);
  return listDirectoryMounts(task)
    .filter((mount) => mount.isWritable && isWritten(mount) && !getServiceMounts(spec).isMarkedAsCache(mount))
    .filter(({ source }) => isSoleUser(spec, source, task) || isSharedBy(spec, source))
    .map((mount) => ({ owner: spec, mount }));
}

/** Whether the record is one of those of the data. */
export function holdsConvertibleData(
  { name, anonymous, host_folder }: Volume,
  { owner, mount }: ConvertibleData,
): boolean {
  if (host_folder) return isHostFolder(mount.directory) && isWithin(mount.directory.path, host_folder.path);
  return mount.source === ''
    ? anonymous?.service === owner.name && anonymous.target === mount.target && keepsUnderNewImage(anonymous)
    : name === mount.directory.volume;
}

/**
 * Uploaded project files and anonymous volumes count as a host folder does, since they mostly have settings or code. A
 * directory in which a node has found a database counts at any path.
 */
function listDataMounts(view: KeptVolumeView, spec: ServiceSpec): DirectoryMount[] {
  const task = buildFirstSlotTask(spec);
  const storeTargets = [...view.volumes.byOwner(spec.name)].flatMap(({ anonymous }) =>
    anonymous?.content === 'store' ? anonymous.target : [],
  );
  return [...listDirectoryMounts(task), ...listAnonymousMounts(view, spec)].filter((mount) => {
    const { isWritable, expanded, target, directory, source } = mount;
    if (!isWritable || classifyStorage(expanded).kind === 'memory') return false;
    const isFolder = source === '' || isHostFolder(directory) || isReproducibleVolume(task, spec, source);
    if (holdsData(task, target, isFolder)) return true;
    if (source === '') return storeTargets.includes(target);
    return !getServiceMounts(spec).isMarkedAsCache(mount) && hasDatabaseFiles(view, mount);
  });
}

/** Each slot has its own volume, so the directory is named by the service and the path. */
function listAnonymousMounts(view: KeptVolumeView, spec: ServiceSpec): DirectoryMount[] {
  const { container_spec: container } = spec.task_template;
  const kept = new Set([...view.volumes.byOwner(spec.name)].flatMap(({ anonymous }) => anonymous?.target ?? []));
  for (const { target } of container.mounts) kept.delete(normalizeMountTarget(target));
  const implied = [...kept].map((target) => makeMount({ type: 'volume', target }));
  return [...container.mounts, ...implied].flatMap((expanded) => {
    const target = normalizeMountTarget(expanded.target);
    if (!keepsAnonymousVolume(spec, target) || findMemoryStore(container, target)?.isRedis) return [];
    const directory = { volume: `of ${spec.name} at ${target}`, path: '/' };
    return { source: '', target, directory, named: directory, isWritable: true, expanded };
  });
}

/**
 * Returns the databases that the service names in `depends_on`, or within its stack in its settings. Those of its
 * migrations count too, but not those of other dependencies: a reverse proxy does not touch the database of its app.
 * A job of `x-pre-deploy` needs no name for those of its stack, since their address may be in a secret.
 */
export function listDatabases(spec: ServiceSpec, neighbors: readonly ServiceSpec[]): ServiceSpec[] {
  const isMigration = ({ name }: ServiceSpec): boolean =>
    spec.depends_on.some(({ service, condition }) => service === name && condition === 'completed');
  const clients = [spec, ...neighbors.filter(isMigration)];
  const uses = (client: ServiceSpec, other: ServiceSpec): boolean =>
    client.depends_on.some(({ service }) => service === other.name) ||
    (other.labels[STACK_LABEL] === spec.labels[STACK_LABEL] &&
      (PRE_DEPLOY_LABEL in client.labels || mentionsServiceHost(getSettingsText(client), other)));
  return neighbors.filter(
    (other) => other.name !== spec.name && isDatabaseService(other) && clients.some((client) => uses(client, other)),
  );
}

/** A deploy asks about each pair of its services. */
const databaseCache = new WeakMap<ServiceSpec, boolean>();

export function isDatabaseService(spec: ServiceSpec): boolean {
  const cached = databaseCache.get(spec);
  if (cached !== undefined) return cached;
  const { container_spec: container } = spec.task_template;
  const server = recognizeContainerServer(container);
  const result = server ? !server.kind.mayBeCache : container.mounts.some(({ target }) => isDatabasePath(target));
  databaseCache.set(spec, result);
  return result;
}
