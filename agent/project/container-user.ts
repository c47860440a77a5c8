/**
 * Finds the user that a container will run as. The files that a deploy uploads for the container's mounts are given to
 * that user, so that it can use all of them.
 */
import { buffer } from 'node:stream/consumers';
import { readTarEntries, ENTRY_TYPES } from '../../engine/archives/tar-entries.js';
import type { VolumeClient } from '../volumes/engine.js';
import type { FileOwnerIds } from './safe-tree.js';

const ACCOUNT_FILE_BYTES_MAX = 1024 * 1024;
const isNumericId = (text: string): boolean => /^\d{1,9}$/.test(text);

/**
 * Resolves "user" or "user:group", each a name or an id, as the engine does. An unknown name yields id 0. It needs no
 * error here, since the engine rejects it when the container starts.
 */
export async function resolveContainerUser(
  client: Pick<VolumeClient, 'find' | 'open'>,
  containerId: string,
): Promise<FileOwnerIds> {
  const container = await client.find<{ Config: { User?: string } }>(`/containers/${containerId}/json`);
  const [user = '', group = ''] = (container?.Config.User ?? '').split(':');
  if (user === '' && group === '') return { uid: 0, gid: 0 };
  if (isNumericId(user) && isNumericId(group)) return { uid: Number(user), gid: Number(group) };
  /** Finds an account by its name (column 0) or its numeric id (column 2). */
  const findRow = async (path: string, key: string): Promise<string[]> =>
    (await readAccountFile(client, containerId, path)).find((row) => row[isNumericId(key) ? 2 : 0] === key) ?? [];
  const [, , uid = user, primaryGid = ''] = await findRow('/etc/passwd', user || '0');
  const gid = group === '' ? primaryGid : isNumericId(group) ? group : ((await findRow('/etc/group', group))[2] ?? '');
  return { uid: isNumericId(uid) ? Number(uid) : 0, gid: isNumericId(gid) ? Number(gid) : 0 };
}

/** Reads a colon-separated file such as /etc/passwd from the container. Returns no rows if the image lacks the file. */
async function readAccountFile(
  client: Pick<VolumeClient, 'open'>,
  containerId: string,
  path: string,
): Promise<string[][]> {
  const response = await client.open('GET', `/containers/${containerId}/archive?path=${path}`, {});
  try {
    if (response.statusCode !== 200) return [];
    for await (const { type, size, content } of readTarEntries(response)) {
      if (type !== ENTRY_TYPES.file || size > ACCOUNT_FILE_BYTES_MAX) break;
      const lines = (await buffer(content)).toString().split('\n');
      return lines.map((line) => line.split(':'));
    }
    return [];
  } finally {
    response.destroy();
  }
}
