/** The calls that examine the folders of a host, copy them into volumes, and restore them. */
import { posix } from 'node:path';
import { must } from '../../../lib/assert.js';
import { swarmError } from '../../../lib/errors.js';
import { isWithin } from '../../../model/host-paths/binds.js';
import { UNKNOWN_PATH_STATE } from '../../../model/host-paths/calls.js';
import type { FreezeVolume } from '../../../model/volume/calls/freeze.js';
import { contentOf, type Content } from './disk.js';
import { listMounts } from './engine.js';
import type { Folders } from './folders.js';
import { sourceOn, type Handlers } from './handlers.js';
import type { Host } from './host.js';
import { BYTES } from './vault.js';

export const folderCalls = {
  'host-paths': ({ paths }, { disk: { folders } }) => ({
    found: paths.map((path) => {
      if (!folders) return UNKNOWN_PATH_STATE;
      const content = folders.hasFiles(path) ? 'files' : folders.exists(path) ? 'empty' : 'missing';
      const real = folders.resolve(path);
      return { content, shared: folders.isShared(real), real_path: real === path ? '' : real };
    }),
  }),
  'host-sockets': ({ folders }, { disk }) => ({ withSockets: [], without: disk.folders ? folders : [] }),
  'folder-measure': ({ path }, host) => {
    requireFolder(host, path);
    return { isFile: false, bytes: BYTES, freeBytes: 1_000_000 * BYTES };
  },
  'folder-copy': async ({ path, staging, last }, host, { work }) => {
    const folders = requireFolder(host, path);
    await work(20, 300, 3_000);
    if (last) checkNoWriter(host, [path, folders.resolve(path)]);
    host.daemon?.staged.set(staging, { ...copyFolder(folders, path), isBackup: false });
    return {};
  },
  'folder-close': () => ({}),
  'folder-check': () => ({ file: '' }),
  'folder-stage': () => ({}),
  'folder-adopt': ({ staging, path, keepsExisting }, host) => {
    const folders = must(host.disk.folders, 'the folders of a host');
    const hasFiles = folders.hasFiles(path);
    if (keepsExisting && hasFiles) return { setAside: '' };
    const staged = host.daemon?.staged.get(staging);
    if (!staged) throw swarmError('VOLUME_MISSING', { name: staging });
    for (const folder of folders.listWithin(path))
      Object.assign(folder, { writes: 0n, database: undefined, schema: undefined });
    for (const [name, { writes, modified, database, schema }] of Object.entries({ '': staged, ...staged.otherFolders }))
      Object.assign(folders.create(posix.join(path, name)), { writes, modified, database, schema });
    return { setAside: hasFiles ? `${path}.old` : '' };
  },
} satisfies Partial<Handlers>;

/** Returns what a backup finds in a volume, or in the host folder that it stands for. */
export const readSource = (
  host: Host,
  { name, mark, folder }: Pick<FreezeVolume, 'name' | 'mark' | 'folder'>,
): Content =>
  folder === undefined
    ? contentOf(sourceOn(host, name, mark))
    : copyFolder(must(host.disk.folders, 'the folders of a host'), folder);

function copyFolder(folders: Folders, path: string): Content {
  const below = folders.listSubfolders(path).map(([name, folder]) => [name, contentOf(folder)] as const);
  return { ...contentOf(folders.create(path)), otherFolders: below.length > 0 ? Object.fromEntries(below) : undefined };
}

function requireFolder({ disk: { folders } }: Host, path: string): Folders {
  if (!folders?.exists(path)) throw swarmError('FOLDER_NOT_CONVERTIBLE', { path, why: 'it does not exist' });
  return folders;
}

/** Like the real node, it does not resolve the sources of the containers' mounts. */
function checkNoWriter({ engine }: Host, paths: readonly [string, string]): void {
  const writer = engine.containers.find(
    ({ state, config }) =>
      state === 'running' &&
      listMounts(config).some(
        ({ type, source, isReadOnly }) =>
          type === 'bind' && !isReadOnly && paths.some((path) => isWithin(source, path)),
      ),
  );
  if (writer) throw swarmError('FOLDER_IN_USE', { path: paths[0], writers: `the container ${writer.config.name}` });
}
