/**
 * Derives the configuration of a loader from a task. A loader is a temporary copy of the task's container that loads a
 * backup into a staging volume. It must not be able to affect the running service. No I/O.
 */
import { posix } from 'node:path';
import type { MountSettings } from 'dockerode';
import { isDefaultDockerSocket } from '../../engine/docker-socket.js';
import { swarmError } from '../../lib/errors.js';
import { withReadOnlyProjectCopies } from '../../model/project/mounts.js';
import { IDLE_COMMAND } from '../../model/volume/calls/backup.js';
import { makeTask } from '../../proto/objects.js';
import type { Mount, Task } from '../../proto/types.js';
import { pickSealingLabels } from '../dependencies/variables.js';
import type { ContainerConfig } from '../engine/engine.js';
import { BACKUP_LABEL } from './deps.js';

/**
 * Returns the task without its networks and ports, and without the mounts through which it could change the host. Files
 * that were uploaded with the stack ("project" files) are mounted as read-only copies. `volume` is the volume into
 * which the backup is loaded.
 */
export function createIsolatedTask(template: Task, id: string, volume = ''): Task {
  const task = makeTask({ ...template, id, networks: [], ports: [] });
  const { mounts, privileges, ...rest } = withReadOnlyProjectCopies(task.spec.container_spec, volume);
  const isKept = ({ type, read_only: isReadOnly, source }: Mount): boolean =>
    type !== 'bind' || (isReadOnly && !isDefaultDockerSocket(source));
  // Turn the seccomp profile back into a Buffer: the task has arrived as JSON, which has no type for bytes.
  const seccomp = privileges?.seccomp
    ? { ...privileges.seccomp, profile: Buffer.from(privileges.seccomp.profile) }
    : null;
  const container_spec = {
    ...rest,
    mounts: mounts.filter(isKept),
    privileges: privileges && { ...privileges, seccomp },
  };
  return { ...task, spec: { ...task.spec, container_spec } };
}

export interface LoaderNames {
  /** The name of the container. */
  name: string;
  nodeId: string;
  /** The service's volume that is being restored. */
  volume: string;
  /** The staging volume that is mounted in its place. */
  staging: string;
}

/**
 * Returns the loader's configuration, in which the staging volume replaces the service's volume. `config` must be that
 * of a task from `createIsolatedTask`. Throws BACKUP_NOT_LOADED if it does not mount the volume.
 */
export function buildLoaderConfig(
  config: ContainerConfig,
  { name, nodeId, volume, staging }: LoaderNames,
): ContainerConfig {
  const mounts = config.HostConfig?.Mounts ?? [];
  if (!mounts.some(({ Type, Source }) => Type === 'volume' && Source === volume))
    throw swarmError('BACKUP_NOT_LOADED', {
      why: `its service does not mount the volume ${volume}`,
    });
  const replaceMount = (mount: MountSettings): MountSettings => {
    if (mount.Type !== 'volume') return mount;
    // Every other volume is replaced by an empty anonymous volume, which is removed with the container.
    if (mount.Source !== volume) return { Type: 'volume', Source: '', Target: mount.Target };
    const { NoCopy, Subpath } = mount.VolumeOptions ?? {};
    return {
      Type: 'volume',
      Source: staging,
      Target: mount.Target,
      VolumeOptions: { NoCopy, Subpath },
    } as MountSettings;
  };
  return {
    ...config,
    name,
    // Keep only the labels that say which environment variables are secret ("sealed"). Without the service's labels, no
    // proxy sends requests to the loader, and the agent does not mistake the loader for a task.
    Labels: { ...pickSealingLabels(config.Labels ?? {}), [BACKUP_LABEL]: nodeId },
    HostConfig: {
      ...config.HostConfig,
      NetworkMode: 'none',
      Mounts: mounts.map(replaceMount),
      // If the node's memory runs out, the kernel kills this container rather than the service.
      OomScoreAdj: 1000,
      // Keep a small log, because our error messages quote the end of the container's log.
      LogConfig: { Type: 'json-file', Config: { 'max-size': '1m' } },
    },
  };
}

/** Returns the configuration of a container that only waits for exec commands. */
export const toIdleConfig = (config: ContainerConfig): ContainerConfig => ({
  ...config,
  Entrypoint: IDLE_COMMAND,
  Cmd: [],
  StopSignal: 'SIGTERM',
  Healthcheck: { Test: ['NONE'] },
});

/**
 * Translates a path in the loader to a path relative to the root of the staging volume. Returns undefined if the path
 * is not in that volume.
 */
export function findStagedPath(config: ContainerConfig, staging: string, path: string): string | undefined {
  const [innermost] = (config.HostConfig?.Mounts ?? [])
    .map((mount) => ({ mount, rest: posix.relative(mount.Target, path) }))
    .filter(({ rest }) => rest.split('/')[0] !== '..')
    .sort((a, b) => a.rest.length - b.rest.length);
  if (innermost?.mount.Source !== staging) return undefined;
  return posix.join(innermost.mount.VolumeOptions?.Subpath ?? '', innermost.rest);
}

/** Returns the command of a container's health check (`Config.Healthcheck.Test`), or undefined if it has none. */
export function parseHealthCommand([form, ...args]: readonly string[] = []): string[] | undefined {
  if (form === 'CMD') return args;
  return form === 'CMD-SHELL' ? ['/bin/sh', '-c', ...args] : undefined;
}
