/**
 * Pure functions that compute how an update or a rollback changes a service: its specification, its rollback target
 * (`previous_spec`) and its update status. `moment` is the cluster store's state together with the current time.
 */
import { formatRfc3339 } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { withCurrentPolicies } from '../../../model/revision/kept-policies.js';
import { withSpecRouteLabel } from '../../../model/route/service-routes.js';
import { isAwaitingPromotion } from '../../../model/service/canary.js';
import { isJob, getServiceMode } from '../../../model/service/mode.js';
import { findReplicaLimitProblem, computeAllowedReplicas } from '../../../model/service/replica-limits.js';
import { isRevertedAtGate, isUpdatePaused, isUpdating } from '../../../model/service/update-state.js';
import { differsOnlyInPolicies } from '../../../model/volume/policy.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { Service, ServiceSpec, UpdateStatus } from '../../../proto/types.js';
import { buildStatusAfterRollback } from '../tasks/track-record.js';
import { specError } from '../validate/errors.js';
import type { StoreMoment } from '../../store/types.js';
import { chooseRollbackTarget, getVersionOutcome } from './good-version.js';
import { withLatestCredentials } from './service-history.js';

type SpecChange = Pick<Service, 'spec' | 'previous_spec' | 'update_status'>;

/**
 * Computes a rollback that a user requested. The orchestrator handles it like a rollback after a failed update
 * (swarmkit, "manually requested rollback"). The two specifications are swapped, so that a second rollback undoes the
 * first. But a failed specification never becomes the rollback target. A scheduled job keeps its current
 * `force_update`, since that field counts the job's runs.
 */
export function computeRollback(
  moment: StoreMoment,
  stored: Service,
): SpecChange & Pick<Service, 'auto_update_status'> {
  const { previous_spec: previous } = stored;
  if (!previous) throw swarmError('NO_PREVIOUS_SPEC', { name: stored.spec.name });
  const spec =
    previous.schedule === '' ? previous : { ...previous, task_template: withCurrentForceUpdate(previous, stored.spec) };
  return computeRollbackTo(moment, stored, spec);
}

/**
 * Computes the start of a rollback to `earlier`. Registry credentials are not rolled back. `isAutomatic` is true if no
 * user requested the rollback.
 */
export function computeRollbackTo(
  moment: StoreMoment,
  stored: Service,
  earlier: ServiceSpec,
  isAutomatic = false,
): SpecChange & Pick<Service, 'auto_update_status'> {
  const spec = withLatestCredentials(moment.view, stored, earlier);
  // The current specification is dropped if it has failed, or if only its canaries have run it. Otherwise a second
  // rollback would put that version into all slots.
  const previous_spec =
    getVersionOutcome(moment, stored) === 'failed' || isAwaitingPromotion(stored) ? null : stored.spec;
  const message = isAutomatic ? 'automatic rollback of its stack' : 'manually requested rollback';
  // A job has no rolling updates. It runs again with its earlier specification, or at the next time of its schedule.
  const update_status = isJob(spec) ? null : createUpdateStatus(moment, 'rollback_started', message);
  return { spec, previous_spec, update_status, auto_update_status: buildStatusAfterRollback(stored, spec) };
}

const withCurrentForceUpdate = (
  { task_template: task }: ServiceSpec,
  current: ServiceSpec,
): ServiceSpec['task_template'] => ({
  ...task,
  force_update: current.task_template.force_update,
});

/**
 * Computes the change for an update request. Returns undefined if the specification is unchanged, unless the last
 * update was paused or rolled back: then the request means "continue" (Docker reference, "Apply rolling updates to a
 * service"). A paused update is always resumed, so that its result is evaluated again and not lost. In the other cases,
 * clearing the status makes the orchestrator begin a new update.
 */
export function computeUpdate(moment: StoreMoment, stored: Service, requested: ServiceSpec): SpecChange | undefined {
  if (requested.name !== stored.spec.name) {
    const expected = `"${stored.spec.name}": renaming services is not supported`;
    throw swarmError('INVALID_FIELD', { field: 'name', value: requested.name, expected });
  }
  const mode = getServiceMode(stored.spec);
  if (getServiceMode(requested) !== mode)
    throw swarmError('MODE_CHANGE', { name: requested.name, mode: mode.replace('_', '-') });
  const spec = clampReplicas(stored.spec, requested);
  const isPaused = isUpdatePaused(stored);
  // The rollback after a failed gate changes no task, and its failure must not pass to this update.
  const isRolledBack = stored.update_status?.state === 'rollback_completed' || isRevertedAtGate(stored);
  const isInProgress = isUpdating(stored) && !isRolledBack;
  const update_status = isPaused ? createUpdateStatus(moment, 'updating', 'update in progress') : null;
  if (differsOnlyInPolicies(stored.spec, spec)) {
    // A change of volume policies (such as backup settings) is not a new version: a rollback keeps its target, and does
    // not turn off the backups.
    const previous_spec = stored.previous_spec && withCurrentPolicies(spec, stored.previous_spec);
    return { spec, previous_spec, update_status: isInProgress ? stored.update_status : update_status };
  }
  // `order_unset` and `parallelism_unset` record that the user has not chosen these update settings. The first deploy
  // after an upgrade of swarm-ts may change only these flags, and that must not replace the rollback target.
  if (differsOnlyInUnsetFlags(stored.spec, spec))
    return {
      spec,
      previous_spec: stored.previous_spec,
      update_status: isInProgress ? stored.update_status : update_status,
    };
  const unversioned = isInProgress ? findUnversionedChanges(stored.spec, spec) : undefined;
  if (unversioned) {
    // Only fields that create no new version have changed, so the update in progress continues. Otherwise nothing would
    // monitor the tasks that it created, or report a rollback.
    const { previous_spec: previous } = stored;
    const earlier = previous && {
      ...previous,
      ...unversioned,
      labels: withSpecRouteLabel(previous, unversioned.labels ?? previous.labels),
      volumes: previous.volumes,
      stack_backup: previous.stack_backup,
      backup_opt_out: previous.backup_opt_out,
    };
    const changesPolicies = ['volumes', 'stack_backup', 'backup_opt_out'].some((field) => field in unversioned);
    const previous_spec = earlier && changesPolicies ? withCurrentPolicies(spec, earlier) : earlier;
    return { spec, previous_spec, update_status: stored.update_status };
  }
  if (!isSameMessage(spec, stored.spec))
    return { spec, previous_spec: chooseRollbackTarget(moment, stored, spec), update_status };
  if (!isPaused && !isRolledBack) return undefined;
  return { spec, previous_spec: stored.previous_spec, update_status };
}

function differsOnlyInUnsetFlags(before: ServiceSpec, after: ServiceSpec): boolean {
  if (!before.update_config || !after.update_config || isSameMessage(before.update_config, after.update_config))
    return false;
  const { order_unset, parallelism_unset } = after.update_config;
  return isSameMessage(
    { ...before, update_config: { ...before.update_config, order_unset, parallelism_unset } },
    after,
  );
}

/**
 * Returns the status of automatic image updates after a user's change. A problem is cleared if the image or credentials
 * have changed.
 */
export function computeAutoUpdateStatus({ spec, auto_update_status: status }: Service, next: ServiceSpec) {
  const getImageAndAuth = ({ task_template: { container_spec: container } }: ServiceSpec): string =>
    `${container.image} ${container.pull_options?.registry_auth ?? ''}`;
  return status && getImageAndAuth(spec) !== getImageAndAuth(next) ? { ...status, problem: '' } : status;
}

/**
 * Keeps the number of replicas within the autoscaler's limits, since the autoscaler would soon correct it anyway. A
 * request that changes only this number is refused. A request with other changes, or from a stack file, gets the
 * nearest possible number, since tools repeat the number in their files. The Docker API then returns a warning.
 */
function clampReplicas(stored: ServiceSpec, requested: ServiceSpec): ServiceSpec {
  const violation = findReplicaLimitProblem(requested);
  if (violation === undefined || isSameMessage(requested.mode, stored.mode)) return requested;
  const isScaledByHand =
    requested.labels[STACK_LABEL] === undefined && isSameMessage({ ...requested, mode: stored.mode }, stored);
  if (isScaledByHand) throw specError(violation);
  return { ...requested, mode: { ...requested.mode, replicated: { replicas: computeAllowedReplicas(requested) } } };
}

/**
 * Changes of these fields create no new version, and a rollback does not revert them. A change of the update settings
 * applies to the update in progress: a user may want it to be faster, or to be rolled back if it fails.
 */
const UNVERSIONED_FIELDS = [
  'mode',
  'labels',
  'update_config',
  'rollback_config',
  'rebalance',
  'auto_update',
  'autoscale',
  'sticky',
  'quorum',
  'keep_logs_off',
  'canary',
  'volumes',
  'stack_backup',
  'backup_opt_out',
  'environment_recipe',
  'env_file_dialect',
] as const;

/**
 * Returns the new values of the unversioned fields that differ. Returns undefined if none differs, or if other fields
 * differ too.
 */
function findUnversionedChanges(before: ServiceSpec, after: ServiceSpec): Partial<ServiceSpec> | undefined {
  const changed = UNVERSIONED_FIELDS.filter(
    (field) => !isSameMessage({ [field]: before[field] }, { [field]: after[field] }),
  );
  const values = Object.fromEntries(changed.map((field) => [field, after[field]]));
  return changed.length > 0 && isSameMessage({ ...before, ...values }, after) ? values : undefined;
}

/**
 * Returns the status of an update that is just beginning. `undated` tells the leader to replace the start time with the
 * time of its own clock.
 */
export const createUpdateStatus = (
  { now }: StoreMoment,
  state: UpdateStatus['state'],
  message: string,
): UpdateStatus => ({
  state,
  message,
  reason_code: 'in_progress',
  awaited_services: [],
  canary: null,
  started_at: formatRfc3339(now),
  completed_at: '',
  undated: true,
});
