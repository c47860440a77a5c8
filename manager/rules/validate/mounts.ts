import { validateMountPaths } from '../../../model/service/names-and-paths.js';
import type { Mount } from '../../../proto/types.js';
import { checkKnownEnum, specError } from './errors.js';

const PROPAGATIONS = ['', 'private', 'rprivate', 'shared', 'rshared', 'slave', 'rslave'];
const CONSISTENCIES = ['', 'default', 'consistent', 'cached', 'delegated'];
const MODE_MAX = 0o7777;

/** Checks the container's mounts. The messages are those of the engine, which would otherwise refuse the container. */
export function checkMounts(mounts: readonly Mount[]): void {
  for (const mount of mounts) checkKnownEnum('mount type', mount.type);
  validateMountPaths(mounts, { hasTemplates: true });
  for (const mount of mounts) {
    const problem = findMountProblem(mount);
    if (problem !== undefined) throw specError(`invalid mount config for type "${mount.type}": ${problem}`);
  }
}

function findMountProblem(mount: Mount): string | undefined {
  const { type, bind_options: bind, volume_options: volume, tmpfs_options: tmpfs } = mount;
  if (bind && type !== 'bind') return 'field BindOptions must not be specified';
  if (volume && type !== 'volume') return 'field VolumeOptions must not be specified';
  if (tmpfs && type !== 'tmpfs') return 'field TmpfsOptions must not be specified';
  if (!CONSISTENCIES.includes(mount.consistency)) return `invalid consistency mode: ${mount.consistency}`;
  if (bind) {
    if (!PROPAGATIONS.includes(bind.propagation)) return `invalid propagation mode: ${bind.propagation}`;
    if (bind.read_only_non_recursive && bind.read_only_force_recursive) {
      return 'ReadOnlyNonRecursive and ReadOnlyForceRecursive must not be given together';
    }
    const hasReadOnlyOption = bind.read_only_non_recursive || bind.read_only_force_recursive;
    if (hasReadOnlyOption && !mount.read_only)
      return 'the mount must be read-only for ReadOnlyNonRecursive and ReadOnlyForceRecursive';
  }
  if (volume && volume.subpath !== '') {
    if (mount.source === '') return 'must not set Subpath when using anonymous volumes';
    if (volume.subpath.startsWith('/') || volume.subpath.split('/').includes('..')) {
      return `subpath must be a relative path within the volume: ${volume.subpath}`;
    }
  }
  if (tmpfs && tmpfs.size_bytes < 0) return `invalid size: ${tmpfs.size_bytes}`;
  if (tmpfs && tmpfs.mode > MODE_MAX) return `invalid mode: 0${tmpfs.mode.toString(8)}`;
  return undefined;
}
