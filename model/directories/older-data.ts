/**
 * Finds the mounts that would give a service older data than it has last written. The evidence is the nodes' write
 * records, so it outlives the managers' state. Pure.
 */
import { parseTime, type Millis } from '../../lib/clock.js';
import { humanDuration } from '../../lib/human.js';
import { shellQuote } from '../../lib/shell-quote.js';
import type { WriteRecord } from '../../proto/types.js';
import { mayBeReproducible } from '../project/mounts.js';
import { isReceiver } from '../volume/archive.js';
import type { Mounter } from '../volume/names.js';
import { isStandby } from '../volume/standby.js';
import {
  areNested,
  containsDirectory,
  formatDirectory,
  isHostFolder,
  isSameDirectory,
  listDirectoryMounts,
  type Directory,
  type DirectoryMount,
} from './directory.js';

/** A write record, and the name of the node that has it. */
export interface NodeWrite extends WriteRecord {
  node: string;
  /** The directory has nothing that its service could miss. */
  isExpendable?: boolean;
}

export interface OlderData {
  service: string;
  /** What the service would get. */
  directory: Directory;
  target: string;
  /** Undefined: nobody knows when it was last written. */
  older: NodeWrite | undefined;
  newer: NodeWrite;
}

/** A source that contains the slot counts as one directory. The services that the cluster itself runs have none. */
export function listTrackedMounts(task: Mounter): DirectoryMount[] {
  if (isStandby(task.service_labels) || isReceiver(task.service_labels)) return [];
  return listDirectoryMounts({ ...task, slot: 1 });
}

/** Returns what a node records of a running task. `writtenVolumes`: as in its status. */
export function listWrites(
  task: Mounter,
  writtenVolumes: readonly string[],
): Omit<WriteRecord, 'epoch' | 'last_write' | 'in_use'>[] {
  return listTrackedMounts(task).flatMap(({ target, directory, isWritable }) => {
    const project = task.spec.container_spec.project_mounts.find(
      ({ volume }) => volume !== '' && volume === directory.volume,
    );
    const hasOnlyProjectFiles = project && mayBeReproducible(project) && !writtenVolumes.includes(project.volume);
    if (!isWritable || hasOnlyProjectFiles) return [];
    return { service: task.service_name, target, ...directory, is_project_folder: project !== undefined };
  });
}

/**
 * `hasEarlierData`: whether a directory without a record has data that is older than the `newer` one. Nodes only keep
 * records since 0.19.0.
 */
export function findOlderData(
  task: Mounter,
  writes: readonly NodeWrite[],
  hasEarlierData: (directory: Directory, newer: NodeWrite) => boolean = () => false,
): OlderData[] {
  const service = task.service_name;
  const mounts = listTrackedMounts(task);
  const isMounted = (write: NodeWrite): boolean => mounts.some(({ directory }) => containsDirectory(directory, write));
  return mounts.flatMap(({ directory, target, isWritable }): OlderData[] => {
    if (!isWritable) return [];
    const related = writes.filter((write) => areNested(write.target, target));
    const here = related.filter((write) => isSameDirectory(write, directory)).sort(compareByTime);
    const findSuccessor = (name: string): NodeWrite | undefined =>
      findLatest(
        related.filter((write) => write.service === name && !write.isExpendable && !isMounted(write)),
        compareByEpoch,
      );

    const own = findLatest(
      here.filter((write) => write.service === service),
      compareByEpoch,
    );
    const last = here.at(-1);
    const newer = findSuccessor(service);
    const isOlder = (successor: NodeWrite): boolean =>
      own
        ? isSuperseded(own, successor)
        : (last !== undefined && compareByTime(last, successor) < 0) || hasEarlierData(directory, successor);
    if (newer && isOlder(newer)) return [{ service, directory, target, older: own ?? last, newer }];

    // A later writer may be this service under another name, or in another stack.
    const later = here.filter((write) => write.service !== service && (!own || compareByTime(own, write) < 0));
    return later
      .toReversed()
      .flatMap((older) => {
        const successor = findSuccessor(older.service);
        return successor && isSuperseded(older, successor)
          ? { service, directory, target, older, newer: successor }
          : [];
      })
      .slice(0, 1);
  });
}

/** For two records of one service. It has not left a directory that is still in use when the other no longer is. */
const isSuperseded = (write: WriteRecord, successor: WriteRecord): boolean =>
  compareByEpoch(write, successor) < 0 && (!write.in_use || successor.in_use);

const getLastWrite = ({ in_use, last_write }: WriteRecord): Millis =>
  in_use ? Number.MAX_SAFE_INTEGER : parseTime(last_write);

export const compareByTime = (a: WriteRecord, b: WriteRecord): number => getLastWrite(a) - getLastWrite(b);

/** The epoch orders the records of one service, whatever the clocks of their nodes say. */
const compareByEpoch = (a: WriteRecord, b: WriteRecord): number => a.epoch - b.epoch || compareByTime(a, b);

export const findLatest = <Write extends WriteRecord>(
  writes: readonly Write[],
  compare: (a: Write, b: Write) => number,
): Write | undefined => writes.toSorted(compare).at(-1);

/** Whether a folder of a project was turned into a volume, and the service would return to the original. */
export const isConvertedOriginal = ({ directory, newer }: OlderData): boolean =>
  isHostFolder(directory) && newer.is_project_folder;

/** Names both directories and their ages, without a full stop. Without `now`, the text has times, and stays true. */
export function describeOlderData({ service, directory, older, newer }: OlderData, now?: Millis): string {
  const formatAge = ({ in_use, last_write }: WriteRecord): string => {
    if (in_use) return 'in use now';
    if (now === undefined) return `last written at ${last_write.replace(/\.\d+/, '')}`;
    return `last written ${humanDuration(now - parseTime(last_write)).toLowerCase()} ago`;
  };
  const place = (node: string): string => (node === '' ? '' : ` on ${node}`);
  const from = `${formatDirectory(directory)}${older ? `${place(older.node)} (${formatAge(older)})` : ' (not written since the switch)'}`;
  const writer = newer.service === service ? 'it' : newer.service;
  return `${service} would get older data from the ${from}, though ${writer} has since used the ${formatDirectory(newer)}${place(newer.node)} (${formatAge(newer)})`;
}

/** Returns how to stay with the newer data if the stack file cannot say so: a deploy prefers a folder's volume. */
export function adviseOnProjectVolume({ older, newer }: OlderData): string[] {
  if (!older?.is_project_folder || !isHostFolder(newer) || older.node === '') return [];
  const ref = shellQuote(`${older.node}:${older.volume}`);
  return [
    `Each has writes that the other lacks. To stay with the folder, save the volume with "swarm volume cp ${ref} FILE.tar", and delete its data with "swarm volume rm --force ${ref}"`,
  ];
}
