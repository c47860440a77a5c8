/** A local socket of the Docker API, with the permissions of Docker's own. */
import { chmod, chown, mkdir, readFile } from 'node:fs/promises';
import type { Server } from 'node:http';
import { dirname } from 'node:path';
import { listening, removeStaleSocket } from '../proto/rpc/listener.js';

/** The group of Docker's own socket. Its members may open ours too, which makes them root on every node. */
const GROUP = 'docker';
const MODE = 0o660;

/** Creates the folder of a socket if it is missing. All users may enter it: the socket's own mode restricts access. */
export async function makeFolder(path: string): Promise<void> {
  const made = await mkdir(dirname(path), { recursive: true });
  if (made !== undefined) await chmod(dirname(path), 0o755);
}

/** Listens at the path, and creates its folder if it is missing. Throws ADDRESS_IN_USE. */
export async function listenUnix(server: Server, path: string): Promise<void> {
  await makeFolder(path);
  await removeStaleSocket(path);
  await listening(server, { path }, path);
  await chmod(path, MODE);
  await shareWithGroup(path);
}

/** Gives the socket to the `docker` group, if the host has that group. */
export async function shareWithGroup(path: string): Promise<void> {
  const group = groupId(await readFile('/etc/group', 'utf8'));
  if (group !== undefined && process.getuid?.() === 0) await chown(path, 0, group);
}

/** Finds the group in the text of /etc/group. Returns undefined if there is none. */
export function groupId(groups: string): number | undefined {
  const found = groups.split('\n').find((line) => line.startsWith(`${GROUP}:`));
  const id = found?.split(':')[2];
  return id === undefined || !/^\d+$/.test(id) ? undefined : Number(id);
}
