/** Decides whether a PostgreSQL standby must start through the entry point of its image. Pure. */
import { posix } from 'node:path';
import { isWithinFolder } from '../../../../model/volume/shadows.js';
import { listSettingsPaths } from '../../../../model/volume/standby-requirements.js';
import type { ContainerSpec } from '../../../../proto/types.js';

/**
 * True if the command names a configuration file that no mount supplies, so that the entry point must be writing it, as
 * Immich's does. Other standbys skip the entry point, which may need the primary's secrets, or may ignore its
 * arguments.
 */
export function needsEntryPoint({ args, mounts, project_mounts, configs }: ContainerSpec): boolean {
  const supplied = [
    ...[...mounts.filter(({ type }) => type !== 'tmpfs'), ...project_mounts].map(({ target }) => target),
    ...configs.map(({ file }) => file?.name ?? ''),
  ].flatMap((target) => (target === '' ? [] : posix.resolve('/', target)));
  return listSettingsPaths(args).some((path) => !supplied.some((target) => isWithinFolder(path, target)));
}
