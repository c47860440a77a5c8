/**
 * Plans how a container that mounts a Docker API socket reaches swarmd. A container that mounts Docker's default socket
 * expects the swarm's API there, as in Docker Swarm. Here, the node's daemon (swarmd) serves that API, not the
 * container engine.
 *
 * swarmd recreates its sockets at each start, which would break a bind mount of the socket file. Instead, the container
 * gets the socket's folder, and a symlink to the socket at the expected path. Where no symlink can be written, the
 * container keeps its mount, and swarmd mounts the current socket over it while the container runs
 * (api/mounted-sockets.ts).
 */
import { basename, dirname } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { pack } from 'tar-stream';
import { toReadOnlySocketPath } from './address.js';
import { swarmError } from '../lib/errors.js';
import { limits } from '../lib/limits.js';

/** Where the folder with swarmd's socket is mounted in containers that get a symlink. */
const SOCKET_FOLDER_FOR_SYMLINKS = '/run/swarm-docker-api';
/**
 * Where that folder is mounted in containers that keep their mount. It is not below /run, because a tmpfs at /var/run
 * would hide it in images where /var/run is a symlink to /run.
 */
const SOCKET_FOLDER_FOR_BIND_MOUNTS = '/var/lib/swarm-docker-api';

/** On current hosts and in most images, /var/run is a symlink to /run. */
const RUN_FOLDERS = ['/run', '/var/run'];
const normalizeRunPath = (path: string): string => path.replace(/^\/var\/run\//, '/run/');

export const isDefaultDockerSocket = (path: string): boolean => normalizeRunPath(path) === '/run/docker.sock';

export interface ContainerMount {
  source: string;
  target: string;
  /** Whether it is a writable tmpfs. */
  isMemory?: boolean;
}

interface ContainerFileSystem {
  /** Whether the root file system is read-only. */
  isReadOnly: boolean;
  mounts: readonly ContainerMount[];
}

export interface SocketLink {
  /** Where the container expects a socket. */
  path: string;
  /** The symlink's target: the path of swarmd's socket in the container. */
  to: string;
}

export interface SocketPlan {
  /** Symlinks that replace the mounts at their paths. */
  links: SocketLink[];
  /** Mounts to add: the folders with the sockets. */
  folders: ContainerMount[];
}

/** Returns which of swarmd's two sockets (full access or read-only) a mount with this source stands for, if any. */
function findSwarmdSocket(source: string, fullAccessSocket: string): string | undefined {
  const path = normalizeRunPath(source);
  if (isDefaultDockerSocket(path) || path === normalizeRunPath(fullAccessSocket)) return fullAccessSocket;
  const readOnly = toReadOnlySocketPath(fullAccessSocket);
  return path === normalizeRunPath(readOnly) ? readOnly : undefined;
}

/** Returns the path of one of swarmd's sockets inside a container, given the mount point of its folder. */
const toContainerPath = (folder: string, swarmdSocket: string, fullAccessSocket: string): string =>
  `${folder}${swarmdSocket === fullAccessSocket ? '' : '-read-only'}/${basename(swarmdSocket)}`;

/**
 * For a container that keeps its bind mount of `source`: returns the path, inside that container, of the socket on
 * which swarmd listens now.
 */
export function findCurrentSocketPath(source: string, fullAccessSocket: string): string | undefined {
  const swarmdSocket = findSwarmdSocket(source, fullAccessSocket);
  return swarmdSocket && toContainerPath(SOCKET_FOLDER_FOR_BIND_MOUNTS, swarmdSocket, fullAccessSocket);
}

/**
 * Plans the symlinks and folder mounts. If another mount would hide them, nothing is planned, and the container keeps
 * the mount that it asked for. It then reaches the engine's own socket, or a socket of swarmd that stops working when
 * swarmd restarts. Throws INVALID_FIELD.
 */
export function planSocketAccess({ isReadOnly, mounts }: ContainerFileSystem, fullAccessSocket: string): SocketPlan {
  const plan: SocketPlan = { links: [], folders: [] };
  let socketMountCount = 0;
  for (const mount of mounts) {
    const swarmdSocket = findSwarmdSocket(mount.source, fullAccessSocket);
    if (swarmdSocket === undefined) continue;
    if (++socketMountCount > limits.socket_mounts_max)
      throw swarmError('INVALID_FIELD', {
        field: 'mount target',
        value: mount.target,
        expected: `a container can mount the API's socket at most ${limits.socket_mounts_max} times`,
      });
    const otherMounts = mounts.filter(({ target }) => target !== mount.target);
    const parentMounts = otherMounts.filter(({ target }) => hidesPath(target, mount.target));
    const canUseSymlink = !isReadOnly && parentMounts.length === 0;
    const containerPath = toContainerPath(
      canUseSymlink ? SOCKET_FOLDER_FOR_SYMLINKS : SOCKET_FOLDER_FOR_BIND_MOUNTS,
      swarmdSocket,
      fullAccessSocket,
    );
    const isHidden = [...parentMounts, ...otherMounts.filter(({ target }) => hidesPath(target, containerPath))].some(
      ({ isMemory }) => !isMemory,
    );
    if (isHidden) continue;
    if (canUseSymlink) plan.links.push({ path: mount.target, to: containerPath });
    const folder = { source: dirname(swarmdSocket), target: dirname(containerPath) };
    if (!plan.folders.some(({ target }) => target === folder.target)) plan.folders.push(folder);
  }
  return plan;
}

/** Whether a mount at `folder` hides the path. */
function hidesPath(folder: string, path: string): boolean {
  const names = RUN_FOLDERS.includes(folder) ? RUN_FOLDERS : [folder];
  return names.some((name) => path === name || path.startsWith(`${name}/`));
}

/** Creates a tar archive with the symlinks, to unpack at the root of a container's file system. */
export async function createLinkArchive(links: readonly SocketLink[]): Promise<Buffer> {
  const archive = pack();
  for (const { path, to } of links) archive.entry({ name: path.slice(1), type: 'symlink', linkname: to });
  archive.finalize();
  return buffer(archive);
}
