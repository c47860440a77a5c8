/**
 * Decides which bind mounts an isolated copy of a stack (`stack restore --as` or `--test`) may keep. The copy must not
 * be able to contact the original stack through a Unix socket, and a read-only mount would not prevent that. Pure.
 */
import { findHostFolder } from '../../../model/directories/storage.js';
import { isUserPath, isWithin } from '../../../model/host-paths/binds.js';
import { isJob } from '../../../model/service/mode.js';
import type { Mount, Service, ServiceSpec } from '../../../proto/types.js';

/**
 * What the nodes have at a bind mount's host path, the most dangerous kind first. A `folder` currently contains no
 * socket.
 */
export const BIND_KINDS = ['socket', 'unknown', 'folder', 'file', 'missing'] as const;
export type BindKind = (typeof BIND_KINDS)[number];

/** Keyed by the source path of a mount. A path without an entry is `unknown`. */
export type BindKinds = ReadonlyMap<string, BindKind>;

export const getBindMounts = ({ task_template }: ServiceSpec): Mount[] =>
  task_template.container_spec.mounts.filter(({ type }) => type === 'bind');

/**
 * Returns why the copy of the service may not mount `source`, or undefined if it may. `services` are all services of
 * the original stack. Of the system's paths (those that fail `isUserPath`), only non-sockets under /etc and /usr are
 * allowed.
 */
export function findWithholdReason(
  source: string,
  serviceName: string,
  services: readonly Service[],
  kinds: BindKinds,
): string | undefined {
  if (!isUserPath(source))
    return /^\/(etc|usr)\/(?!.*\.sock(et)?$)/.test(source) ? undefined : 'it is a socket or belongs to the system';
  const kind = kinds.get(source) ?? 'unknown';
  if (kind === 'socket') return 'a socket or a named pipe there may lead to the original';
  if (kind === 'unknown') return 'not all nodes could search it for sockets';
  if (kind === 'file') return undefined;
  // Also refuse a path that another service mounts writable. That service may be a server that is stopped or
  // restarting, and so has no socket that the search could find.
  const isWritableOverlap = (mount: Mount): boolean => {
    const path = findHostFolder(mount) ?? '';
    return (
      !mount.read_only &&
      isUserPath(path) &&
      kinds.get(path) !== 'file' &&
      (isWithin(path, source) || isWithin(source, path))
    );
  };
  const server = services.find(
    ({ spec }) =>
      spec.name !== serviceName && !isJob(spec) && spec.task_template.container_spec.mounts.some(isWritableOverlap),
  );
  return server && `${server.spec.name} mounts it writable, and may create a socket there`;
}
