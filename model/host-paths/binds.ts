/** The paths of a host that tasks mount, and in which of them they keep data. Pure. */
import type { ServiceSpec, TaskSpec } from '../../proto/types.js';
import { SHARED_PATHS_LABEL } from '../labels.js';
import { isSoleUser } from '../volume/binding.js';
import { lastingName, type Mounter } from '../volume/names.js';
import { cleanPath } from './entries.js';

/** A task mounts these to reach its own host, whichever that is. */
const SYSTEM_TREES = [
  ...['/dev', '/proc', '/sys', '/boot', '/run', '/var/run', '/var/lock', '/tmp', '/var/tmp', '/var/log'],
  ...['/bin', '/sbin', '/lib', '/usr/bin', '/usr/sbin', '/usr/lib', '/usr/share/zoneinfo'],
  ...['/etc/localtime', '/etc/timezone', '/etc/hosts', '/etc/hostname', '/etc/resolv.conf', '/etc/machine-id'],
  ...['/etc/passwd', '/etc/group', '/etc/ssl/certs', '/var/lib/docker/containers'],
];
/** The same, but folders in them may have data. */
const SYSTEM_FOLDERS = ['', '/etc', '/usr', '/var', '/var/lib/docker', '/var/lib/docker/volumes'];

const withoutEnd = (path: string): string => path.replace(/\/$/, '');

export const isWithin = (path: string, folder: string): boolean =>
  `${withoutEnd(path)}/`.startsWith(`${withoutEnd(folder)}/`);

export const mayHaveData = (path: string): boolean =>
  !/\.sock(?:et)?$/.test(path) &&
  !SYSTEM_FOLDERS.includes(withoutEnd(path)) &&
  !SYSTEM_TREES.some((tree) => isWithin(path, tree));

/** Whether a new host lacks what is there. That includes a project which was checked out in a temporary folder. */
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
  /** As in the specification. It may be a template. */
  source: string;
  /** The engine creates the path if it is missing. */
  creates: boolean;
  /** The task may keep data there. */
  writes: boolean;
}

/** Returns each path once. One that depends on the node or on the task's id is left out: nobody is asked about it. */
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

/** Whether a user has said that all nodes have the same files at the path. */
export function isDeclaredShared({ labels }: Pick<ServiceSpec, 'labels'>, path: string): boolean {
  const folders = labels[SHARED_PATHS_LABEL]?.split(',').map((folder) => folder.trim()) ?? [];
  return folders.some((folder) => folder.startsWith('/') && isWithin(path, cleanPath(folder)));
}

/**
 * Whether the task goes where the data of the path is. Otherwise the path has no data, or the same on all nodes, or
 * several tasks each use that of their own node. `spec`: that of the task's service now.
 */
export const followsData = (spec: ServiceSpec, { path, source }: Bind, task: Mounter): boolean =>
  mayHaveData(path) && isSoleUser(spec, source, task) && !isDeclaredShared(spec, path);
