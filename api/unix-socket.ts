/** Creates the Unix sockets of swarmd's Docker API, with the same permissions as Docker's own socket. */
import { chmod, chown, mkdir, readFile } from 'node:fs/promises';
import type { Server } from 'node:http';
import { dirname } from 'node:path';
import { startListening, removeStaleSocket } from '../proto/rpc/listener.js';

/** The group of Docker's own socket. Its members may open ours too, which makes them root on every node. */
const DOCKER_GROUP = 'docker';
const SOCKET_MODE = 0o660;

/** Creates the folder of a socket if it is missing. All users may enter it: the socket's own mode restricts access. */
export async function ensureSocketFolder(path: string): Promise<void> {
  const createdPath = await mkdir(dirname(path), { recursive: true });
  if (createdPath !== undefined) await chmod(dirname(path), 0o755);
}

/** Listens at the path, and creates its folder if it is missing. Throws ADDRESS_IN_USE. */
export async function listenUnix(server: Server, path: string): Promise<void> {
  await ensureSocketFolder(path);
  await removeStaleSocket(path);
  await startListening(server, { path }, path);
  await chmod(path, SOCKET_MODE);
  await shareWithDockerGroup(path);
}

/** Gives the socket to the `docker` group, if the host has that group. */
export async function shareWithDockerGroup(path: string): Promise<void> {
  const group = findDockerGroupId(await readFile('/etc/group', 'utf8'));
  if (group !== undefined && process.getuid?.() === 0) await chown(path, 0, group);
}

/** Finds the group in the text of /etc/group. Returns undefined if there is none. */
export function findDockerGroupId(groups: string): number | undefined {
  const groupLine = groups.split('\n').find((line) => line.startsWith(`${DOCKER_GROUP}:`));
  const id = groupLine?.split(':')[2];
  return id === undefined || !/^\d+$/.test(id) ? undefined : Number(id);
}
