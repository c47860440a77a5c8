/**
 * Converts the mounts of a service in a parsed stack file (`Project`, as in Compose) to those of a service spec:
 * volumes, bind mounts and tmpfs.
 */
import { assert } from '../../lib/assert.js';
import type { BindOptionsInput } from '../../proto/gen/swarm/v1/BindOptions.js';
import type { MountInput } from '../../proto/gen/swarm/v1/Mount.js';
import type { VolumeOptionsInput } from '../../proto/gen/swarm/v1/VolumeOptions.js';
import { STACK_LABEL } from '../../model/labels.js';
import type { MountConfig } from '../schema/mounts.js';
import type { Project } from '../project.js';
import type { ServiceConfig } from '../schema/service.js';
import { parseTmpfs } from '../schema/short-forms.js';
import type { VolumeConfig } from '../schema/stack.js';

export function convertMounts(
  { volumes = [], tmpfs = [] }: ServiceConfig,
  project: Project,
  stack: string,
): MountInput[] {
  return [...volumes.map((mount) => convertMount(mount, project, stack)), ...tmpfs.map(convertTmpfs)];
}

export const getClusterVolumeName = (key: string, { volumes }: Project, stack: string): string =>
  volumes[key]?.name ?? `${stack}_${key}`;

function convertMount(mount: MountConfig, project: Project, stack: string): MountInput {
  const { type = 'volume', source = '', target = '', read_only = false, consistency = '' } = mount;
  const common = { type, source, target, read_only, consistency };
  if (type === 'bind') return { ...common, bind_options: convertBind(mount.bind) };
  if (type === 'tmpfs') {
    const { size = 0, mode = 0 } = mount.tmpfs ?? {};
    return { ...common, tmpfs_options: mount.tmpfs ? { size_bytes: size, mode } : null };
  }
  const mountOptions = convertVolumeOptions(mount.volume);
  if (source === '') return { ...common, volume_options: mountOptions };
  const volume = project.volumes[source] ?? {};
  return {
    ...common,
    source: getClusterVolumeName(source, project, stack),
    volume_options: {
      ...mountOptions,
      ...(!volume.external && convertManagedVolume(volume, mountOptions?.labels ?? {}, stack)),
    },
  };
}

function convertBind(bind: MountConfig['bind']): BindOptionsInput | null {
  if (!bind) return null;
  return {
    propagation: bind.propagation ?? '',
    non_recursive: bind.recursive === 'disabled',
    create_mountpoint: bind.create_host_path ?? false,
    read_only_non_recursive: bind.recursive === 'writable',
    read_only_force_recursive: bind.recursive === 'readonly',
  };
}

function convertVolumeOptions(volume: MountConfig['volume']): VolumeOptionsInput | null {
  if (!volume) return null;
  return { no_copy: volume.nocopy ?? false, subpath: volume.subpath ?? '', labels: volume.labels ?? {} };
}

/** Returns the labels and the driver of a volume that the stack creates, as opposed to an external volume. */
function convertManagedVolume(
  volume: VolumeConfig,
  labels: Readonly<Record<string, string>>,
  stack: string,
): VolumeOptionsInput {
  const { driver, driver_opts } = volume;
  const hasDriver = driver !== undefined || driver_opts !== undefined;
  return {
    labels: { ...labels, ...volume.labels, [STACK_LABEL]: stack },
    driver_config: hasDriver ? { name: driver ?? '', options: driver_opts ?? {} } : null,
  };
}

/** Converts the short `tmpfs` key of a service to a mount. Docker ignores this key in a stack, without a warning. */
function convertTmpfs(spec: string): MountInput {
  const mount = parseTmpfs(spec);
  assert(!('error' in mount), 'a project holds only tmpfs mounts that were read before');
  const { target, size = 0, mode = 0, options } = mount;
  const hasNoOptions = size === 0 && mode === 0 && options.length === 0;
  const tmpfs_options = { size_bytes: size, mode, options: options.map((values) => ({ values })) };
  return { type: 'tmpfs', target, tmpfs_options: hasNoOptions ? null : tmpfs_options };
}
