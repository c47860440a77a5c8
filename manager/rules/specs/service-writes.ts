/**
 * The ways in which a service gets a specification, as pure functions. Each checks it against what is stored, and
 * returns one transaction. Users' requests and the leader's deploys both use them.
 */
import { SwarmError, swarmError } from '../../../lib/errors.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { isSameVersion, restoredSpec } from '../../../model/revision/version.js';
import { withAllRoutes } from '../../../model/route/service-routes.js';
import { isJob, isNewRun } from '../../../model/service/mode.js';
import { joinsStoppedStack } from '../../../model/service/stopped.js';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import { makeService, makeServiceSpec } from '../../../proto/objects.js';
import type { Service, ServiceSpec } from '../../../proto/types.js';
import type { StoreChange } from '../../store/types.js';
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

/** Who asks for a change. */
type Asker = Pick<Origin, 'author' | 'stack_revision' | 'confinement'>;

/**
 * `skipsRun`: if the service is a job, it has done its work with this version before, and does not run.
 * `isAutomatic`: the leader goes back by itself.
 */
type Returning = Asker & Pick<Origin, 'restores'> & { skipsRun?: boolean; isAutomatic?: boolean };

/** Completes a specification from a request, and checks all that does not depend on the store. */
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
  const service = { ...BLANK, id, stopped, spec: withStoredIds(view, spec), run_skipped: isSkipped(spec, by) };
  // The name is checked last, as in Docker. Some web interfaces try to create a service that they could not update,
  // and show the reason of this second refusal.
  checkAgainstStored(view, { ...service, id: view.services.byName(spec.name)?.id ?? id });
  checkNameFree('service', view.services.byCaselessName(spec.name), spec.name);
  return withRevision(moment, undefined, service, { ...by, cause: 'created' });
}

/** Returns no change if the service has this specification, and no update to continue. */
export function update(moment: Moment, stored: Service, spec: ServiceSpec, by: Asker): StoreChange[] {
  checkCapabilityNames(spec.task_template.container_spec, stored.spec.task_template.container_spec);
  const change = changeOf(moment, stored, withStoredIds(moment.view, spec));
  return change ? write(moment, stored, change, { ...by, cause: 'updated' }) : [];
}

/** Undoes the last change, as `docker service rollback` does. */
export function rollback(moment: Moment, stored: Service, by: Asker): StoreChange[] {
  return write(moment, stored, rollbackOf(moment, stored), { ...by, cause: 'rolled_back' });
}

/** Returns to the version of `earlier`, by `restoredSpec`. Returns no change if the service has that version. */
export function restoration(moment: Moment, stored: Service, earlier: ServiceSpec, by: Returning): StoreChange[] {
  const spec = restoredSpec(earlier, stored.spec);
  if (isSameVersion(spec, stored.spec)) return [];
  const change = { ...returnTo(moment, stored, spec, by.isAutomatic), run_skipped: isSkipped(spec, by) };
  return write(moment, stored, change, { ...by, cause: 'rolled_back' });
}

/** Returns to a kept revision of the service. A job without a schedule runs again, as after any other change. */
export function rollbackTo(moment: Moment, stored: Service, number: number, by: Asker): StoreChange[] {
  const history = moment.view.serviceRevisions.byService(stored.id);
  const { name } = stored.spec;
  const revision = history.find((each) => each.number === number);
  if (!revision) throw swarmError('SERVICE_REVISION_UNKNOWN', { name, number });
  try {
    return restoration(moment, stored, revision.spec, { ...by, restores: number });
  } catch (error) {
    if (!(error instanceof SwarmError)) throw error;
    throw swarmError('SERVICE_REVISION_UNUSABLE', { name, number, why: error.message }, { cause: error });
  }
}

/** A job with a schedule does not run for a change anyway. */
const isSkipped = (spec: ServiceSpec, { skipsRun = false }: Returning): boolean =>
  skipsRun && isJob(spec) && spec.schedule === '';

function write(
  moment: Moment,
  stored: Service,
  change: Pick<Service, 'spec'> & Partial<Service>,
  origin: Origin,
): StoreChange[] {
  const auto_update_status = autoUpdateStatusAfter(stored, change.spec);
  const run_skipped = stored.run_skipped && !isNewRun(change.spec, stored.spec);
  const next = makeService({ ...stored, auto_update_status, run_skipped, ...change, ...noVersions, reapplied: false });
  checkAgainstStored(moment.view, next);
  return withRevision(moment, stored, next, origin);
}
