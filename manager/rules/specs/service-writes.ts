/**
 * Pure functions for each way in which a service gets a specification: creation, update and rollback. Each validates
 * the specification against the store, and returns the changes of one transaction. Both users' requests and the
 * leader's stack deploys use them. A `StoreMoment` is a view of the cluster store together with the current time.
 * `buildRevisionedWrites` also records the change as a revision in the service's history.
 */
import { SwarmError, swarmError } from '../../../lib/errors.js';
import { isServiceHeldAtGate } from '../../../model/app-upgrade/state.js';
import { DOCKER_SEMANTICS_LEVEL } from '../../../model/features/levels.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { isAnswered } from '../../../model/questions/consent.js';
import { isSameVersion, buildRollbackSpec } from '../../../model/revision/version.js';
import { withAllRoutes } from '../../../model/route/service-routes.js';
import { isJob, isNewRun } from '../../../model/service/mode.js';
import { joinsStoppedStack } from '../../../model/service/stopped.js';
import { normalizeTaskSpec } from '../../../model/task/normalize-spec.js';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import { makeService, makeServiceSpec, isSameMessage } from '../../../proto/objects.js';
import type { Service, ServiceSpec } from '../../../proto/types.js';
import type { StoreChange, StoreMoment } from '../../store/types.js';
import { askAboutAwaitedData } from '../datasets/admit.js';
import type { DataOrigin } from '../datasets/changes.js';
import { getClusterLevel } from '../objects/levels.js';
import { CLEARED_VERSION_HISTORY } from '../objects/versions.js';
import { checkAgainstStored, withStoredIds } from '../validate/against-stored.js';
import { withNormalizedHostIps } from '../validate/endpoint.js';
import { checkNameFree } from '../validate/names.js';
import { checkCapabilityNames } from '../validate/security.js';
import { validateServiceSpec } from '../validate/service-spec.js';
import type { AppUpgradeOrigin } from './app-upgrades.js';
import { computeAutoUpdateStatus, computeUpdate, computeRollbackTo, computeRollback } from './service-changes.js';
import { buildRevisionedWrites, type ChangeOrigin } from './service-history.js';

const BLANK_SERVICE = makeService({});
/** The fields of a job or migration that is not run again, because it has already completed in this version. */
const SKIPPED_RUN = { run_skipped: true, update_status: null };

/**
 * Who requests a change, and what they accept. `confinement` holds the restrictions on a user with the role `deploy`.
 */
type WriteOptions = AppUpgradeOrigin &
  Omit<DataOrigin, 'isAutomatic'> &
  Pick<ChangeOrigin, 'author' | 'stack_revision' | 'confinement'>;

/**
 * `skipsRun`: the service is a job or migration (a service that must complete before others start) that has already
 * completed in this version, and must not run again.
 */
type RestoreOptions = WriteOptions & Pick<ChangeOrigin, 'restores' | 'isAutomatic'> & { skipsRun?: boolean };

/** Fills in the defaults of a specification from a request, and runs all checks that do not depend on the store. */
export function toValidatedSpec(input: ServiceSpecInput | null | undefined): ServiceSpec {
  if (!input) throw swarmError('MISSING_FIELD', { field: 'spec', expected: 'the specification of a service' });
  const spec = withAllRoutes(withNormalizedHostIps(makeServiceSpec(input)));
  validateServiceSpec(spec);
  return spec;
}

interface CreationOptions extends RestoreOptions {
  isStopped?: boolean;
  restoredHostnames?: Service['restored_hostnames'];
  hasDockerSemantics?: boolean;
}

export function buildServiceCreation(
  moment: StoreMoment,
  id: string,
  spec: ServiceSpec,
  options: CreationOptions,
): StoreChange[] {
  const { view } = moment;
  checkCapabilityNames(spec.task_template.container_spec);
  const stopped =
    options.isStopped === true || joinsStoppedStack(spec, view.services.byStack(spec.labels[STACK_LABEL] ?? ''));
  const service = {
    ...BLANK_SERVICE,
    id,
    stopped,
    spec: withStoredIds(view, spec),
    run_skipped: options.skipsRun ?? false,
    restored_hostnames: options.restoredHostnames ?? {},
    docker_semantics: options.hasDockerSemantics === true && getClusterLevel(view) >= DOCKER_SEMANTICS_LEVEL,
  };
  // The name is checked last, as in Docker. Some web interfaces try to create a service that they could not update, and
  // show the reason of this second error.
  checkAgainstStored(view, { ...service, id: view.services.byName(spec.name)?.id ?? id });
  checkNameFree('service', view.services.byCaselessName(spec.name), spec.name);
  return buildRevisionedWrites(moment, undefined, service, { ...options, cause: 'created' });
}

/**
 * Returns no changes if the service already has this specification, has no update to resume, no older data to accept,
 * and no backup to skip.
 */
export function buildServiceUpdate(
  moment: StoreMoment,
  stored: Service,
  spec: ServiceSpec,
  options: WriteOptions & Pick<RestoreOptions, 'skipsRun'>,
): StoreChange[] {
  checkCapabilityNames(spec.task_template.container_spec, stored.spec.task_template.container_spec);
  const change = computeUpdate(moment, stored, withStoredIds(moment.view, spec));
  const origin = { ...options, cause: 'updated' } as const;
  if (change) return buildWrites(moment, stored, { ...change, ...(options.skipsRun && SKIPPED_RUN) }, origin);
  const acceptsPendingData = askAboutAwaitedData(moment.view, stored).some((question) => isAnswered(question, options));
  const skipsPendingBackup = options.skipsBackup && isServiceHeldAtGate(stored);
  return acceptsPendingData || skipsPendingBackup ? buildRevisionedWrites(moment, stored, stored, origin) : [];
}

/** Undoes the last change, as `docker service rollback` does. */
export function buildServiceRollback(moment: StoreMoment, stored: Service, options: WriteOptions): StoreChange[] {
  return buildWrites(moment, stored, computeRollback(moment, stored), { ...options, cause: 'rolled_back' });
}

/**
 * Returns the service to the version of `earlier` (see `buildRollbackSpec`). Returns no changes if it already has that
 * version.
 */
export function buildServiceRestoration(
  moment: StoreMoment,
  stored: Service,
  earlier: ServiceSpec,
  options: RestoreOptions,
): StoreChange[] {
  const spec = buildRollbackSpec(earlier, stored.spec);
  if (isSameVersion(spec, stored.spec)) return [];
  const change = {
    ...computeRollbackTo(moment, stored, spec, options.isAutomatic),
    run_skipped: false,
    ...(options.skipsRun && SKIPPED_RUN),
  };
  return buildWrites(moment, stored, change, { ...options, cause: 'rolled_back' });
}

/** Returns the service to a stored revision. A job without a schedule runs again, as after any other change. */
export function buildRevisionRollback(
  moment: StoreMoment,
  stored: Service,
  number: number,
  options: WriteOptions,
): StoreChange[] {
  const history = moment.view.serviceRevisions.byService(stored.id);
  const { name } = stored.spec;
  const revision = history.find((each) => each.number === number);
  if (!revision) throw swarmError('SERVICE_REVISION_UNKNOWN', { name, number });
  try {
    return buildServiceRestoration(moment, stored, revision.spec, { ...options, restores: number });
  } catch (error) {
    if (!(error instanceof SwarmError) || error.questions.length > 0) throw error;
    throw swarmError('SERVICE_REVISION_UNUSABLE', { name, number, why: error.message }, { cause: error });
  }
}

/**
 * Whether a job or migration that was not run again (`run_skipped`), because it had already completed, must run when
 * its specification changes from `before` to `spec`.
 */
export const shouldRunAgain = (spec: ServiceSpec, before: ServiceSpec): boolean =>
  isJob(spec)
    ? isNewRun(spec, before)
    : !isSameMessage(normalizeTaskSpec(spec.task_template), normalizeTaskSpec(before.task_template));

/**
 * Makes a service run again after its run was skipped. A job needs no change, because jobs number their runs. Any other
 * service gets a higher `force_update`, or its completed task from earlier would be mistaken for the new run.
 */
function withForcedRerun(spec: ServiceSpec, before: ServiceSpec): ServiceSpec {
  const force_update = Math.max(spec.task_template.force_update, before.task_template.force_update + 1);
  return isJob(spec) ? spec : { ...spec, task_template: { ...spec.task_template, force_update } };
}

function buildWrites(
  moment: StoreMoment,
  stored: Service,
  change: Pick<Service, 'spec'> & Partial<Service>,
  origin: ChangeOrigin,
): StoreChange[] {
  const auto_update_status = computeAutoUpdateStatus(stored, change.spec);
  const staysSkipped = stored.run_skipped && !shouldRunAgain(change.spec, stored.spec);
  const run_skipped = change.run_skipped ?? staysSkipped;
  const runsAgain = stored.run_skipped && !run_skipped;
  const spec = runsAgain ? withForcedRerun(change.spec, stored.spec) : change.spec;
  /** The service's HTTP routes from before a deploy. They are forgotten when its routes change again. */
  const former_routes = isSameMessage(spec.routes, stored.spec.routes) ? stored.former_routes : null;
  const next = makeService({
    ...stored,
    auto_update_status,
    ...change,
    spec,
    run_skipped,
    former_routes,
    ...CLEARED_VERSION_HISTORY,
    reapplied: false, // only an update that changes nothing sets it
  });
  checkAgainstStored(moment.view, next);
  return buildRevisionedWrites(moment, stored, next, origin);
}
