/**
 * Optimistic concurrency control for users' updates: rejects a change that is based on an outdated version of an
 * object.
 */
import { swarmError, type SwarmError } from '../../../lib/errors.js';
import type { Service, ServiceSpec } from '../../../proto/types.js';
import type { StoreKind } from '../../store/kinds.js';

interface Versioned {
  id: string;
  version: { index: number };
  /**
   * The version at which the specification last changed. Null if it has never changed, and undefined for kinds of
   * objects that do not record it.
   */
  spec_version?: { index: number } | null;
}

/**
 * Throws OUT_OF_DATE unless the change is based on the stored specification. Later writes by the cluster itself, such
 * as the status of an update, do not matter, because no user can overwrite them.
 */
export function assertVersion(stored: Versioned, version: number, kind: StoreKind): void {
  const { index: current } = stored.version;
  const { spec_version: specVersion } = stored;
  const oldestAccepted = specVersion === undefined ? current : (specVersion?.index ?? 1);
  if (version < oldestAccepted || version > current) throw createOutOfDateError(stored, version, kind);
}

const createOutOfDateError = ({ id, version: { index } }: Versioned, version: number, kind: StoreKind): SwarmError =>
  swarmError('OUT_OF_DATE', { kind, id, stored: index, expected: version });

/**
 * A service remembers the versions that it had before the managers changed its specification, for a scheduled run of a
 * job or for autoscaling. Changes that are based on those versions are still accepted. The lists are
 * `versions_before_runs` and `versions_before_scaling`. A user's change resets both to this value, so that from then on
 * older versions are refused.
 */
export const CLEARED_VERSION_HISTORY = { versions_before_runs: [], versions_before_scaling: [] };

/**
 * Like `assertVersion`, for a service. Two changes that managers make to its specification are not conflicts: a
 * scheduled run of a job, which increments `force_update`, and autoscaling, which changes the number of replicas. The
 * returned `current` function rebases a specification from `version` onto those changes. It throws OUT_OF_DATE if the
 * user has changed the number of replicas too.
 */
export function assertServiceVersion(
  stored: Service,
  version: number,
): { current: (spec: ServiceSpec) => ServiceSpec } {
  const isOld = version < stored.spec_version.index;
  const scaled = stored.versions_before_scaling.findLast(({ spec_version }) => spec_version <= version);
  if (isOld && scaled) return { current: (spec) => withCurrentReplicas(stored, version, scaled.replicas, spec) };
  const [oldest, ...later] = stored.versions_before_runs;
  if (oldest === undefined || version < oldest || !isOld) {
    assertVersion(stored, version, 'service');
    return { current: (spec) => spec };
  }
  const jobRunCount = [...later, stored.spec_version.index].filter((run) => run > version).length;
  return {
    current: ({ task_template: task, ...spec }) => ({
      ...spec,
      task_template: { ...task, force_update: task.force_update + jobRunCount },
    }),
  };
}

/** Applies the autoscaler's current replica count. `seenReplicas` is the count in the version that the user read. */
function withCurrentReplicas(stored: Service, version: number, seenReplicas: number, spec: ServiceSpec): ServiceSpec {
  const { mode } = stored.spec;
  const requestedReplicas = spec.mode.replicated?.replicas;
  if (requestedReplicas !== seenReplicas && requestedReplicas !== mode.replicated?.replicas)
    throw createOutOfDateError(stored, version, 'service');
  return { ...spec, mode };
}
