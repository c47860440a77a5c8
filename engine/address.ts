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
const OWN_FOLDER_SUFFIX = '.d';

/**
 * Returns the socket where swarmd serves the Docker API: next to its control socket, unless `avoidEngineSocket` has
 * created a dedicated folder. This lets the CLI find the socket without knowing which engine the daemon uses.
 */
export function dockerSocketOf(controlSocket: string): string {
  const [own, usual] = dockerSocketsOf(controlSocket);
  return existsSync(dirname(own)) ? own : usual;
}
/** Returns both possible paths of that socket, for use on a remote host. The first applies if its folder exists. */
export const dockerSocketsOf = (controlSocket: string): [own: string, usual: string] => [
  join(controlSocket + OWN_FOLDER_SUFFIX, SOCKET_NAME),
  join(dirname(controlSocket), SOCKET_NAME),
];
/**
 * Returns the path of the read-only socket for containers. It has its own folder, because a container gets the socket's
 * whole folder mounted (docker-socket.ts), and the parent folder holds sockets with full access.
 */
export const readOnlyBeside = (dockerSocket: string): string =>
  join(dirname(dockerSocket), READ_ONLY_FOLDER, SOCKET_NAME);
export const readOnlySocketOf = (controlSocket: string): string => readOnlyBeside(dockerSocketOf(controlSocket));

/**
 * Moves swarmd's Docker API sockets to a dedicated folder if one would have the path of the engine's socket. Otherwise
 * swarmd could not listen while the engine runs, and would take over the path while the engine is stopped.
 */
export function avoidEngineSocket(engine: string, controlSocket: string): void {
  if (isOwnSocket(engine, controlSocket)) ensureFolder(controlSocket + OWN_FOLDER_SUFFIX, 0o755);
}

/** Returns the engine address in DOCKER_HOST, or undefined if the variable is unset or points at this daemon itself. */
export function engineOf(env: Readonly<Record<string, string | undefined>>, controlSocket: string): string | undefined {
  const { DOCKER_HOST: named } = env;
  return !named || isOwnSocket(named, controlSocket) ? undefined : named;
}

function isOwnSocket(addr: string, controlSocket: string): boolean {
  const path = addr.replace(/^unix:\/\//, '');
  const own = [dockerSocketOf(controlSocket), readOnlySocketOf(controlSocket)];
  return path.startsWith('/') && own.map(withoutLinks).includes(withoutLinks(path));
}

/**
 * Recognizes a Docker API socket by its file name. `control` is the control socket of the same daemon, if one exists
 * under the default name.
 */
export function asDockerSocket(path: string): { isReadOnly: boolean; control: string | undefined } | undefined {
  const real = withoutLinks(path);
  if (basename(real) !== SOCKET_NAME) return undefined;
  const isReadOnly = basename(dirname(real)) === READ_ONLY_FOLDER;
  const folder = dirname(isReadOnly ? dirname(real) : real);
  const beside = join(folder, 'swarm.sock');
  const possible = folder.endsWith(OWN_FOLDER_SUFFIX) ? [beside, folder.slice(0, -OWN_FOLDER_SUFFIX.length)] : [beside];
  return { isReadOnly, control: possible.find(existsSync) };
}

/** Resolves the symlinks in the part of the path that exists. On most hosts, /var/run is a symlink to /run. */
function withoutLinks(path: string): string {
  try {
    return realpathSync(path);
  } catch {
    return path === dirname(path) ? path : join(withoutLinks(dirname(path)), basename(path));
  }
}
