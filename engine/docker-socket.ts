/**
 * Plans how a container that mounts a Docker API socket reaches swarmd. A container that mounts Docker's default socket
 * expects the swarm's API there, as in Docker Swarm. Here, swarmd serves that API, not the engine.
 *
 * swarmd recreates its sockets at each start, which would break a bind mount of the socket file. Instead, the container
 * gets the socket's folder, and a symlink to the socket at the expected path. Where no symlink can be written, the
 * container keeps its mount, and swarmd mounts the current socket over it while the container runs
 * (api/mounted-sockets.ts).
 */
import { basename, dirname } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { pack } from 'tar-stream';
import { readOnlyBeside } from './address.js';
import { swarmError } from '../lib/errors.js';
import { limits } from '../lib/limits.js';

/** Where the folder with swarmd's socket is mounted in containers that get a symlink. */
const LINKED_FOLDER = '/run/swarm-docker-api';
/**
 * Where that folder is mounted in containers that keep their mount. It is not below /run, because a tmpfs at /var/run
 * would hide it in images where /var/run is a symlink to /run.
 */
const MOUNTED_FOLDER = '/var/lib/swarm-docker-api';

/** On current hosts and in most images, /var/run is a symlink to /run. */
const FOLDERS = ['/run', '/var/run'];
const withoutLink = (path: string): string => path.replace(/^\/var\/run\//, '/run/');

export const isDockersSocket = (path: string): boolean => withoutLink(path) === '/run/docker.sock';

export interface Mounted {
  source: string;
  target: string;
  /** Whether it is a writable tmpfs. */
  isMemory?: boolean;
}

interface Files {
  /** Whether the root file system is read-only. */
  isReadOnly: boolean;
  mounts: readonly Mounted[];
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
  folders: Mounted[];
}

/** Returns which of swarmd's sockets a mount with this source stands for. `mainSocket` is the one with full access. */
function socketBehind(source: string, socket: string): string | undefined {
  const path = withoutLink(source);
  if (isDockersSocket(path) || path === withoutLink(socket)) return socket;
  const readOnly = readOnlyBeside(socket);
  return path === withoutLink(readOnly) ? readOnly : undefined;
}

/** Returns the path of one of swarmd's sockets inside a container, given the mount point of its folder. */
const seenAt = (folder: string, own: string, socket: string): string =>
  `${folder}${own === socket ? '' : '-read-only'}/${basename(own)}`;

/** Returns the path of swarmd's current socket inside a container that keeps its mount with this source. */
export function currentSocket(source: string, socket: string): string | undefined {
  const own = socketBehind(source, socket);
  return own && seenAt(MOUNTED_FOLDER, own, socket);
}

/**
 * Plans the symlinks and folder mounts. If another mount would hide them, the container just keeps the mount that it
 * asked for: the engine's own socket, or a socket that stops working when swarmd restarts. Throws INVALID_FIELD.
 */
export function planSockets({ isReadOnly, mounts }: Files, socket: string): SocketPlan {
  const plan: SocketPlan = { links: [], folders: [] };
  let count = 0;
  for (const mount of mounts) {
    const own = socketBehind(mount.source, socket);
    if (own === undefined) continue;
    if (++count > limits.socket_mounts_max)
      throw swarmError('INVALID_FIELD', {
        field: 'mount target',
        value: mount.target,
        expected: `a container can mount the API's socket at most ${limits.socket_mounts_max} times`,
      });
    const others = mounts.filter(({ target }) => target !== mount.target);
    const above = others.filter(({ target }) => hides(target, mount.target));
    const isLinked = !isReadOnly && above.length === 0;
    const to = seenAt(isLinked ? LINKED_FOLDER : MOUNTED_FOLDER, own, socket);
    const isHidden = [...above, ...others.filter(({ target }) => hides(target, to))].some(({ isMemory }) => !isMemory);
    if (isHidden) continue;
    if (isLinked) plan.links.push({ path: mount.target, to });
    const folder = { source: dirname(own), target: dirname(to) };
    if (!plan.folders.some(({ target }) => target === folder.target)) plan.folders.push(folder);
  }
  return plan;
}

/** Whether a mount at `folder` hides the path. */
function hides(folder: string, path: string): boolean {
  const names = FOLDERS.includes(folder) ? FOLDERS : [folder];
  return names.some((name) => path === name || path.startsWith(`${name}/`));
}

/** Creates a tar archive with the symlinks, to unpack at the root of a container's file system. */
export async function linkArchive(links: readonly SocketLink[]): Promise<Buffer> {
  const archive = pack();
  for (const { path, to } of links) archive.entry({ name: path.slice(1), type: 'symlink', linkname: to });
  archive.finalize();
  return buffer(archive);
}
