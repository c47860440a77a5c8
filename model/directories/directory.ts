/** Normalizes the volumes and host folders that a task mounts, so that mounts of the same files can be recognized. */
import type { Mount, Node, WriteRecord } from '../../proto/types.js';
import { isUserPath, isWithin } from '../host-paths/binds.js';
import { cleanPath } from '../host-paths/entries.js';
import { resolveNodeIndependentVolumeName, type MountingTask } from '../volume/names.js';
import { classifyStorage, findHostFolder } from './storage.js';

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
  /** The mount with its templates expanded, for `classifyStorage`. */
  expanded: Mount;
}

const VOLUME_FOLDER = /\/volumes\/([^/]+)\/_data(\/.*)?$/;

/** Omits system paths, anonymous volumes, and sources that depend on the node or on the task's id. */
export function listDirectoryMounts(task: MountingTask): DirectoryMount[] {
  return task.spec.container_spec.mounts.flatMap((mount) => {
    const expanded = expandMount(mount, task);
    if (!expanded || (mount.type === 'bind' && !isUserPath(cleanPath(expanded.source)))) return [];
    const { source, target, read_only, volume_options } = mount;
    const named =
      mount.type === 'bind'
        ? parseHostPath(expanded.source)
        : { volume: expanded.source, path: cleanPath(volume_options?.subpath ?? '') };
    const directory = locateMount(expanded);
    return { source, target: cleanPath(target), isWritable: !read_only, named, directory, expanded };
  });
}

function expandMount(mount: Mount, task: MountingTask): Mount | undefined {
  const source = mount.type === 'tmpfs' ? undefined : resolveNodeIndependentVolumeName(mount.source, task);
  const { volume_options: volume } = mount;
  const driver = volume?.driver_config;
  const template = driver?.options['device'] ?? '';
  const device = resolveNodeIndependentVolumeName(template, task);
  if (!source || device === undefined) return undefined;
  if (!driver || device === template) return source === mount.source ? mount : { ...mount, source };
  const driver_config = { ...driver, options: { ...driver.options, device } };
  return { ...mount, source, volume_options: { ...volume, driver_config } };
}

/**
 * Returns where the files of an expanded mount really are. Volumes with different names are the same directory if their
 * options name the same folder or export. `node` resolves symbolic links.
 */
export function locateMount(mount: Mount, node?: Node): DataDirectory {
  const storage = classifyStorage(mount, node);
  const subpath = cleanPath(mount.volume_options?.subpath ?? '');
  if (storage.kind !== 'folder' && storage.kind !== 'shared') return { volume: storage.name, path: subpath };
  const path = cleanPath(storage.path + subpath);
  return storage.kind === 'shared' && storage.fileSystem !== ''
    ? { volume: storage.fileSystem, path }
    : parseHostPath(path);
}

/** Whether the mount leads to a shared file system on one of the nodes. */
export const isOnSharedStorage = ({ expanded }: DirectoryMount, nodes: readonly Node[]): boolean =>
  [undefined, ...(findHostFolder(expanded) === undefined ? [] : nodes)].some(
    (node) => classifyStorage(expanded, node).kind === 'shared',
  );

export const formatDevice = ({ volume, path }: DataDirectory): string => (volume === '' ? path : `${volume}:${path}`);

/** Returns where the files of a write record really are. */
export function resolveDevice({
  volume,
  path,
  device,
}: Pick<WriteRecord, 'volume' | 'path' | 'device'>): DataDirectory {
  if (device === '') return { volume, path };
  const pathIndex = device.startsWith('/') ? 0 : device.indexOf(':/') + 1;
  return { volume: device.slice(0, Math.max(pathIndex - 1, 0)), path: device.slice(pathIndex) };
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
