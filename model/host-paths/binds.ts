/** Classifies the host paths that tasks bind-mount: system paths, and paths in which a task may keep data. */
import type { ServiceSpec, TaskSpec } from '../../proto/types.js';
import { findHostFolder } from '../directories/storage.js';
import { SHARED_PATHS_LABEL } from '../labels.js';
import { isSoleUser } from '../volume/binding.js';
import { resolveNodeIndependentVolumeName, type MountingTask } from '../volume/names.js';
import { cleanPath } from './entries.js';

/**
 * System paths: neither they nor anything below them holds a task's data. A task mounts them to access whichever host
 * it runs on.
 */
const SYSTEM_TREES = [
  ...['/dev', '/proc', '/sys', '/boot', '/run', '/var/run', '/var/lock', '/tmp', '/var/tmp', '/var/log'],
  ...['/bin', '/sbin', '/lib', '/usr/bin', '/usr/sbin', '/usr/lib', '/usr/share/zoneinfo'],
  ...['/etc/localtime', '/etc/timezone', '/etc/hosts', '/etc/hostname', '/etc/resolv.conf', '/etc/machine-id'],
  ...['/etc/passwd', '/etc/group', '/etc/ssl/certs', '/var/lib/docker/containers'],
];
/** System folders that hold no data themselves, although their subfolders may. "" is the root. */
const SYSTEM_FOLDERS = ['', '/etc', '/usr', '/var', '/var/lib/docker', '/var/lib/docker/volumes'];

const trimTrailingSlash = (path: string): string => path.replace(/\/$/, '');

export const isWithin = (path: string, folder: string): boolean =>
  `${trimTrailingSlash(path)}/`.startsWith(`${trimTrailingSlash(folder)}/`);

export const mayHaveData = (path: string): boolean =>
  !/\.sock(?:et)?$/.test(path) &&
  !SYSTEM_FOLDERS.includes(trimTrailingSlash(path)) &&
  !SYSTEM_TREES.some((tree) => isWithin(path, tree));

/**
 * Whether the host path has a user's files, which a new host would lack. A path below /tmp or /var/tmp counts too,
 * unless its name begins with a dot, since users check out projects there.
 */
export const isUserPath = (path: string): boolean => mayHaveData(path.replace(/^(\/var)?\/tmp\/(?=[^.])/, '/home/'));

/** Returns the writable host folders that may have data. They may be templates. */
export function listWritableFolders({ container_spec: { mounts } }: TaskSpec): string[] {
  const writable = mounts.flatMap((mount) => (mount.read_only ? [] : (findHostFolder(mount) ?? [])));
  return [...new Set(writable.filter(mayHaveData).map(trimTrailingSlash))].sort();
}

/** Returns the writable host folders, except those that a user has declared to be the same on all nodes. */
export const listUnsharedFolders = (spec: ServiceSpec): string[] =>
  listWritableFolders(spec.task_template).filter((folder) => !isDeclaredShared(spec, cleanPath(folder)));

export interface HostBind {
  path: string;
  /** As written in the specification, so it may be a template. */
  source: string;
  /** Whether the engine creates the path if it is missing. */
  creates: boolean;
  /** Whether the task may keep data there. */
  writes: boolean;
}

/**
 * Returns the host paths that a task mounts, each once. Omits templated paths that depend on the node or on the
 * task's id, since nodes are not queried about those.
 */
export function listHostBinds(task: MountingTask): HostBind[] {
  const { mounts } = task.spec.container_spec;
  if (mounts.length === 0) return [];
  const binds = new Map<string, HostBind>();
  for (const mount of mounts) {
    const { read_only, bind_options } = mount;
    const source = findHostFolder(mount) ?? '';
    const expanded = resolveNodeIndependentVolumeName(source, task);
    if (!expanded?.startsWith('/') || expanded.includes('\0')) continue;
    const path = cleanPath(expanded);
    const existing = binds.get(path);
    const creates = (bind_options?.create_mountpoint ?? false) || (existing?.creates ?? false);
    binds.set(path, {
      path,
      source,
      creates,
      writes: (!read_only && mayHaveData(path)) || (existing?.writes ?? false),
    });
  }
  return [...binds.values()];
}

/** Whether a user has declared by a label that all nodes have the same files at the path. */
export function isDeclaredShared({ labels }: Pick<ServiceSpec, 'labels'>, path: string): boolean {
  const folders = labels[SHARED_PATHS_LABEL]?.split(',').map((folder) => folder.trim()) ?? [];
  return folders.some((folder) => folder.startsWith('/') && isWithin(path, cleanPath(folder)));
}

/**
 * Whether the task must be scheduled on the node that has the path's data. It need not be if the path holds no data, if
 * the data is the same on all nodes, or if several tasks each use their own node's copy (so that this task is not the
 * path's "sole user"). `spec` is the current specification of the task's service.
 */
export const mustFollowData = (spec: ServiceSpec, { path, source }: HostBind, task: MountingTask): boolean =>
  mayHaveData(path) && isSoleUser(spec, source, task) && !isDeclaredShared(spec, path);
