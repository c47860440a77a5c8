/** Classifies the host paths that tasks bind-mount: system paths, and paths in which a task may keep data. */
import type { ServiceSpec, TaskSpec } from '../../proto/types.js';
import { SHARED_PATHS_LABEL } from '../labels.js';
import { isSoleUser } from '../volume/binding.js';
import { lastingName, type Mounter } from '../volume/names.js';
import { cleanPath } from './entries.js';

/** Paths that never hold a task's data, nor does anything below them. A task mounts them to reach its current host. */
const SYSTEM_TREES = [
  ...['/dev', '/proc', '/sys', '/boot', '/run', '/var/run', '/var/lock', '/tmp', '/var/tmp', '/var/log'],
  ...['/bin', '/sbin', '/lib', '/usr/bin', '/usr/sbin', '/usr/lib', '/usr/share/zoneinfo'],
  ...['/etc/localtime', '/etc/timezone', '/etc/hosts', '/etc/hostname', '/etc/resolv.conf', '/etc/machine-id'],
  ...['/etc/passwd', '/etc/group', '/etc/ssl/certs', '/var/lib/docker/containers'],
];
/** System folders that hold no data themselves, although their subfolders may. "" is the root. */
const SYSTEM_FOLDERS = ['', '/etc', '/usr', '/var', '/var/lib/docker', '/var/lib/docker/volumes'];

const withoutEnd = (path: string): string => path.replace(/\/$/, '');

export const isWithin = (path: string, folder: string): boolean =>
  `${withoutEnd(path)}/`.startsWith(`${withoutEnd(folder)}/`);

export const mayHaveData = (path: string): boolean =>
  !/\.sock(?:et)?$/.test(path) &&
  !SYSTEM_FOLDERS.includes(withoutEnd(path)) &&
  !SYSTEM_TREES.some((tree) => isWithin(path, tree));

/**
 * Whether the path has a user's files, which a new host would lack. That includes a project checked out in a temporary
 * folder.
 */
export const isUsersPath = (path: string): boolean => mayHaveData(path.replace(/^(\/var)?\/tmp\/(?=[^.])/, '/home/'));

/** Returns the sources of the writable bind mounts that may have data. They may be templates. */
export function writtenFolders({ container_spec: { mounts } }: TaskSpec): string[] {
  const written = mounts.filter(({ type, source, read_only }) => type === 'bind' && !read_only && mayHaveData(source));
  return [...new Set(written.map(({ source }) => withoutEnd(source)))].sort();
}

export const unsharedFolders = (spec: ServiceSpec): string[] =>
  writtenFolders(spec.task_template).filter((folder) => !isDeclaredShared(spec, cleanPath(folder)));

export interface Bind {
  path: string;
  /** As written in the specification, so it may be a template. */
  source: string;
  /** Whether the engine creates the path if it is missing. */
  creates: boolean;
  /** Whether the task may keep data there. */
  writes: boolean;
}

/**
 * Returns each path once. Omits paths that depend on the node or on the task's id: nodes are not queried about those.
 */
export function bindsOf(task: Mounter): Bind[] {
  const { mounts } = task.spec.container_spec;
  if (!mounts.some(({ type }) => type === 'bind')) return [];
  const binds = new Map<string, Bind>();
  for (const { type, source, read_only, bind_options } of mounts) {
    const expanded = type === 'bind' ? lastingName(source, task) : undefined;
    if (!expanded?.startsWith('/') || expanded.includes('\0')) continue;
    const path = cleanPath(expanded);
    const same = binds.get(path);
    const creates = (bind_options?.create_mountpoint ?? false) || (same?.creates ?? false);
    binds.set(path, { path, source, creates, writes: (!read_only && mayHaveData(path)) || (same?.writes ?? false) });
  }
  return [...binds.values()];
}

/** Whether a user has declared by a label that all nodes have the same files at the path. */
export function isDeclaredShared({ labels }: Pick<ServiceSpec, 'labels'>, path: string): boolean {
  const folders = labels[SHARED_PATHS_LABEL]?.split(',').map((folder) => folder.trim()) ?? [];
  return folders.some((folder) => folder.startsWith('/') && isWithin(path, cleanPath(folder)));
}

/**
 * Whether the task must be scheduled on the node that has the path's data. That is not so if the path has no data, has
 * the same data on all nodes, or several tasks each use their own node's copy. `spec`: the current specification of the
 * task's service.
 */
export const followsData = (spec: ServiceSpec, { path, source }: Bind, task: Mounter): boolean =>
  mayHaveData(path) && isSoleUser(spec, source, task) && !isDeclaredShared(spec, path);
