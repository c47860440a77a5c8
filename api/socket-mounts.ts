/**
 * Rewrites the mounts of a new container that mounts Docker's socket, so that it gets the API of swarmd (this daemon)
 * at that path. swarmd recreates its socket at each start, which would break a mount of the socket file. So the
 * container mounts the socket's folder instead, and gets a symlink at the expected path (see engine/docker-socket.ts).
 */
import {
  isDefaultDockerSocket,
  createLinkArchive,
  planSocketAccess,
  type ContainerMount,
  type SocketLink,
} from '../engine/docker-socket.js';
import type { EngineClient, EngineReply } from '../engine/client.js';

interface MountBody {
  Type?: string;
  Source?: string;
  Target?: string;
  ReadOnly?: boolean;
}

/** The part of `POST /containers/create` that defines mounts. */
export interface HostConfigMounts {
  Binds?: string[] | null;
  Mounts?: MountBody[] | null;
  Tmpfs?: Record<string, string> | null;
  ReadonlyRootfs?: boolean;
}

const parseBind = (text: string): ContainerMount => {
  const [source = '', target = ''] = text.split(':');
  return { source, target };
};

/**
 * Changes `hostConfig` so that the container reaches the API at the sockets that it mounts. `socket` is the host path
 * of swarmd's socket. Returns the symlinks that the container needs for that, or undefined if nothing had to change.
 */
export function rewriteSocketMounts(hostConfig: HostConfigMounts, socket: string): SocketLink[] | undefined {
  const { Binds, Mounts, Tmpfs, ReadonlyRootfs: isReadOnly = false } = hostConfig;
  const mounts = [
    ...(Binds ?? []).map(parseBind),
    ...(Mounts ?? []).map(({ Type, Source: source = '', Target: target = '', ReadOnly = false }) => ({
      source,
      target,
      isMemory: Type === 'tmpfs' && !ReadOnly,
    })),
    ...Object.keys(Tmpfs ?? {}).map((target) => ({ source: '', target, isMemory: true })),
  ];
  const { links, folders } = planSocketAccess({ isReadOnly, mounts }, socket);
  if (folders.length === 0) return undefined;
  /** Whether the mount at this target stays. A mount is dropped if a symlink takes its place. */
  const isKept = (target: string): boolean => !links.some(({ path }) => path === target);
  // After a reboot, the engine may start the container before swarmd has created its folder. With `Binds`, unlike
  // `Mounts`, the engine creates the missing folder.
  const binds = folders.map(({ source, target }) => `${source}:${target}:ro`);
  hostConfig.Binds = [...(Binds ?? []).filter((text) => isKept(parseBind(text).target)), ...binds];
  if (Mounts) hostConfig.Mounts = Mounts.filter(({ Target = '' }) => isKept(Target));
  return links;
}

/** Whether the engine listens at Docker's default socket path. If not, that path may belong to another program. */
export const usesDockerSocket = ({ addr }: Pick<EngineClient, 'addr'>): boolean =>
  isDefaultDockerSocket(addr.replace('unix://', ''));

/**
 * Writes the symlinks into a new container, and returns the response for the client. If the engine rejects them,
 * removes the container and returns the engine's error.
 */
export async function writeSocketLinks(
  engine: Pick<EngineClient, 'fetch'>,
  createReply: EngineReply,
  links: readonly SocketLink[],
): Promise<EngineReply> {
  const { Id: id } = JSON.parse(createReply.bytes.toString()) as { Id: string };
  const body = await createLinkArchive(links);
  const archiveReply = await engine.fetch('PUT', `/containers/${id}/archive?path=%2F`, { body });
  if (archiveReply.status === 200) return createReply;
  await engine.fetch('DELETE', `/containers/${id}?v=1`);
  return archiveReply;
}
