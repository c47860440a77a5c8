/**
 * Checks that this node's administrator allows the privileges that a task needs, and that the node's engine supports
 * the task's options. The scheduler has already checked what the node's administrator allows, but a node does not rely
 * on that. An old engine silently ignores options that it does not know, so the container would run without them.
 */
import { swarmError } from '../../lib/errors.js';
import { listRequiredOptIns } from '../../model/service/opt-ins.js';
import type { ContainerSpec, Mount } from '../../proto/types.js';
import { isVersionAtLeast } from '../../engine/versions.js';
import { fitsLegacyBind } from './config/mounts.js';

export interface NodeCapabilities {
  /**
   * The value of `swarmd --allow`: the privileges beyond a plain container that this node's administrator has opted in
   * to.
   */
  allowed: readonly string[];
  /** Version of the engine's API, such as "1.41". */
  apiVersion: string;
  engineVersion: string;
}

/** A field, the version of the Engine API that introduced it, and a check whether a specification uses it. */
type VersionGate = readonly [field: string, since: string, has: (spec: ContainerSpec) => boolean];

const someMount =
  (isUsed: (mount: Mount) => boolean | undefined) =>
  (spec: ContainerSpec): boolean =>
    spec.mounts.some((mount) => isUsed(mount) === true);

/**
 * Whether a mount needs the engine's support for volume subpaths. The agent itself implements subpaths in the volumes
 * that hold files uploaded with a stack (`project_mounts`).
 */
const needsEngineSubpath = ({ mounts, project_mounts }: ContainerSpec): boolean =>
  mounts.some(
    ({ source, volume_options }) => volume_options?.subpath && !project_mounts.some(({ volume }) => volume === source),
  );

/** From the version history of the Docker Engine API. */
const VERSION_GATES: readonly VersionGate[] = [
  [
    'mount bind-create-src',
    '1.42',
    someMount((mount) => mount.bind_options?.create_mountpoint && !fitsLegacyBind(mount)),
  ],
  ['an annotation', '1.43', (spec) => Object.keys(spec.annotations).length > 0],
  ['mount bind-recursive=writable', '1.44', someMount((mount) => mount.bind_options?.read_only_non_recursive)],
  ['mount bind-recursive=readonly', '1.44', someMount((mount) => mount.bind_options?.read_only_force_recursive)],
  ['mount volume-subpath', '1.45', needsEngineSubpath],
];

/** Throws NOT_ALLOWED, and ENGINE_TOO_OLD with the field and the version that it needs. */
export function admitTask(spec: ContainerSpec, { allowed, apiVersion, engineVersion }: NodeCapabilities): void {
  for (const privilege of listRequiredOptIns(spec)) {
    if (!allowed.includes(privilege)) throw swarmError('NOT_ALLOWED', { what: privilege });
  }
  for (const [field, since, isUsed] of VERSION_GATES) {
    if (!isUsed(spec) || isVersionAtLeast(apiVersion, since)) continue;
    throw swarmError('ENGINE_TOO_OLD', { field, since, version: engineVersion, api: apiVersion });
  }
}
