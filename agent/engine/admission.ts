/**
 * Checks that this node may run a task, and that its engine can. The scheduler has already checked what the node's
 * administrator allows, but a node does not rely on that. An old engine silently ignores options that it does not know,
 * so the container would run without them.
 */
import { swarmError } from '../../lib/errors.js';
import { optInsOf } from '../../model/service/opt-ins.js';
import type { ContainerSpec, Mount } from '../../proto/types.js';
import { isAtLeast } from '../../engine/versions.js';
import { hasOlderForm } from './config/mounts.js';

export interface Abilities {
  /** Value of swarmd --allow. */
  allowed: readonly string[];
  /** Version of the engine's API, such as "1.41". */
  apiVersion: string;
  engineVersion: string;
}

/** A field, the version of the Engine API that introduced it, and a check whether a specification uses it. */
type Gate = readonly [field: string, since: string, has: (spec: ContainerSpec) => boolean];

const someMount =
  (has: (mount: Mount) => boolean | undefined) =>
  (spec: ContainerSpec): boolean =>
    spec.mounts.some((mount) => has(mount) === true);

/**
 * Whether a mount needs the engine's support for volume subpaths. The agent itself implements subpaths in a project's
 * volumes.
 */
const hasOwnSubpath = ({ mounts, project_mounts }: ContainerSpec): boolean =>
  mounts.some(
    ({ source, volume_options }) => volume_options?.subpath && !project_mounts.some(({ volume }) => volume === source),
  );

/** From the version history of the Docker Engine API. */
const GATES: readonly Gate[] = [
  [
    'mount bind-create-src',
    '1.42',
    someMount((mount) => mount.bind_options?.create_mountpoint && !hasOlderForm(mount)),
  ],
  ['an annotation', '1.43', (spec) => Object.keys(spec.annotations).length > 0],
  ['mount bind-recursive=writable', '1.44', someMount((mount) => mount.bind_options?.read_only_non_recursive)],
  ['mount bind-recursive=readonly', '1.44', someMount((mount) => mount.bind_options?.read_only_force_recursive)],
  ['mount volume-subpath', '1.45', hasOwnSubpath],
];

/** Throws NOT_ALLOWED, and ENGINE_TOO_OLD with the field and the version that it needs. */
export function admit(spec: ContainerSpec, { allowed, apiVersion, engineVersion }: Abilities): void {
  for (const optIn of optInsOf(spec)) {
    if (!allowed.includes(optIn)) throw swarmError('NOT_ALLOWED', { what: optIn });
  }
  for (const [field, since, has] of GATES) {
    if (!has(spec) || isAtLeast(apiVersion, since)) continue;
    throw swarmError('ENGINE_TOO_OLD', { field, since, version: engineVersion, api: apiVersion });
  }
}
