/** Translates what an engine says about a container into the terms of the history test. */
import { readlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { ContainerInspectInfo } from 'dockerode';
import { SERVICE_NAME_LABEL } from '../../engine/labels.js';
import { SHARED_ROOT, type ContainerRun, type RunMount } from '../../history/backend.js';
import { configFile, type Image } from '../images/image.js';
import { hasErrno } from '../lab/processes.js';

export type ContainerDescription = Omit<ContainerRun, 'id' | 'start' | 'end'>;

export interface HostView {
  host: string;
  /** The host's root folder, as this process reaches it. */
  root: string;
  images: readonly Image[];
  getVolumeOptions(name: string): Promise<Partial<Record<string, string>>>;
}

/** As in Linux (path_resolution(7)). */
const LINKS_MAX = 40;

export async function describeContainer(view: HostView, info: ContainerInspectInfo): Promise<ContainerDescription> {
  const { Config: config } = info;
  const image = view.images.find((each) => configFile(each).digest === info.Image);
  const listChanged = (own: string | string[] | undefined, usual: string[] = []): string[] => {
    const words = [own ?? []].flat();
    return isDeepStrictEqual(words, usual) ? [] : words;
  };
  const variables = (config.Env ?? []).map((line) => line.split(/=(.*)/s));
  return {
    host: view.host,
    service: config.Labels[SERVICE_NAME_LABEL] ?? '',
    image: image?.name ?? config.Image,
    command: [
      ...listChanged(config.Entrypoint, image?.config.Entrypoint),
      ...listChanged(config.Cmd, image?.config.Cmd),
    ],
    env: Object.fromEntries(variables.map(([name = '', value = '']) => [name, value])),
    mounts: await Promise.all(
      info.Mounts.map(async (mount): Promise<RunMount> => ({
        source: mount.Name || mount.Source,
        target: mount.Destination,
        isReadOnly: !mount.RW,
        directory: await findDirectory(view, info.Id, mount),
      })),
    ),
  };
}

async function findDirectory(
  view: HostView,
  container: string,
  mount: ContainerInspectInfo['Mounts'][number],
): Promise<string> {
  if (mount.Type === 'tmpfs') return `${view.host}:tmpfs/${container}${mount.Destination}`;
  if (!mount.Name) return locatePath(view, mount.Source);
  const { type, o = '', device } = await view.getVolumeOptions(mount.Name);
  if (type === 'tmpfs') return `${view.host}:tmpfs/${mount.Name}`;
  if (device !== undefined && /(^|,)r?bind(,|$)/.test(o)) return locatePath(view, device);
  return `${view.host}:volume/${mount.Name}`;
}

async function locatePath({ host, root }: HostView, path: string): Promise<string> {
  const real = await resolveLinks(root, path);
  if (`${real}/`.startsWith(`${SHARED_ROOT}/`)) return `shared:${real.slice(SHARED_ROOT.length) || '/'}`;
  return `${host}:${real.replace(/^\/var\/lib\/docker\/volumes\/([^/]+)\/_data(?=\/|$)/, 'volume/$1')}`;
}

/** `realpath` would follow an absolute link out of `root`, into the machine's own folders. */
async function resolveLinks(root: string, path: string): Promise<string> {
  const rest = path.split('/');
  let [real, links] = ['/', 0];
  for (let name = rest.shift(); name !== undefined; name = rest.shift()) {
    real = join(real, name);
    if (real === '/') continue;
    const target = await readlink(join(root, real)).catch((error: unknown) => {
      if (hasErrno(error, 'EINVAL', 'ENOENT', 'ENOTDIR')) return undefined;
      throw error;
    });
    if (target === undefined || ++links > LINKS_MAX) continue;
    real = target.startsWith('/') ? '/' : dirname(real);
    rest.unshift(...target.split('/'));
  }
  return real;
}
