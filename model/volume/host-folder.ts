/**
 * A file or folder of a host that backup sets include has a `Volume` record, so that it is backed up and restored by
 * the procedures for volumes. This file connects such records with the tasks that mount them. Pure.
 */
import { createHash } from 'node:crypto';
import { posix } from 'node:path';
import { swarmError } from '../../lib/errors.js';
import type { Mount, Task, TaskSpec, Volume } from '../../proto/types.js';
import { isHostFolder, locateMount } from '../directories/directory.js';
import { findHostFolder } from '../directories/storage.js';
import { isUserPath, isWithin } from '../host-paths/binds.js';
import { withAnonymousVolumes } from './anonymous.js';
import { listVolumesUsedByTask, type VolumeLookup } from './binding.js';
import { listNodeIndependentVolumeNames, resolveNodeIndependentVolumeName, type MountingTask } from './names.js';

/** It is no prefix of a stack, so the role deploy owns no such name. */
const NAME_PREFIX = 'host-folder.';
const LENGTH_MAX = 80;

/**
 * Returns the name of the records of a clean, absolute path: "/srv/shop/data" becomes "host-folder.srv--shop--data".
 * Backups are found by this name, so the format must never change.
 */
export function formatFolderRecordName(path: string): string {
  const names = path.slice(1).split('/');
  const joined = names.join('--');
  if (joined.length <= LENGTH_MAX && names.every((name) => /^[\w.]+(-[\w.]+)*$/.test(name)))
    return NAME_PREFIX + joined;
  const hash = createHash('sha256').update(path).digest('hex').slice(0, 16);
  return `${NAME_PREFIX}${joined.replace(/[^\w.-]/g, '_').slice(-LENGTH_MAX)}---${hash}`;
}

export const isFolderRecordName = (name: string): boolean => name.startsWith(NAME_PREFIX);

type NamedRecord = Pick<Volume, 'name' | 'host_folder'> & Partial<Pick<Volume, 'anonymous'>>;

/** Returns how users know data whose name they have not chosen. */
export function findRecordLabel({ host_folder, anonymous }: NamedRecord): string | undefined {
  if (!anonymous) return host_folder?.path;
  return `${anonymous.target} of ${anonymous.service}${anonymous.slot > 0 ? `.${anonymous.slot}` : ''}`;
}

/** Returns how messages name the data of a record. */
export const formatRecordName = (record: NamedRecord): string => findRecordLabel(record) ?? record.name;

/** Returns the user's file or folder that the mount leads to. Undefined for other storage, and for a template. */
export function findMountedFolder(mount: Mount): string | undefined {
  const source = findHostFolder(mount);
  if (!source?.startsWith('/') || source.includes('{{')) return undefined;
  const directory = locateMount(mount);
  return isHostFolder(directory) && isUserPath(directory.path) ? directory.path : undefined;
}

export const listMountedFolders = ({ container_spec: { mounts } }: TaskSpec): string[] => [
  ...new Set(mounts.flatMap((mount) => findMountedFolder(mount) ?? [])),
];

/** Whether the mount leads to the folder, or to a part of it. */
export function mountsFolder(mount: Mount, folder: string): boolean {
  const path = findMountedFolder(mount);
  return path !== undefined && isWithin(path, folder);
}

const listEnclosingPaths = (path: string): string[] =>
  path === '/' ? [] : [path, ...listEnclosingPaths(posix.dirname(path))];

/** Returns the names of the records that would have this path's data. */
export const listEnclosingRecordNames = (path: string): string[] =>
  listEnclosingPaths(path).map(formatFolderRecordName);

export const listFolderRecordNames = ({ spec }: Pick<MountingTask, 'spec'>): string[] =>
  spec.container_spec.mounts.length === 0
    ? []
    : [...new Set(listMountedFolders(spec).flatMap(listEnclosingRecordNames))];

/** Returns the names of all records that the task may use: those of its volumes and of its host folders. */
export const listRecordNames = (task: MountingTask): string[] => [
  ...listNodeIndependentVolumeNames(task),
  ...listFolderRecordNames(task),
];

type RecordLookup = Pick<VolumeLookup, 'volumes'>;

/** Returns the records, on all nodes, of the host folders that the task mounts. */
export const listFolderRecords = (task: Pick<MountingTask, 'spec'>, { volumes }: RecordLookup): Volume[] =>
  listFolderRecordNames(task).flatMap((name) => [...volumes.byName(name)].filter(({ host_folder }) => host_folder));

/** Like `listVolumesUsedByTask`, with host folders. A hold on any of these records stops the task. */
export const listRecordsUsedByTask = (task: Task, view: RecordLookup): Volume[] => [
  ...listVolumesUsedByTask(task, view),
  ...listFolderRecords(task, view).filter(({ node_id }) => node_id === task.node_id),
];

/** Returns the task's mounts of the record's data. */
export const listRecordMounts = (task: MountingTask, { name, host_folder }: Pick<Volume, 'name' | 'host_folder'>) =>
  withAnonymousVolumes(task.spec.container_spec.mounts, task.anonymous_volumes).filter((mount) =>
    host_folder
      ? mountsFolder(mount, host_folder.path)
      : mount.type === 'volume' && resolveNodeIndependentVolumeName(mount.source, task) === name,
  );

export const writesToRecord = (task: MountingTask, record: Pick<Volume, 'name' | 'host_folder'>): boolean =>
  listRecordMounts(task, record).some(({ read_only }) => !read_only);

/** Whether the record has data of the tasks, as opposed to a user's settings or code. */
export const hasTaskData = ({ has_data, host_folder }: Pick<Volume, 'has_data' | 'host_folder'>): boolean =>
  has_data && (host_folder?.is_written ?? true);

/** Throws HOST_FOLDER_UNUSABLE. For the requests that move, choose or remove the copies of a volume. */
export function ensureEngineVolume({ host_folder }: Pick<Volume, 'host_folder'>): void {
  if (!host_folder) return;
  const why = 'it belongs to its host, and the swarm only backs it up and restores it';
  throw swarmError('HOST_FOLDER_UNUSABLE', { path: host_folder.path, why });
}
