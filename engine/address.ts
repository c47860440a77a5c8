/**
 * Locates the Unix sockets on which swarmd serves the Docker API, and keeps them apart from the container engine's own
 * socket. Their paths derive from that of the control socket, on which swarmd serves the `swarm` CLI.
 */
import { existsSync, realpathSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { ensureFolder } from '../lib/files.js';

export const DEFAULT_ENGINE = 'unix:///var/run/docker.sock';

const SOCKET_NAME = 'docker.sock';
const READ_ONLY_FOLDER = 'read-only';
const DEDICATED_FOLDER_SUFFIX = '.d';

/**
 * Returns the path of the socket where swarmd serves the Docker API: next to its control socket, unless
 * `avoidEngineSocket` has created a dedicated folder. The CLI only checks whether that folder exists, so it need not
 * know which engine the daemon uses.
 */
export function getDockerSocketPath(controlSocket: string): string {
  const [dedicated, usual] = listDockerSocketCandidates(controlSocket);
  return existsSync(dirname(dedicated)) ? dedicated : usual;
}
/**
 * Returns both possible paths of the Docker API socket: in the dedicated folder, and next to the control socket. It
 * reads no files, so it also works for a remote host. The first path applies if its folder exists.
 */
export const listDockerSocketCandidates = (controlSocket: string): [own: string, usual: string] => [
  join(controlSocket + DEDICATED_FOLDER_SUFFIX, SOCKET_NAME),
  join(dirname(controlSocket), SOCKET_NAME),
];
/**
 * Returns the path of the read-only socket for containers. It has its own folder, because a container gets the socket's
 * whole folder mounted, and the parent folder holds sockets with full access.
 */
export const toReadOnlySocketPath = (dockerSocket: string): string =>
  join(dirname(dockerSocket), READ_ONLY_FOLDER, SOCKET_NAME);
export const getReadOnlySocketPath = (controlSocket: string): string =>
  toReadOnlySocketPath(getDockerSocketPath(controlSocket));

/**
 * Moves swarmd's Docker API sockets to a dedicated folder if one would have the path of the engine's socket. Otherwise
 * swarmd could not listen while the engine runs, and would take over the path while the engine is stopped.
 */
export function avoidEngineSocket(engine: string, controlSocket: string): void {
  if (isSwarmdDockerSocket(engine, controlSocket)) ensureFolder(controlSocket + DEDICATED_FOLDER_SUFFIX, 0o755);
}

/** Returns the engine address in DOCKER_HOST, or undefined if the variable is unset or points at this daemon itself. */
export function findEngineInEnv(
  env: Readonly<Record<string, string | undefined>>,
  controlSocket: string,
): string | undefined {
  const { DOCKER_HOST: dockerHost } = env;
  return !dockerHost || isSwarmdDockerSocket(dockerHost, controlSocket) ? undefined : dockerHost;
}

/** Whether the address is one of the two sockets on which swarmd serves the Docker API. */
function isSwarmdDockerSocket(addr: string, controlSocket: string): boolean {
  const path = addr.replace(/^unix:\/\//, '');
  const ownSockets = [getDockerSocketPath(controlSocket), getReadOnlySocketPath(controlSocket)];
  return path.startsWith('/') && ownSockets.map(resolveSymlinks).includes(resolveSymlinks(path));
}

/**
 * Recognizes a Docker API socket by its file name. `control` is the control socket of the same daemon, if one exists
 * under the default name.
 */
export function identifyDockerSocket(path: string): { isReadOnly: boolean; control: string | undefined } | undefined {
  const realPath = resolveSymlinks(path);
  if (basename(realPath) !== SOCKET_NAME) return undefined;
  const isReadOnly = basename(dirname(realPath)) === READ_ONLY_FOLDER;
  const folder = dirname(isReadOnly ? dirname(realPath) : realPath);
  const sibling = join(folder, 'swarm.sock');
  const candidates = folder.endsWith(DEDICATED_FOLDER_SUFFIX)
    ? [sibling, folder.slice(0, -DEDICATED_FOLDER_SUFFIX.length)]
    : [sibling];
  return { isReadOnly, control: candidates.find(existsSync) };
}

/** Resolves the symlinks in the part of the path that exists. On most hosts, /var/run is a symlink to /run. */
function resolveSymlinks(path: string): string {
  try {
    return realpathSync(path);
  } catch {
    return path === dirname(path) ? path : join(resolveSymlinks(dirname(path)), basename(path));
  }
}
