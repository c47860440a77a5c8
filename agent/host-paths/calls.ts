/**
 * Handles the managers' calls that ask what exists on this host at the source paths of bind mounts. For each path,
 * `host-paths` returns its `content` (such as missing, empty or files), and whether it is on a file system that several
 * hosts share, such as NFS. `host-sockets` sorts folders into those that contain a socket or named pipe ('special') and
 * those that do not ('files').
 */
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { EngineClient } from '../../engine/client.js';
import type { Clock } from '../../lib/clock.js';
import { UNKNOWN_PATH_STATE, type HostPathCalls } from '../../model/host-paths/calls.js';
import type { NodeCallHandlers } from '../server/calls.js';
import { followLinks, isBelowAny } from '../shared-folders/links.js';
import { SOCKET_PROBE, PathInspector, type PathInspection } from './path-inspector.js';
import { findContainerId, isOnSharedMount, parseMountInfo, type MountEntry } from './mount-table.js';

type EngineReader = Pick<EngineClient, 'find'>;

export function createHostPathHandlers(
  engine: EngineReader,
  clock: Clock,
  listSharedFolders: () => readonly string[] = () => [],
): NodeCallHandlers<keyof HostPathCalls> {
  const contentInspector = new PathInspector(clock);
  const socketInspector = new PathInspector(clock, SOCKET_PROBE);
  const seesEngineFiles = createFilesystemCheck(engine);
  return {
    'host-paths': async ({ paths }) => {
      if (!(await seesEngineFiles())) return { found: paths.map(() => UNKNOWN_PATH_STATE) };
      const results = await contentInspector.inspect(paths);
      for (const path of results.keys())
        if (await hasPlantedLink(path, listSharedFolders())) results.set(path, { content: 'special', realPath: path });
      const mounts = await readOwnMounts(); // afterwards: an automounter mounts on first access
      return {
        found: paths.map((path) => {
          const result = results.get(path);
          if (!result) return UNKNOWN_PATH_STATE;
          const { content, realPath } = result;
          return {
            content,
            shared: isOnSharedMount(realPath, mounts),
            ...(realPath !== path && { real_path: realPath }),
          };
        }),
      };
    },
    'host-sockets': async ({ folders }) => {
      const results = await socketInspector.inspect((await seesEngineFiles()) ? folders : []);
      const listWithContent = (content: PathInspection['content']): string[] =>
        folders.filter((path) => results.get(path)?.content === content);
      return { withSockets: listWithContent('special'), without: listWithContent('files') };
    },
  };
}

/** The role `deploy` must not learn what is behind a link that it has put into a shared folder. */
async function hasPlantedLink(path: string, sharedFolders: readonly string[]): Promise<boolean> {
  if (!isBelowAny(path, sharedFolders)) return false;
  const [result] = await Promise.allSettled([followLinks(path)]);
  const links = result.status === 'fulfilled' ? result.value?.links : undefined;
  return links?.some((link) => isBelowAny(link, sharedFolders)) ?? true;
}

/** Returns a function that says whether this process sees the same files as the engine. It remembers a yes. */
export function createFilesystemCheck(engine: EngineReader): () => Promise<boolean> {
  let isSame = false;
  return async () => (isSame ||= await sharesFilesystemWithEngine(engine));
}

const readOwnMounts = async (): Promise<MountEntry[]> => parseMountInfo(await readFile('/proc/self/mountinfo', 'utf8'));

/**
 * Whether a path means the same to this process as to the engine. It does not if the engine runs elsewhere, or if
 * swarmd runs in one of its containers.
 */
async function sharesFilesystemWithEngine(engine: EngineReader): Promise<boolean> {
  const root = (await engine.find<{ DockerRootDir?: string }>('/info'))?.DockerRootDir;
  if (!root || !existsSync(join(root, 'containers'))) return false;
  const container = findContainerId(await readOwnMounts());
  return container === undefined || !(await engine.find(`/containers/${container}/json`));
}
