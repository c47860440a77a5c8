/**
 * Pure functions for each way in which a service gets a specification: creation, update and rollback. Each validates
 * the specification against the store, and returns the changes of one transaction. Both users' requests and the
 * leader's stack deploys use them.
 */
import { SwarmError, swarmError } from '../../../lib/errors.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { isSameVersion, restoredSpec } from '../../../model/revision/version.js';
import { withAllRoutes } from '../../../model/route/service-routes.js';
import { isJob, isNewRun } from '../../../model/service/mode.js';
import { joinsStoppedStack } from '../../../model/service/stopped.js';
import { meaningOf } from '../../../model/task/meaning.js';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import { makeService, makeServiceSpec, sameMessage } from '../../../proto/objects.js';
import type { Service, ServiceSpec } from '../../../proto/types.js';
import type { StoreChange } from '../../store/types.js';
import { findUnacceptedData } from '../directories/older-data.js';
import { noVersions } from '../objects/versions.js';
import type { Moment } from '../tasks/plan.js';
import { checkAgainstStored, withStoredIds } from '../validate/against-stored.js';
import { withEveryAddress } from '../validate/endpoint.js';
import { checkNameFree } from '../validate/names.js';
import { checkCapabilityNames } from '../validate/security.js';
import { validateServiceSpec } from '../validate/service-spec.js';
import { autoUpdateStatusAfter, changeOf, returnTo, rollbackOf } from './service-changes.js';
import { withRevision, type Origin } from './service-history.js';

const BLANK = makeService({});
const SKIPPED = { run_skipped: true, update_status: null };

/** Who requests a change, and what they accept. */
type Asker = Pick<Origin, 'author' | 'stack_revision' | 'confinement' | 'acceptsOlderData'>;

/**
 * `skipsRun`: the service is a job or migration that has already completed in this version, and must not run again.
 * `isAutomatic`: the leader rolls back without a user's request.
 */
type Returning = Asker & Pick<Origin, 'restores'> & { skipsRun?: boolean; isAutomatic?: boolean };

/** Fills in the defaults of a specification from a request, and runs all checks that do not depend on the store. */
export function readSpec(input: ServiceSpecInput | null | undefined): ServiceSpec {
  if (!input) throw swarmError('MISSING_FIELD', { field: 'spec', expected: 'the specification of a service' });
  const spec = withAllRoutes(withEveryAddress(makeServiceSpec(input)));
  validateServiceSpec(spec);
  return spec;
}

export function creation(
  moment: Moment,
  id: string,
  spec: ServiceSpec,
  by: Returning & { isStopped?: boolean },
): StoreChange[] {
  const { view } = moment;
  checkCapabilityNames(spec.task_template.container_spec);
  const stopped =
    by.isStopped === true || joinsStoppedStack(spec, view.services.byStack(spec.labels[STACK_LABEL] ?? ''));
  const service = { ...BLANK, id, stopped, spec: withStoredIds(view, spec), run_skipped: by.skipsRun ?? false };
  // The name is checked last, as in Docker. Some web interfaces try to create a service that they could not update, and
  // show the reason of this second error.
  checkAgainstStored(view, { ...service, id: view.services.byName(spec.name)?.id ?? id });
  checkNameFree('service', view.services.byCaselessName(spec.name), spec.name);
  return withRevision(moment, undefined, service, { ...by, cause: 'created' });
}

/**
 * Returns no changes if the service already has this specification, has no update to resume, and has no older data to
 * accept.
 */
export function update(
  moment: Moment,
  stored: Service,
  spec: ServiceSpec,
  by: Asker & Pick<Returning, 'skipsRun'>,
): StoreChange[] {
  checkCapabilityNames(spec.task_template.container_spec, stored.spec.task_template.container_spec);
  const change = changeOf(moment, stored, withStoredIds(moment.view, spec));
  const origin = { ...by, cause: 'updated' } as const;
  if (change) return write(moment, stored, { ...change, ...(by.skipsRun && SKIPPED) }, origin);
  const endsWait = by.acceptsOlderData && findUnacceptedData(moment.view, stored).length > 0;
  return endsWait ? withRevision(moment, stored, stored, origin) : [];
}

/** Undoes the last change, as `docker service rollback` does. */
export function rollback(moment: Moment, stored: Service, by: Asker): StoreChange[] {
  return write(moment, stored, rollbackOf(moment, stored), { ...by, cause: 'rolled_back' });
}

/**
 * Returns the service to the version of `earlier` (see `restoredSpec`). Returns no changes if it already has that
 * version.
 */
export function restoration(moment: Moment, stored: Service, earlier: ServiceSpec, by: Returning): StoreChange[] {
  const spec = restoredSpec(earlier, stored.spec);
  if (isSameVersion(spec, stored.spec)) return [];
  const change = { ...returnTo(moment, stored, spec, by.isAutomatic), run_skipped: false, ...(by.skipsRun && SKIPPED) };
  return write(moment, stored, change, { ...by, cause: 'rolled_back' });
}

/** Returns the service to a stored revision. A job without a schedule runs again, as after any other change. */
export function rollbackTo(moment: Moment, stored: Service, number: number, by: Asker): StoreChange[] {
  const history = moment.view.serviceRevisions.byService(stored.id);
  const { name } = stored.spec;
  const revision = history.find((each) => each.number === number);
  if (!revision) throw swarmError('SERVICE_REVISION_UNKNOWN', { name, number });
  try {
    return restoration(moment, stored, revision.spec, { ...by, restores: number });
  } catch (error) {
    if (!(error instanceof SwarmError) || error.code === 'OLDER_DATA') throw error;
    throw swarmError('SERVICE_REVISION_UNUSABLE', { name, number, why: error.message }, { cause: error });
  }
}

/** Whether a service whose run was skipped must run when its specification changes from `before` to `spec`. */
const runsAgain = (spec: ServiceSpec, before: ServiceSpec): boolean =>
  isJob(spec) ? isNewRun(spec, before) : !sameMessage(meaningOf(spec.task_template), meaningOf(before.task_template));

/**
 * Increments `force_update` of a service that is not a job. Only jobs number their runs, so a task from before the
 * rollback would otherwise be mistaken for the new run.
 */
function asNewRun(spec: ServiceSpec, before: ServiceSpec): ServiceSpec {
  const force_update = Math.max(spec.task_template.force_update, before.task_template.force_update + 1);
  return isJob(spec) ? spec : { ...spec, task_template: { ...spec.task_template, force_update } };
}

function write(
  moment: Moment,
  stored: Service,
  change: Pick<Service, 'spec'> & Partial<Service>,
  origin: Origin,
): StoreChange[] {
  const auto_update_status = autoUpdateStatusAfter(stored, change.spec);
  const { run_skipped = stored.run_skipped && !runsAgain(change.spec, stored.spec) } = change;
  const spec = stored.run_skipped && !run_skipped ? asNewRun(change.spec, stored.spec) : change.spec;
  const former_routes = sameMessage(spec.routes, stored.spec.routes) ? stored.former_routes : null;
  const next = makeService({
    ...stored,
    auto_update_status,
    ...change,
    spec,
    run_skipped,
    former_routes,
    ...noVersions,
    reapplied: false,
  });
  checkAgainstStored(moment.view, next);
  return withRevision(moment, stored, next, origin);
}
