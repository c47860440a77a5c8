/**
 * Creates the revision that automatically rolls back a failed deploy. A rollback is a new revision that `restores` the
 * specifications of an earlier one (the target). Pure.
 */
import { parseTime } from '../../../lib/clock.js';
import { SwarmError } from '../../../lib/errors.js';
import { formatShortList } from '../../../lib/short-list.js';
import { findRenames } from '../../../model/directories/renames.js';
import { listRequiredServices } from '../../../model/disruption/dependents.js';
import { findDeploySources } from '../../../model/revision/sources.js';
import { findRollbackTarget, hasVersion, listChangedServices } from '../../../model/revision/stack-history.js';
import { withCurrentRegistryLogin } from '../../../model/revision/version.js';
import { canSkipOnRollback } from '../../../model/service/migration.js';
import { getServiceMode } from '../../../model/service/mode.js';
import { sortDependentsFirst } from '../../../model/stack/dependency-order.js';
import { sortForDeploy } from '../../../model/stack/deploy-order.js';
import type { Service, ServiceSpec, StackRevision } from '../../../proto/types.js';
import { checkStackRollback } from '../../rules/datasets/changes.js';
import { findLaterVersion } from '../../rules/specs/later-version.js';
import { judgeImageAgainstData } from '../../rules/tasks/image-verdict.js';
import { checkNetworksExist } from '../../rules/validate/attachments.js';
import { withServiceContext } from '../../rules/validate/errors.js';
import { checkReferencesExist } from '../../rules/validate/references.js';
import type { StoreMoment, StoreView } from '../../store/types.js';
import { withFolders } from './folders.js';
import { buildRevisionContent, endRevision, createStackRevision } from './revision.js';
import { getRegistryLogin, findStackService, listStackServices } from './stack.js';
import { isChangingStep, getStepSpec } from './steps.js';
import { findRestoredValues } from './variables.js';

/** Whether the service was rolled back from the revision's version, automatically or by a user. */
export const wasRolledBack = ({ spec, update_status }: Service, revision: StackRevision): boolean =>
  revision.cause === 'deployed' &&
  (update_status?.state.startsWith('rollback_') ?? false) &&
  !hasVersion(revision.services, spec);

/**
 * Whether a rollback of the stack may follow the revision. Without the user's request, that excludes a conversion of
 * folders, which no rollback undoes, and a restricted role, which was not checked against the earlier revision.
 */
export function mayEndInRollback(revision: StackRevision): boolean {
  const { cause, steps, conversion, confinements } = revision;
  const isReversible = cause === 'deployed' && !conversion && Object.keys(confinements).length === 0;
  return revision.rollback_on_failure || (isReversible && steps.some(({ removes }) => removes));
}

/** Whether a failure of the stack's last revision rolls back the whole stack. */
export const shouldRollBackOnFailure = (view: StoreView, revision: StackRevision): boolean =>
  needsRollback(view, revision) && findRollbackObstacle(view, revision.stack) === undefined;

/**
 * Whether the user has asked for a rollback, or a service has returned to a version that requires a service which the
 * revision has removed. That version cannot work alone.
 */
function needsRollback(view: StoreView, revision: StackRevision): boolean {
  if (revision.rollback_on_failure) return true;
  if (!mayEndInRollback(revision)) return false;
  const isRestoredByRollback = (name: string): boolean =>
    !view.services.byName(name) &&
    revision.steps.some(({ service, removes }) => removes && service === name) &&
    (findRollbackTarget(view.stackRevisions.byStack(revision.stack))?.services ?? []).some(
      (spec) => spec.name === name,
    );
  return listChangedServices(revision)
    .flatMap((name) => findStackService(view, revision.stack, name) ?? [])
    .filter((service) => wasRolledBack(service, revision))
    .some(({ spec }) => spec.depends_on.some(({ service, required }) => required && isRestoredByRollback(service)));
}

/**
 * Says why the leader must not roll the stack back, if that could start an older image on the data of an upgrade. That
 * is so wherever the plan of the same rollback would ask a user, and while a new image may be starting.
 */
export function findRollbackObstacle(view: StoreView, stack: string): string | undefined {
  const specs = findRollbackTarget(view.stackRevisions.byStack(stack))?.services ?? [];
  const live = listStackServices(view, stack);
  const isSuccessor = (earlier: ServiceSpec, { spec }: Service): boolean =>
    spec.name === earlier.name ||
    (!specs.some(({ name }) => name === spec.name) && findRenames([earlier], [spec]).length > 0);
  const names = specs
    .filter((spec) => !canSkipOnRollback(specs, spec))
    .filter(
      (spec) =>
        findLaterVersion(view, spec, specs, true) !== undefined ||
        live.some(
          (service) =>
            isSuccessor(spec, service) && judgeImageAgainstData(view, service, spec.task_template) !== 'safe',
        ),
    )
    .map(({ name }) => name);
  return names.length > 0
    ? `${formatShortList(names)} would get an earlier image, and the new one may have converted the data`
    : undefined;
}

/**
 * `failed` is the stack's last revision, which still has the registry logins from before its deploy (`former_logins`).
 * Services keep their current number of replicas. If the rollback is impossible, for example because a service would
 * get older data than it last wrote, the returned revision has already failed. `deployed_values` are the values of the
 * stack's variables that deploys have set. `withFolders` records which version of its files each folder gets that
 * deploys upload into a volume.
 */
export function createRollbackRevision(moment: StoreMoment, failed: StackRevision): StackRevision {
  const { stack } = failed;
  const history = moment.view.stackRevisions.byStack(stack);
  const target = findRollbackTarget(history);
  const targetSpecs = target?.services ?? [];
  const liveServices = listStackServices(moment.view, stack);
  // An update cannot change the mode, so a service with another mode is removed and created again.
  const hasSameNameAndMode = (a: ServiceSpec, b: ServiceSpec): boolean =>
    a.name === b.name && getServiceMode(a) === getServiceMode(b);
  const kept = listKeptDependencies(moment.view, failed, targetSpecs);
  const removed = sortDependentsFirst(
    liveServices.filter(
      (service) => !kept.includes(service) && !targetSpecs.some((spec) => hasSameNameAndMode(spec, service.spec)),
    ),
  );
  const changed = targetSpecs.map((spec) => {
    const current = liveServices.find((service) => hasSameNameAndMode(spec, service.spec)) ?? null;
    const removalStep = failed.steps.find(({ service, removes }) => removes && service === spec.name);
    const replicas = current?.spec.mode.replicated?.replicas ?? removalStep?.replicas;
    const keepsCurrentReplicas = spec.mode.replicated && replicas !== undefined;
    return {
      current,
      spec: keepsCurrentReplicas ? { ...spec, mode: { ...spec.mode, replicated: { replicas } } } : spec,
    };
  });
  const baseRevision = createStackRevision(stack, failed.number + 1, {
    cause: 'rolled_back',
    restores: target?.number ?? 0,
    name: target?.name ?? '',
    commit: target?.commit ?? null,
    // A copy, since the target may leave the history first.
    sources: target ? findDeploySources(history, target) : null,
    deployed_values: findRestoredValues(history, target),
  });
  try {
    checkStackRollback(
      moment,
      { specs: targetSpecs, remove_services: removed.map(({ spec }) => spec.name) },
      { stack, revision: target?.number ?? 0 },
    );
    const content = buildRevisionContent({ removed, changed: sortForDeploy(changed) }, liveServices, 'rolled_back');
    // The rollback is attributed to the user of the failed deploy. So its services get the same `confinements`, which
    // restrict what that user's services may do.
    const confinements = { ...target?.confinements, ...failed.confinements };
    const revision = { ...baseRevision, ...content, confinements, logins: failed.former_logins };
    checkObjectsExist(moment, revision);
    return withFolders(moment, revision, { target });
  } catch (error) {
    if (!(error instanceof SwarmError)) throw error;
    return endRevision(moment, withFolders(moment, { ...baseRevision, services: targetSpecs }), {
      state: 'failed',
      message: error.message,
    });
  }
}

/**
 * Returns the services that the target requires but lacks, and that were there before the failed deploy. Their removal
 * would take down what worked until then.
 */
function listKeptDependencies(view: StoreView, failed: StackRevision, targetSpecs: readonly ServiceSpec[]): Service[] {
  return targetSpecs
    .flatMap((spec) => listRequiredServices(spec, view.services))
    .filter(({ spec }) => !targetSpecs.some(({ name }) => name === spec.name))
    .filter(({ created_at }) => parseTime(created_at) < parseTime(failed.created_at));
}

/** Throws if a service that the revision changes needs a secret, config or network that no longer exists. */
export function checkObjectsExist(moment: StoreMoment, revision: StackRevision): void {
  const { view } = moment;
  for (const step of revision.steps) {
    const isNew = step.service_id === '';
    if (step.removes || !(isNew || isChangingStep(moment, revision, step))) continue;
    const spec = getStepSpec(revision, step);
    withServiceContext(spec.name, () => {
      checkReferencesExist(view, { id: findStackService(view, revision.stack, spec.name)?.id ?? '', spec });
      checkNetworksExist(view, spec);
    });
  }
}

/**
 * Returns the registry logins of `liveServices` that apply to the images of `target`. The caller saves them for a
 * rollback to `target`, because a deploy may remove or replace them.
 */
export function collectLogins(
  target: StackRevision | undefined,
  liveServices: readonly Pick<Service, 'spec'>[],
): Record<string, string> {
  const entries = (target?.services ?? []).flatMap(({ name, task_template: earlier }) => {
    const current = liveServices.find(({ spec }) => spec.name === name)?.spec.task_template;
    const login = current && getRegistryLogin({ task_template: withCurrentRegistryLogin(current, earlier) });
    return login ? [[name, login] as const] : [];
  });
  return Object.fromEntries(entries);
}
