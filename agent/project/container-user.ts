/**
 * Finds the user that a container will run as. The project's files are owned by that user, so that it can use all of
 * them.
 */
import { buffer } from 'node:stream/consumers';
import { tarEntries, TYPES } from '../../engine/archives/tar-entries.js';
import type { VolumeClient } from '../volumes/engine.js';
import type { Owner } from './safe-tree.js';

const TABLE_BYTES_MAX = 1024 * 1024;
const isId = (text: string): boolean => /^\d{1,9}$/.test(text);

/**
 * Resolves "user" or "user:group", each a name or an id, as the engine does. An unknown name needs no error here, since
 * the engine rejects it at the start.
 */
export async function userOf(client: Pick<VolumeClient, 'find' | 'open'>, containerId: string): Promise<Owner> {
  const container = await client.find<{ Config: { User?: string } }>(`/containers/${containerId}/json`);
  const [user = '', group = ''] = (container?.Config.User ?? '').split(':');
  if (user === '' && group === '') return { uid: 0, gid: 0 };
  if (isId(user) && isId(group)) return { uid: Number(user), gid: Number(group) };
  const rowOf = async (path: string, key: string): Promise<string[]> =>
    (await readTable(client, containerId, path)).find((row) => row[isId(key) ? 2 : 0] === key) ?? [];
  const [, , uid = user, ownGid = ''] = await rowOf('/etc/passwd', user || '0');
  const gid = group === '' ? ownGid : isId(group) ? group : ((await rowOf('/etc/group', group))[2] ?? '');
  return { uid: isId(uid) ? Number(uid) : 0, gid: isId(gid) ? Number(gid) : 0 };
}

/** Reads a colon-separated file such as /etc/passwd from the container. Returns no rows if the image lacks the file. */
async function readTable(client: Pick<VolumeClient, 'open'>, containerId: string, path: string): Promise<string[][]> {
  const answer = await client.open('GET', `/containers/${containerId}/archive?path=${path}`, {});
  try {
    if (answer.statusCode !== 200) return [];
    for await (const { type, size, content } of tarEntries(answer)) {
      if (type !== TYPES.file || size > TABLE_BYTES_MAX) break;
      const lines = (await buffer(content)).toString().split('\n');
      return lines.map((line) => line.split(':'));
    }
    return [];
  } finally {
    answer.destroy();
  }
}
