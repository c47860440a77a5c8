/** Says which mounts get a write record, and what a record tells about its directory. */
import { posix } from 'node:path';
import { parseTime, type Millis } from '../../lib/clock.js';
import { isSameMessage } from '../../proto/objects.js';
import type { ContainerSpec, ServiceSpec, WriteRecord } from '../../proto/types.js';
import { isWithin } from '../host-paths/binds.js';
import { cleanPath } from '../host-paths/entries.js';
import { LEGACY_POSTGRES_DATA } from '../image/postgres.js';
import { STACK_LABEL } from '../labels.js';
import { isWalReceiver } from '../volume/archive.js';
import type { MountingTask } from '../volume/names.js';
import { buildFirstSlotTask } from '../volume/policy.js';
import { isStandby } from '../volume/standby.js';
import {
  containsDirectory,
  formatDevice,
  formatDirectory,
  isHostFolder,
  isSameDirectory,
  listDirectoryMounts,
  resolveDevice,
} from './directory.js';
import { findDataDirOption, recognizeContainerServer } from './servers.js';
import { classifyStorage } from './storage.js';

/** A directory as a mount names it, with its device and the folder of its database. */
export type DataLocation = Pick<WriteRecord, 'volume' | 'path' | 'device' | 'data_folder'>;

export interface TrackedMount extends DataLocation, Pick<WriteRecord, 'target'> {
  /** As written in the specification. */
  source: string;
  isWritable: boolean;
}

/** A source with the slot in its name counts as one directory for all slots. */
export const listTrackedMounts = (task: MountingTask): TrackedMount[] => listSlotMounts({ ...task, slot: 1 });

/** Each observation of a service reads the mounts of all its tasks, which share a stored specification. */
const mountsCache = new WeakMap<ContainerSpec, TrackedMount[] | undefined>();

/** The cluster's own services follow the data of their database. */
export function listSlotMounts(task: MountingTask): TrackedMount[] {
  if (isStandby(task.service_labels) || isWalReceiver(task.service_labels)) return [];
  const { container_spec: container } = task.spec;
  const common = mountsCache.getOrInsertComputed(container, () =>
    Object.isFrozen(container) && !JSON.stringify(container.mounts).includes('{{') ? locateMounts(task) : undefined,
  );
  return common ? [...common] : locateMounts(task);
}

/** Memory has no data to return to. */
function locateMounts(task: MountingTask): TrackedMount[] {
  return listDirectoryMounts(task)
    .filter(({ expanded }) => classifyStorage(expanded).kind !== 'memory')
    .map(({ named, directory, source, target, isWritable }) => ({
      ...named,
      device: isSameDirectory(named, directory) ? '' : formatDevice(directory),
      data_folder: findDataFolder(task.spec.container_spec, target),
      source,
      target,
      isWritable,
    }));
}

export const listWritableMounts = (task: MountingTask): TrackedMount[] =>
  listTrackedMounts(task).filter(({ isWritable }) => isWritable);

function findDataFolder(container: ContainerSpec, target: string): string {
  const chosen = recognizeContainerServer(container)?.chosenPath ?? findDataDirOption(container);
  if (chosen === undefined) return target === LEGACY_POSTGRES_DATA ? '/' : '';
  return chosen.startsWith('/') && isWithin(cleanPath(chosen), target) ? cleanPath(posix.relative(target, chosen)) : '';
}

/** Whether `outer` has the data of `inner`. A stored record may name no device, and then matches by name. */
export function containsLocation(outer: DataLocation, inner: DataLocation): boolean {
  const isDeviceUnknown = !isHostFolder(outer) && (outer.device === '' || inner.device === '');
  const isWithinOuter =
    containsDirectory(resolveDevice(outer), resolveDevice(inner)) ||
    (isDeviceUnknown && containsDirectory(outer, inner));
  const folders = [outer.data_folder, inner.data_folder];
  return isWithinOuter && (outer.path !== inner.path || folders.includes('') || folders[0] === folders[1]);
}

export const isSameLocation = (a: DataLocation, b: DataLocation): boolean =>
  containsLocation(a, b) && containsLocation(b, a);

/** Returns for example "volume shop_db (device /srv/db, data folder v16)". */
export function formatLocation(location: DataLocation): string {
  const { device, data_folder: folder } = location;
  const details = [device && `device ${device}`, folder.length > 1 && `data folder ${folder.slice(1)}`].filter(Boolean);
  return formatDirectory(location) + (details.length > 0 ? ` (${details.join(', ')})` : '');
}

/** Constraints count if there are host folders, since the same path is another directory on another node. */
export function hasSameDirectories(a: ServiceSpec, b: ServiceSpec): boolean {
  const describe = (spec: ServiceSpec): string[][] => {
    const mounts = listWritableMounts(buildFirstSlotTask(spec));
    const hasFolder = mounts.some((mount) => isHostFolder(resolveDevice(mount)));
    return [mounts.map(formatLocation), (hasFolder && spec.task_template.placement?.constraints) || []];
  };
  return a.task_template === b.task_template || isSameMessage(describe(a), describe(b));
}

/** Returns the record of a task that is about to start with the mount. */
export const buildWriteRecord = (task: MountingTask, mount: TrackedMount): WriteRecord => ({
  service: task.service_name,
  former_name: '',
  stack: task.service_labels[STACK_LABEL] ?? '',
  target: mount.target,
  volume: mount.volume,
  path: mount.path,
  device: mount.device,
  data_folder: mount.data_folder,
  is_project_folder: task.spec.container_spec.project_mounts.some(({ volume }) => volume && volume === mount.volume),
  database: '',
  start_epoch: 0,
  change_epoch: 0,
  epoch: 0,
  last_write: '',
  in_use: false,
});

/** A stored record may have only `epoch`, which then stands for all three. */
export const getStartEpoch = ({ start_epoch, epoch }: WriteRecord): number => Math.max(start_epoch, epoch);
export const getChangeEpoch = ({ change_epoch, epoch }: WriteRecord): number => Math.max(change_epoch, epoch);

/** A stored service may have the epoch 0, in which its records cannot show a change. */
export const isWritten = (record: WriteRecord): boolean => getChangeEpoch(record) > 0 || record.start_epoch === 0;

const getLastWrite = ({ in_use, last_write }: WriteRecord): Millis =>
  in_use ? Number.MAX_SAFE_INTEGER : parseTime(last_write);

export const compareByTime = (a: WriteRecord, b: WriteRecord): number => getLastWrite(a) - getLastWrite(b);
