import { existsSync, realpathSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { ensureFolder } from '../lib/files.js';

export const DEFAULT_ENGINE = 'unix:///var/run/docker.sock';

const SOCKET_NAME = 'docker.sock';
const READ_ONLY_FOLDER = 'read-only';
const OWN_FOLDER_SUFFIX = '.d';

/**
 * Returns the socket where swarmd serves the Docker API: next to its control socket, unless `avoidEngineSocket` has
 * created a folder for it. So the command finds it without knowing the daemon's engine.
 */
export function dockerSocketOf(controlSocket: string): string {
  const [own, usual] = dockerSocketsOf(controlSocket);
  return existsSync(dirname(own)) ? own : usual;
}
/** Returns both places, for another host. The first counts if its folder exists. */
export const dockerSocketsOf = (controlSocket: string): [own: string, usual: string] => [
  join(controlSocket + OWN_FOLDER_SUFFIX, SOCKET_NAME),
  join(dirname(controlSocket), SOCKET_NAME),
];
/**
 * Returns the read-only socket for containers. It has its own folder, because containers get the whole folder of a
 * socket (docker-socket.ts), and the folder above contains sockets that allow everything.
 */
export const readOnlyBeside = (dockerSocket: string): string =>
  join(dirname(dockerSocket), READ_ONLY_FOLDER, SOCKET_NAME);
export const readOnlySocketOf = (controlSocket: string): string => readOnlyBeside(dockerSocketOf(controlSocket));

/**
 * Moves swarmd's sockets of the Docker API to their own folder if one would be the engine's socket. Otherwise swarmd
 * could not listen while the engine runs, and would take its place while it does not.
 */
export function avoidEngineSocket(engine: string, controlSocket: string): void {
  if (isOwnSocket(engine, controlSocket)) ensureFolder(controlSocket + OWN_FOLDER_SUFFIX, 0o755);
}

/** Returns the engine in DOCKER_HOST. Returns undefined if there is none, or if it is the calling daemon itself. */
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
 * Recognizes a socket of the Docker API by its name. `control`: the control socket that belongs to it, if there is one
 * with the usual name.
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

/** Follows the links in the part of the path that exists. On most hosts, /var/run is a link to /run. */
function withoutLinks(path: string): string {
  try {
    return realpathSync(path);
  } catch {
    return path === dirname(path) ? path : join(withoutLinks(dirname(path)), basename(path));
  }
}
