/**
 * Parses /proc/self/mountinfo (proc_pid_mountinfo(5)), to tell whether a path is on a file system that several hosts
 * share, and whether this process runs in a container. No I/O.
 */
import { isWithin } from '../../model/host-paths/binds.js';

export interface MountEntry {
  /** The mounted folder, within its file system. */
  root: string;
  point: string;
  type: string;
  isReadOnly: boolean;
}

/**
 * File systems that several hosts mount at once. The last row lists the file systems that virtual machines get from
 * their host.
 */
const SHARED_TYPES = new Set([
  ...['nfs', 'nfs4', 'cifs', 'smb3', 'ceph', 'afs', 'lustre', 'beegfs', 'gpfs', 'gfs2', 'ocfs2', 'pvfs2', 'wekafs'],
  ...['glusterfs', 'ceph-fuse', 'juicefs', 'seaweedfs', 'mfs', 'moosefs', 'lizardfs'].map((name) => `fuse.${name}`),
  ...['sshfs', 'rclone', 's3fs', 'gcsfuse'].map((name) => `fuse.${name}`),
  ...['9p', 'virtiofs', 'vboxsf'],
]);

export function parseMountInfo(mountinfo: string): MountEntry[] {
  return mountinfo.split('\n').flatMap((line) => {
    const [, , , root, point, ...rest] = line.split(' ');
    const type = rest[rest.indexOf('-') + 1];
    if (!root || !point || !type) return [];
    const isReadOnly = rest[0]?.split(',').includes('ro') === true;
    return { root: unescapeField(root), point: unescapeField(point), type, isReadOnly };
  });
}

const unescapeField = (field: string): string =>
  field.replace(/\\([0-7]{3})/g, (_, octal: string) => String.fromCharCode(parseInt(octal, 8)));

/** `path` must contain no symbolic links. Of two mounts at the same point, the later mount hides the earlier. */
export function isOnSharedMount(path: string, mounts: readonly MountEntry[]): boolean {
  const enclosing = mounts.filter(({ point }) => isWithin(path, point));
  return SHARED_TYPES.has(enclosing.toSorted((a, b) => a.point.length - b.point.length).at(-1)?.type ?? '');
}

/** Returns the id of the container with these mounts. An engine mounts /etc/hostname from the container's folder. */
export function findContainerId(mounts: readonly MountEntry[]): string | undefined {
  const hostname = mounts.find(({ point }) => point === '/etc/hostname');
  return /\/([0-9a-f]{64})\/hostname$/.exec(hostname?.root ?? '')?.[1];
}
