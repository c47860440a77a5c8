/**
 * Pure functions that compute how an update or a rollback changes a service: its specification, its rollback target
 * (`previous_spec`) and its update status.
 */
import { rfc3339 } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { withRouteLabelOf } from '../../../model/route/service-routes.js';
import { awaitsPromotion } from '../../../model/service/canary.js';
import { isJob, modeOf } from '../../../model/service/mode.js';
import { beyondLimits, possibleReplicas } from '../../../model/service/replica-limits.js';
import { isUpdatePaused, isUpdating } from '../../../model/service/update-state.js';
import { differsInPolicies, withPoliciesOf } from '../../../model/volume/policy.js';
import { sameMessage } from '../../../proto/objects.js';
import type { Service, ServiceSpec, UpdateStatus } from '../../../proto/types.js';
import type { Moment } from '../tasks/plan.js';
import { statusWithLeftImage } from '../tasks/record.js';
import { problem } from '../validate/problem.js';
import { goodVersion, standingOf } from './good-version.js';
import { withLastLogin } from './service-history.js';

type Change = Pick<Service, 'spec' | 'previous_spec' | 'update_status'>;

/**
 * Computes a rollback that a user requested. The orchestrator handles it like a rollback after a failed update
 * (swarmkit, "manually requested rollback"). The two specifications are swapped, so that a second rollback undoes the
 * first. But a failed specification never becomes the rollback target.
 */
export function rollbackOf(moment: Moment, stored: Service): Change & Pick<Service, 'auto_update_status'> {
  const { previous_spec: previous } = stored;
  if (!previous) throw swarmError('NO_PREVIOUS_SPEC', { name: stored.spec.name });
  const spec = previous.schedule === '' ? previous : { ...previous, task_template: unforced(previous, stored.spec) };
  return returnTo(moment, stored, spec);
}

/**
 * Computes the start of a rollback to `earlier`. Registry credentials are not rolled back. `isAutomatic` is true if no
 * user requested the rollback.
 */
export function returnTo(
  moment: Moment,
  stored: Service,
  earlier: ServiceSpec,
  isAutomatic = false,
): Change & Pick<Service, 'auto_update_status'> {
  const spec = withLastLogin(moment.view, stored, earlier);
  // A second rollback must not put aborted canaries into all slots.
  const previous_spec = standingOf(moment, stored) === 'failed' || awaitsPromotion(stored) ? null : stored.spec;
  const message = isAutomatic ? 'automatic rollback of its stack' : 'manually requested rollback';
  // A job has no rolling updates. It runs again with its earlier specification, or at the next time of its schedule.
  const update_status = isJob(spec) ? null : begun(moment, 'rollback_started', message);
  return { spec, previous_spec, update_status, auto_update_status: statusWithLeftImage(stored, spec) };
}

const unforced = ({ task_template: task }: ServiceSpec, before: ServiceSpec): ServiceSpec['task_template'] => ({
  ...task,
  force_update: before.task_template.force_update,
});

/**
 * Computes the change for an update request. Returns undefined if the specification is unchanged, unless the last
 * update was paused or rolled back: then the request means "continue" (Docker reference, "Apply rolling updates to a
 * service"). A paused update is always resumed, so that its result is evaluated again and not lost. In the other cases,
 * clearing the status makes the orchestrator begin a new update.
 */
export function changeOf(moment: Moment, stored: Service, asked: ServiceSpec): Change | undefined {
  if (asked.name !== stored.spec.name) {
    const expected = `"${stored.spec.name}": renaming services is not supported`;
    throw swarmError('INVALID_FIELD', { field: 'name', value: asked.name, expected });
  }
  const mode = modeOf(stored.spec);
  if (modeOf(asked) !== mode) throw swarmError('MODE_CHANGE', { name: asked.name, mode: mode.replace('_', '-') });
  const spec = withinLimits(stored.spec, asked);
  const isPaused = isUpdatePaused(stored);
  const update_status = isPaused ? begun(moment, 'updating', 'update in progress') : null;
  if (differsInPolicies(stored.spec, spec)) {
    // A change of volume policies is not a new version: a rollback keeps its target, and does not turn off the backups.
    const previous_spec = stored.previous_spec && withPoliciesOf(spec, stored.previous_spec);
    return { spec, previous_spec, update_status: isUpdating(stored) ? stored.update_status : update_status };
  }
  // The first deploy after an upgrade records that the update order is unset. That must not replace the rollback
  // target.
  if (differsInOrderChoice(stored.spec, spec))
    return {
      spec,
      previous_spec: stored.previous_spec,
      update_status: isUpdating(stored) ? stored.update_status : update_status,
    };
  const aside = isUpdating(stored) ? changedAside(stored.spec, spec) : undefined;
  if (aside) {
    // The update in progress continues. Otherwise nothing would monitor the tasks that it created, or report a
    // rollback.
    const { previous_spec: previous } = stored;
    const earlier = previous && aside.volumes ? withPoliciesOf(spec, previous) : previous;
    const previous_spec = earlier && {
      ...earlier,
      ...aside,
      labels: withRouteLabelOf(earlier, aside.labels ?? earlier.labels),
      volumes: earlier.volumes,
    };
    return { spec, previous_spec, update_status: stored.update_status };
  }
  if (!sameMessage(spec, stored.spec)) return { spec, previous_spec: goodVersion(moment, stored, spec), update_status };
  if (!isPaused && stored.update_status?.state !== 'rollback_completed') return undefined;
  return { spec, previous_spec: stored.previous_spec, update_status };
}

function differsInOrderChoice(before: ServiceSpec, after: ServiceSpec): boolean {
  const { update_config: config } = before;
  return (
    config !== null && sameMessage({ ...before, update_config: { ...config, order_unset: !config.order_unset } }, after)
  );
}

/**
 * Returns the `auto_update_status` after a user's change. A problem is cleared if the image or credentials have
 * changed.
 */
export function autoUpdateStatusAfter({ spec, auto_update_status: status }: Service, next: ServiceSpec) {
  const sourceOf = ({ task_template: { container_spec: container } }: ServiceSpec): string =>
    `${container.image} ${container.pull_options?.registry_auth ?? ''}`;
  return status && sourceOf(spec) !== sourceOf(next) ? { ...status, problem: '' } : status;
}

/**
 * Keeps the number of replicas within the autoscaler's limits, since the autoscaler would soon correct it anyway. A
 * request that changes only this number is refused. A request with other changes, or from a stack file, gets the
 * nearest possible number, since tools repeat the number in their files. The Docker API then returns a warning.
 */
function withinLimits(stored: ServiceSpec, asked: ServiceSpec): ServiceSpec {
  const why = beyondLimits(asked);
  if (why === undefined || sameMessage(asked.mode, stored.mode)) return asked;
  const isScaledByHand =
    asked.labels[STACK_LABEL] === undefined && sameMessage({ ...asked, mode: stored.mode }, stored);
  if (isScaledByHand) throw problem(why);
  return { ...asked, mode: { ...asked.mode, replicated: { replicas: possibleReplicas(asked) } } };
}

/**
 * Changes of these fields create no new version, and a rollback does not revert them. A change of the update settings
 * applies to the update in progress: a user may want it to be faster, or to be rolled back if it fails.
 */
const ASIDE = [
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
  'environment_recipe',
] as const;

/**
 * Returns the new values of the unversioned fields that differ. Returns undefined if none differs, or if other fields
 * differ too.
 */
function changedAside(before: ServiceSpec, after: ServiceSpec): Partial<ServiceSpec> | undefined {
  const changed = ASIDE.filter((field) => !sameMessage({ [field]: before[field] }, { [field]: after[field] }));
  const aside = Object.fromEntries(changed.map((field) => [field, after[field]]));
  return changed.length > 0 && sameMessage({ ...before, ...aside }, after) ? aside : undefined;
}

/**
 * Returns the status of an update that is just beginning. `undated` tells the leader to replace the start time with the
 * time of its own clock.
 */
export const begun = ({ now }: Moment, state: UpdateStatus['state'], message: string): UpdateStatus => ({
  state,
  message,
  reason_code: 'in_progress',
  awaited_services: [],
  canary: null,
  started_at: rfc3339(now),
  completed_at: '',
  undated: true,
});
