/** Normalizes the volumes and host folders that a task mounts, so that mounts of the same files can be recognized. */
import { posix } from 'node:path';
import type { Mount } from '../../proto/types.js';
import { isUserPath, isWithin } from '../host-paths/binds.js';
import { cleanPath } from '../host-paths/entries.js';
import { resolveNodeIndependentVolumeName, type MountingTask } from '../volume/names.js';

export interface DataDirectory {
  /** The volume's name, "TYPE:SERVER" for an export of a file server, or "" for a folder of the host. */
  volume: string;
  /** An absolute path: on the host, or within the volume. */
  path: string;
}

export interface DirectoryMount {
  /** As written in the specification, so it may be a template. */
  source: string;
  target: string;
  /** Where the files really are, after resolving the options of the volume's driver. */
  directory: DataDirectory;
  /** The directory as the mount names it, without resolving driver options, which not every user may see. */
  named: DataDirectory;
  isWritable: boolean;
  /** The volume is an export of a file server, so all nodes reach the same files. */
  isRemote: boolean;
}

const VOLUME_FOLDER = /\/volumes\/([^/]+)\/_data(\/.*)?$/;
const REMOTE_TYPES = new Set(['nfs', 'nfs4', 'cifs', 'smb3']);

/** Omits system paths, anonymous volumes, and sources that depend on the node or on the task's id. */
export function listDirectoryMounts(task: MountingTask): DirectoryMount[] {
  return task.spec.container_spec.mounts.flatMap((mount) => {
    const name = mount.type === 'tmpfs' ? undefined : resolveNodeIndependentVolumeName(mount.source, task);
    if (!name || (mount.type === 'bind' && !isUserPath(cleanPath(name)))) return [];
    const { source, target, read_only, volume_options } = mount;
    const named =
      mount.type === 'bind' ? parseHostPath(name) : { volume: name, path: cleanPath(volume_options?.subpath ?? '') };
    return { source, target: cleanPath(target), isWritable: !read_only, named, ...locateMount(mount, named) };
  });
}

/**
 * Resolves driver options. Volumes with different names are the same directory if their options name the same folder or
 * export.
 */
function locateMount({ volume_options }: Mount, named: DataDirectory): Pick<DirectoryMount, 'directory' | 'isRemote'> {
  const { path } = named;
  const { device = '', o = '', type: fileSystem = '' } = volume_options?.driver_config?.options ?? {};
  const options = o.split(',').map((option) => option.trim());
  if (device.startsWith('/') && options.some((option) => option === 'bind' || option === 'rbind'))
    return { directory: parseHostPath(posix.join(device, path)), isRemote: false };
  if (device === '' || !REMOTE_TYPES.has(fileSystem)) return { directory: named, isRemote: false };
  const colonIndex = device.indexOf(':');
  const address = options.find((option) => option.startsWith('addr='))?.slice('addr='.length);
  const server = address ?? device.slice(0, Math.max(colonIndex, 0));
  return {
    directory: { volume: `${fileSystem}:${server}`, path: cleanPath(`${device.slice(colonIndex + 1)}/${path}`) },
    isRemote: true,
  };
}

/** A bind mount may point into the engine's folder of a volume. The result is then that volume. */
export function parseHostPath(path: string): DataDirectory {
  const clean = cleanPath(path);
  const [, volume, inner = ''] = VOLUME_FOLDER.exec(clean) ?? [];
  return volume === undefined ? { volume: '', path: clean } : { volume, path: cleanPath(inner) };
}

export const isHostFolder = ({ volume }: DataDirectory): boolean => volume === '';

export const isSameDirectory = (a: DataDirectory, b: DataDirectory): boolean =>
  a.volume === b.volume && a.path === b.path;

export const containsDirectory = (outer: DataDirectory, inner: DataDirectory): boolean =>
  outer.volume === inner.volume && isWithin(inner.path, outer.path);

export const areOverlapping = (a: DataDirectory, b: DataDirectory): boolean =>
  containsDirectory(a, b) || containsDirectory(b, a);

/** Whether two paths are the same, or one is within the other. */
export const arePathsNested = (a: string, b: string): boolean => isWithin(a, b) || isWithin(b, a);

const STATE_PATH = /^\/var\/lib\/.|[/_.-](data|db|database|config|state|storage)$/;

/** Whether programs usually keep state at this container path, rather than code, web pages or media. */
export const isStatePath = (target: string): boolean => STATE_PATH.test(target);

/** Returns for example "volume shop_db" or "folder /srv/shop/db". */
export const formatDirectory = ({ volume, path }: DataDirectory): string =>
  volume === '' ? `folder ${path}` : `volume ${volume}${path === '/' ? '' : path}`;
