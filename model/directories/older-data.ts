/**
 * Finds mounts that would give a service older data than it last wrote, e.g. a volume that it stopped using earlier. A
 * "directory" is a volume or a host folder, and a `target` is its mount path in the container. The evidence is the
 * write records: each node records on its own disk which service has run there with which writable directory. So the
 * evidence survives the loss of the managers' state.
 *
 * A project folder is a folder beside the user's stack file. A deploy can replace its bind mount with a volume that
 * starts as a copy of the folder: a project volume, whose records have `is_project_folder`.
 */
import { parseTime, type Millis } from '../../lib/clock.js';
import { formatHumanDuration } from '../../lib/human.js';
import { shellQuote } from '../../lib/shell-quote.js';
import type { WriteRecord } from '../../proto/types.js';
import { STACK_LABEL } from '../labels.js';
import { mayBeReproducible } from '../project/mounts.js';
import { isWalReceiver } from '../volume/archive.js';
import type { MountingTask } from '../volume/names.js';
import { isTaskCachePath } from '../volume/shadows.js';
import { isStandby } from '../volume/standby.js';
import {
  arePathsNested,
  containsDirectory,
  formatDirectory,
  isHostFolder,
  isSameDirectory,
  isStatePath,
  listDirectoryMounts,
  type DataDirectory,
  type DirectoryMount,
} from './directory.js';
import { isDatabasePath } from './servers.js';

/** A write record, with the name of the node that keeps it. */
export interface NodeWriteRecord extends WriteRecord {
  node: string;
  /** The directory contains nothing that its service needs. */
  isExpendable?: boolean;
}

export interface OlderDataMount {
  service: string;
  /** The directory that the service would mount. */
  directory: DataDirectory;
  target: string;
  /** False if the directory is probably a cache, or deployed code. Then a warning is enough. */
  isData: boolean;
  /** The last write to `directory`, or undefined if unknown. */
  older: NodeWriteRecord | undefined;
  /** The later write to another directory. */
  newer: NodeWriteRecord;
}

/**
 * Returns the mounts that get write records. A mount source with the slot number in its name counts as one directory
 * for all slots, and is taken as written (`named`), without resolving driver options. The cluster's own services
 * (PostgreSQL standbys and WAL receivers) get no records.
 */
export function listTrackedMounts(task: MountingTask): DirectoryMount[] {
  if (isStandby(task.service_labels) || isWalReceiver(task.service_labels)) return [];
  return listDirectoryMounts({ ...task, slot: 1 }).map((mount) => ({ ...mount, directory: mount.named }));
}

/**
 * Returns the write records for a running task. `writtenVolumes`: the project volumes that the task has written to,
 * from its status.
 */
export function buildWriteRecords(
  task: MountingTask,
  writtenVolumes: readonly string[],
): Omit<WriteRecord, 'epoch' | 'last_write' | 'in_use'>[] {
  return listTrackedMounts(task).flatMap(({ target, directory, isWritable }) => {
    const project = task.spec.container_spec.project_mounts.find(
      ({ volume }) => volume !== '' && volume === directory.volume,
    );
    const hasOnlyProjectFiles = project && mayBeReproducible(project) && !writtenVolumes.includes(project.volume);
    if (!isWritable || hasOnlyProjectFiles) return [];
    return {
      service: task.service_name,
      stack: task.service_labels[STACK_LABEL] ?? '',
      target,
      ...directory,
      is_project_folder: project !== undefined,
      database: '',
    };
  });
}

/** Lookups that only the managers can answer. */
export interface OlderDataLookups {
  /** Whether a directory without a record has data from before `newer`. Nodes keep records only since 0.19.0. */
  hasEarlierData?: (directory: DataDirectory, newer: NodeWriteRecord) => boolean;
  /** Whether a service is gone, or is about to be removed. */
  isRemoved?: (service: string) => boolean;
}

/** A service that replaces another service is created up to this long before the old service has stopped. */
const REPLACEMENT_OVERLAP_MS: Millis = 60_000;

export function findOlderData(
  task: MountingTask,
  writes: readonly NodeWriteRecord[],
  lookups: OlderDataLookups = {},
): OlderDataMount[] {
  const mounts = listTrackedMounts(task);
  return mounts.flatMap(({ directory, target, isWritable }) => {
    if (!isWritable) return [];
    const relatedMounts = mounts.filter((mount) => areTargetsRelated(mount.target, target));
    const relatedWrites = writes.filter((write) => areTargetsRelated(write.target, target));
    const supersededPair = findSupersededWrite(task, { directory, target }, lookups, {
      here: relatedWrites.filter((write) => isSameDirectory(write, directory)).sort(compareByTime),
      elsewhere: relatedWrites.filter(
        (write) => !write.isExpendable && !relatedMounts.some((mount) => containsDirectory(mount.directory, write)),
      ),
    });
    if (!supersededPair) return [];
    const isData =
      holdsData(task, target, [directory, supersededPair.newer]) ||
      (isHostFolder(directory) && supersededPair.newer.is_project_folder);
    return { service: task.service_name, directory, target, isData, ...supersededPair };
  });
}

/** Whether two mount targets may hold the same data. A new image or version of a database may use another path. */
const areTargetsRelated = (a: string, b: string): boolean =>
  arePathsNested(a, b) || (isDatabasePath(a) && isDatabasePath(b));

const CACHE_PATH = /(^|[/_.-])(caches?|tmp|temp|logs?|node_modules)(\/|$)/;

function holdsData(task: MountingTask, target: string, directories: readonly DataDirectory[]): boolean {
  if (isTaskCachePath(task, target) || CACHE_PATH.test(target)) return false;
  return !directories.every(isHostFolder) || isStatePath(target) || isDatabasePath(target);
}

/**
 * Returns evidence that the directory is outdated. `here`: the writes to the mount's directory, oldest first.
 * `elsewhere`: the writes to directories that the task does not mount.
 */
function findSupersededWrite(
  { service_name: service, service_labels: labels }: MountingTask,
  { directory, target }: Pick<DirectoryMount, 'directory' | 'target'>,
  { hasEarlierData, isRemoved }: OlderDataLookups,
  { here, elsewhere }: Record<'here' | 'elsewhere', readonly NodeWriteRecord[]>,
): Pick<OlderDataMount, 'older' | 'newer'> | undefined {
  const findLast = (writes: readonly NodeWriteRecord[], name: string): NodeWriteRecord | undefined =>
    findLatestWrite(
      writes.filter((write) => write.service === name),
      compareByEpoch,
    );
  const isSameStack = ({ stack }: NodeWriteRecord): boolean => stack !== '' && stack === labels[STACK_LABEL];
  const [ownWrite, lastWrite, newer] = [findLast(here, service), here.at(-1), findLast(elsewhere, service)];

  // Case 1: the service itself has since written to another directory.
  if (newer && ownWrite && isSuperseded(ownWrite, newer)) return { older: ownWrite, newer };
  if (newer && !ownWrite && ((lastWrite && compareByTime(lastWrite, newer) < 0) || hasEarlierData?.(directory, newer)))
    return { older: lastWrite, newer };

  // Case 2: the service was renamed. Under its other name, it wrote to this directory, and later to another one.
  for (const older of here.toReversed()) {
    const next = older.service === service ? undefined : findLast(elsewhere, older.service);
    if (!next || !isSuperseded(older, next) || (ownWrite && compareByTime(ownWrite, older) >= 0)) continue;
    if (isSameStack(older) || isDatabasePath(target) || (isHostFolder(directory) && next.is_project_folder))
      return { older, newer: next };
  }

  // Case 3: the service was renamed together with its volume.
  const replacement =
    ownWrite && lastWrite && !lastWrite.in_use && (isStatePath(target) || isDatabasePath(target))
      ? elsewhere.find(
          (write) =>
            isSameStack(write) &&
            isRemoved?.(write.service) &&
            write.epoch > Math.max(ownWrite.epoch, parseTime(ownWrite.last_write) - REPLACEMENT_OVERLAP_MS) &&
            compareByTime(lastWrite, write) < 0,
        )
      : undefined;
  return replacement && { older: ownWrite, newer: replacement };
}

/** Compares two records of one service. A directory that is still in use is not superseded by one that no longer is. */
const isSuperseded = (write: WriteRecord, successor: WriteRecord): boolean =>
  compareByEpoch(write, successor) < 0 && (!write.in_use || successor.in_use);

const getLastWrite = ({ in_use, last_write }: WriteRecord): Millis =>
  in_use ? Number.MAX_SAFE_INTEGER : parseTime(last_write);

export const compareByTime = (a: WriteRecord, b: WriteRecord): number => getLastWrite(a) - getLastWrite(b);

/**
 * Orders one service's records despite clock skew between nodes. The epoch is a time in milliseconds, which the
 * managers raise when a service gets other directories.
 */
const compareByEpoch = (a: WriteRecord, b: WriteRecord): number => a.epoch - b.epoch || compareByTime(a, b);

export const findLatestWrite = <Write extends WriteRecord>(
  writes: readonly Write[],
  compare: (a: Write, b: Write) => number,
): Write | undefined => writes.toSorted(compare).at(-1);

/** Whether a project folder was converted to a volume, and the service would return to the original folder. */
export const isConvertedOriginal = ({ directory, newer }: OlderDataMount): boolean =>
  isHostFolder(directory) && newer.is_project_folder;

/**
 * Names both directories and their ages, without a final period. Without `now`, the text has absolute times, so it does
 * not become outdated.
 */
export function describeOlderData({ service, directory, older, newer }: OlderDataMount, now?: Millis): string {
  const formatAge = ({ in_use, last_write }: WriteRecord): string => {
    if (in_use) return 'in use now';
    if (now === undefined) return `last written at ${last_write.replace(/\.\d+/, '')}`;
    return `last written ${formatHumanDuration(now - parseTime(last_write)).toLowerCase()} ago`;
  };
  const formatNode = (node: string): string => (node === '' ? '' : ` on ${node}`);
  const from = `${formatDirectory(directory)}${older ? `${formatNode(older.node)} (${formatAge(older)})` : ' (not written since the switch)'}`;
  const writer = newer.service === service ? 'it' : newer.service;
  return `${service} would get older data from the ${from}, though ${writer} has since used the ${formatDirectory(newer)}${formatNode(newer.node)} (${formatAge(newer)})`;
}

/**
 * Returns advice for a project folder that has newer data than its project volume. The user cannot keep the folder by
 * editing the stack file, because a deploy prefers the volume.
 */
export function adviseOnProjectVolume({ older, newer }: OlderDataMount): string[] {
  if (!older?.is_project_folder || !isHostFolder(newer) || older.node === '') return [];
  const ref = shellQuote(`${older.node}:${older.volume}`);
  return [
    `Each has writes that the other lacks. To stay with the folder, save the volume with "swarm volume cp ${ref} FILE.tar", and delete its data with "swarm volume rm --force ${ref}"`,
  ];
}
