/** Finds the database servers among the containers of the engines. */
import { posix } from 'node:path';
import { SERVICE_NAME_LABEL } from '../../../engine/labels.js';
import { must } from '../../../lib/assert.js';
import { isWithin } from '../../../model/host-paths/binds.js';
import type { Content } from '../host/disk.js';
import { listMounts, type ContainerMount } from '../host/engine.js';
import type { Host } from '../host/host.js';
import type { Container } from '../postgres/programs.js';
import type { Server } from './project.js';

export interface RunningServer {
  readonly host: Host;
  readonly container: Container;
  readonly service: string;
  readonly mount: ContainerMount;
  /** The name of the volume, or the real path of the folder. */
  readonly location: string;
  /** The same object for all servers on one directory. */
  readonly directory: Content;
}

export const getServiceName = ({ labels }: Container): string => labels[SERVICE_NAME_LABEL] ?? '';

/** A container is a server if it runs the image's own command, and can write to its data directory. */
export function findServers(host: Host, { images, dataPath }: Server): RunningServer[] {
  return host.engine.containers.flatMap((container) => {
    const { state, config } = container;
    if (state !== 'running' || !images.includes(config.Image) || config.Cmd?.length) return [];
    const path = config.Env?.find((entry) => entry.startsWith('PGDATA='))?.slice('PGDATA='.length) ?? dataPath;
    const mount = listMounts(config).find(({ target }) => isWithin(path, target));
    if (!mount || mount.isReadOnly) return [];
    const server = { host, container, mount, service: getServiceName(container) };
    if (mount.type === 'volume') return { ...server, location: mount.source, directory: host.disk.mount(mount.source) };
    const folders = must(host.disk.folders, 'the folders of a host');
    const location = folders.resolve(posix.join(mount.source, posix.relative(mount.target, path)));
    return { ...server, location, directory: folders.create(location) };
  });
}

export const describeServer = ({ service, location, host }: RunningServer): string =>
  `${service} on ${host.hostname}:${location}`;
