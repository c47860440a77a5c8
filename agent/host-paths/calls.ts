/** Handles the managers' calls that ask what exists on this host at the source paths of bind mounts. */
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { EngineClient } from '../../engine/client.js';
import type { Clock } from '../../lib/clock.js';
import { UNKNOWN, type HostPathCalls } from '../../model/host-paths/calls.js';
import type { CallHandlers } from '../server/calls.js';
import { ANY_SOCKET, Looker, type Sight } from './look.js';
import { containerOf, isOnSharedMount, mountsIn, type MountEntry } from './mount-table.js';

type Engine = Pick<EngineClient, 'find'>;

export function hostPathCalls(engine: Engine, clock: Clock): CallHandlers<keyof HostPathCalls> {
  const looker = new Looker(clock);
  const searcher = new Looker(clock, ANY_SOCKET);
  let seesHost = false;
  return {
    'host-paths': async ({ paths }) => {
      seesHost ||= await hasFilesOf(engine);
      if (!seesHost) return { found: paths.map(() => UNKNOWN) };
      const sights = await looker.look(paths);
      const mounts = await ownMounts(); // afterwards: an automounter mounts on first access
      return {
        found: paths.map((path) => {
          const sight = sights.get(path);
          if (!sight) return UNKNOWN;
          const { content, real } = sight;
          return { content, shared: isOnSharedMount(real, mounts), ...(real !== path && { real_path: real }) };
        }),
      };
    },
    'host-sockets': async ({ folders }) => {
      seesHost ||= await hasFilesOf(engine);
      const sights = await searcher.look(seesHost ? folders : []);
      const having = (content: Sight['content']): string[] =>
        folders.filter((path) => sights.get(path)?.content === content);
      return { withSockets: having('special'), without: having('files') };
    },
  };
}

const ownMounts = async (): Promise<MountEntry[]> => mountsIn(await readFile('/proc/self/mountinfo', 'utf8'));

/**
 * Whether a path means the same to this process as to the engine. It does not if the engine runs elsewhere, or if
 * swarmd runs in one of its containers.
 */
async function hasFilesOf(engine: Engine): Promise<boolean> {
  const root = (await engine.find<{ DockerRootDir?: string }>('/info'))?.DockerRootDir;
  if (!root || !existsSync(join(root, 'containers'))) return false;
  const container = containerOf(await ownMounts());
  return container === undefined || !(await engine.find(`/containers/${container}/json`));
}
