/** Says what storage is behind a mount. All rules about data ask here, and do not read `driver_opts` themselves. */
import type { Mount, Node } from '../../proto/types.js';
import { cleanPath, findHostPathEntry } from '../host-paths/entries.js';

/** Names and paths are those of the mount, so they may be templates. */
export type MountStorage =
  /** In the engine's folder on one host, where the node can mark it. An anonymous volume has the name "". */
  | { kind: 'volume'; name: string }
  /** A path of one host: a bind mount, or a volume with `o: bind`. */
  | { kind: 'folder'; path: string }
  /** The memory of one host. Tasks there that mount the same name share it, unless that is "". */
  | { kind: 'memory'; name: string }
  /** Several hosts reach the same files. `fileSystem` is "TYPE:SERVER", or "" if each host mounts it at `path`. */
  | { kind: 'shared'; fileSystem: string; path: string }
  /** A plugin or a block device. Nothing tells which hosts reach its files. */
  | { kind: 'driver'; name: string };

const NETWORK_TYPES = /^(nfs4?|cifs|smb3|ceph|lustre|(fuse\.)?glusterfs)$/;

/** With `node`, a folder is what that node has reported: it has no symbolic links, and may turn out to be shared. */
export function classifyStorage(mount: Mount, node?: Node): MountStorage {
  const storage = classifyAsWritten(mount);
  const entry = node && storage.kind === 'folder' ? findHostPathEntry(node, cleanPath(storage.path)) : undefined;
  if (!entry) return storage;
  const path = entry.real_path || entry.path;
  return entry.shared ? { kind: 'shared', fileSystem: '', path } : { kind: 'folder', path };
}

function classifyAsWritten({ type, source, volume_options }: Mount): MountStorage {
  if (type === 'bind') return { kind: 'folder', path: source };
  if (type === 'tmpfs') return { kind: 'memory', name: '' };
  const { name: driver = '', options = {} } = volume_options?.driver_config ?? {};
  if (driver !== '' && driver !== 'local') return { kind: 'driver', name: source };
  if (Object.keys(options).length === 0) return { kind: 'volume', name: source };

  const { device = '', o = '', type: fileSystem = '' } = options;
  const flags = o.split(',').map((flag) => flag.trim());
  if (device.startsWith('/') && (flags.includes('bind') || flags.includes('rbind')))
    return { kind: 'folder', path: device };
  if (fileSystem === 'tmpfs') return { kind: 'memory', name: source };
  if (device === '' || !NETWORK_TYPES.test(fileSystem)) return { kind: 'driver', name: source };
  // Messages name the export, so it must not have a login.
  const location = device.replace(/^(\/\/)?[^/]*@/, '$1');
  const pathIndex = location.indexOf(':/') + 1;
  const address = flags.find((flag) => flag.startsWith('addr='))?.slice('addr='.length);
  const server = address ?? location.slice(0, Math.max(pathIndex - 1, 0));
  // One export is the same files under each version of its protocol.
  const protocol = fileSystem.replace(/^nfs4$/, 'nfs').replace(/^smb3$/, 'cifs');
  return { kind: 'shared', fileSystem: `${protocol}:${server}`, path: location.slice(pathIndex) };
}

/** Returns the path of a mount that leads to a folder of the host, or undefined. */
export function findHostFolder(mount: Mount): string | undefined {
  const storage = classifyStorage(mount);
  return storage.kind === 'folder' ? storage.path : undefined;
}
