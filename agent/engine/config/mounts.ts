/**
 * Converts a task's mounts to the engine's options: bind mounts, volumes and tmpfs. The "legacy" form of a bind is the
 * string "source:target:options" in `Binds`.
 */
import type Docker from 'dockerode';
import { planSocketAccess, type SocketPlan } from '../../../engine/docker-socket.js';
import { makeMount } from '../../../proto/blank.js';
import type { ContainerSpec, Mount } from '../../../proto/types.js';
import { isVersionAtLeast } from '../../../engine/versions.js';
import { omitEmpty } from './omit-empty.js';

/** A file on this host that a container can read at `target`. */
export interface FileMount {
  source: string;
  target: string;
}

/** Unlike dockerode's type, this type includes newer options. They are optional, since the engine has defaults. */
interface EngineMount {
  Type: string;
  Source?: string;
  Target: string;
  ReadOnly: boolean;
  Consistency?: string;
  BindOptions?: {
    Propagation?: string;
    NonRecursive?: boolean;
    CreateMountpoint?: boolean;
    ReadOnlyNonRecursive?: boolean;
    ReadOnlyForceRecursive?: boolean;
  };
  VolumeOptions?: {
    NoCopy?: boolean;
    Labels?: Record<string, string>;
    DriverConfig?: { Name: string; Options: Record<string, string> };
    Subpath?: string;
  };
  TmpfsOptions?: { SizeBytes?: number; Mode?: number };
}

/** Before this API version, engines create a missing host folder only for legacy binds. */
const CREATE_MOUNTPOINT_SINCE = '1.42';
/**
 * Whether the mount can be written as a legacy bind. That form separates its parts with colons, and has no option for
 * non-recursive binds.
 */
export const fitsLegacyBind = ({ source, target, bind_options: bind }: Mount): boolean =>
  !`${source}${target}`.includes(':') && !bind?.non_recursive;

/**
 * A task that mounts Docker's socket is connected to the Docker API of swarmd (our node daemon) instead. Returns what
 * that requires: the folders with swarmd's socket to mount, and the symlinks to create in the container. `socket` is
 * the path of swarmd's socket, or undefined if this host does not serve that API.
 */
export function planDockerSockets(
  { read_only: isReadOnly, mounts }: ContainerSpec,
  socket: string | undefined,
): SocketPlan {
  if (socket === undefined) return { links: [], folders: [] };
  const containerMounts = mounts.map(({ type, source, target, read_only }) => ({
    source,
    target,
    isMemory: type === 'tmpfs' && !read_only,
  }));
  return planSocketAccess({ isReadOnly, mounts: containerMounts }, socket);
}

/**
 * Returns the task's mounts, plus mounts of the folders that contain swarmd's socket. A mount of Docker's socket is
 * dropped where a symlink into such a folder takes its place.
 */
export function withDockerApi(spec: ContainerSpec, socket: string | undefined): readonly Mount[] {
  const { links, folders } = planDockerSockets(spec, socket);
  const kept = spec.mounts.filter(({ target }) => !links.some(({ path }) => path === target));
  return [
    ...kept,
    ...folders.map(({ source, target }) => makeMount({ type: 'bind', source, target, read_only: true })),
  ];
}

/**
 * Converts mounts to the engine's options. With `selinux`, the engine confines containers by labels, so a container can
 * read a host file only after the engine has given the file the container's label. Only a legacy bind can request that
 * ("Z").
 */
export function buildMountOptions(
  specs: readonly Mount[],
  files: readonly FileMount[],
  { selinux, apiVersion }: { selinux: boolean; apiVersion: string },
): { Mounts: Docker.MountSettings[]; Binds: string[]; Tmpfs: Record<string, string> } {
  const needsLegacyBind = (spec: Mount): boolean =>
    !!spec.bind_options?.create_mountpoint &&
    !isVersionAtLeast(apiVersion, CREATE_MOUNTPOINT_SINCE) &&
    fitsLegacyBind(spec);
  const fileMounts = files.map(({ source, target }) => ({
    Type: 'bind',
    Source: source,
    Target: target,
    ReadOnly: true,
  }));
  return {
    Mounts: [
      ...specs.filter((spec) => !needsLegacyBind(spec) && !hasTmpfsOptions(spec)).map(toEngineMount),
      ...(selinux ? [] : fileMounts),
    ] as Docker.MountSettings[],
    Binds: [
      ...specs.filter(needsLegacyBind).map(formatLegacyBind),
      ...(selinux ? files.map(({ source, target }) => `${source}:${target}:ro,Z`) : []),
    ],
    Tmpfs: Object.fromEntries(specs.filter(hasTmpfsOptions).map((spec) => [spec.target, formatTmpfsOptions(spec)])),
  };
}

/**
 * A tmpfs with mount options is passed in the text form (`docker run --tmpfs`), in which all options of mount(8) work.
 * `Mounts` accepts no tmpfs options before API 1.46, and only "exec" and "noexec" since then.
 */
const hasTmpfsOptions = ({ tmpfs_options: tmpfs }: Mount): boolean => (tmpfs?.options.length ?? 0) > 0;

function formatTmpfsOptions({ read_only, tmpfs_options: tmpfs }: Mount): string {
  const { options = [], size_bytes: size = 0, mode = 0 } = tmpfs ?? {};
  return [
    ...(read_only ? ['ro'] : []),
    ...options.map(({ values }) => values.join('=')),
    ...(size > 0 ? [`size=${size}`] : []),
    ...(mode > 0 ? [`mode=${mode.toString(8)}`] : []),
  ].join();
}

/** Leaves out the consistency: it has no effect on Linux, and this form does not support "default". */
function formatLegacyBind({ source, target, read_only, bind_options: bind }: Mount): string {
  const options = [read_only ? 'ro' : 'rw', bind?.propagation].filter(Boolean);
  return `${source}:${target}:${options.join(',')}`;
}

function toEngineMount(spec: Mount): EngineMount {
  const { bind_options: bind, volume_options: volume, tmpfs_options: tmpfs } = spec;
  return {
    Type: spec.type,
    Target: spec.target,
    ReadOnly: spec.read_only,
    ...omitEmpty({ Source: spec.source, Consistency: spec.consistency }),
    ...(bind && {
      BindOptions: omitEmpty({
        Propagation: bind.propagation,
        NonRecursive: bind.non_recursive,
        CreateMountpoint: bind.create_mountpoint,
        ReadOnlyNonRecursive: bind.read_only_non_recursive,
        ReadOnlyForceRecursive: bind.read_only_force_recursive,
      }),
    }),
    ...(volume && {
      VolumeOptions: {
        ...omitEmpty({ NoCopy: volume.no_copy, Labels: volume.labels, Subpath: volume.subpath }),
        ...(volume.driver_config && {
          DriverConfig: { Name: volume.driver_config.name, Options: volume.driver_config.options },
        }),
      },
    }),
    ...(tmpfs && {
      TmpfsOptions: omitEmpty({ SizeBytes: tmpfs.size_bytes, Mode: tmpfs.mode }),
    }),
  };
}
