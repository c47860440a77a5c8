/**
 * Applies the steps of a stack's revision, each of which removes, creates or updates one service. Uses as few
 * transactions as the waits between steps allow. A rollback is a revision that `restores` an earlier one. A confinement
 * is the restrictions on a service that a user with the role `deploy` has deployed. Pure.
 */
import { must } from '../../../lib/assert.js';
import { parseTime, type Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { isServiceGone } from '../../../model/convergence/observed.js';
import type { ProposedServices } from '../../../model/dataset/comparison.js';
import { isAutomaticRollback } from '../../../model/revision/automatic.js';
import { listFormerDockerServices } from '../../../model/revision/docker-services.js';
import { hasVersionSucceeded, findRemovalAfter } from '../../../model/revision/stack-history.js';
import { isSameVersion } from '../../../model/revision/version.js';
import { isAssetJob } from '../../../model/service/asset-jobs.js';
import { getMaxStopGracePeriod } from '../../../model/service/defaults.js';
import { canSkipOnRollback } from '../../../model/service/migration.js';
import { isJob, getServiceMode } from '../../../model/service/mode.js';
import { normalizeTaskSpec } from '../../../model/task/normalize-spec.js';
import { isRestoreRevision } from '../../../model/volume/activity.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { Confinement, Service, ServiceSpec, StackRevision } from '../../../proto/types.js';
import { buildVariablesRollback } from '../../rules/objects/variables.js';
import { withRegistryCredentials } from '../../rules/specs/registry-auth.js';
import { computeUpdate } from '../../rules/specs/service-changes.js';
import { withConfinement } from '../../rules/specs/service-history.js';
import { buildServiceCreation, buildServiceRestoration, buildServiceUpdate } from '../../rules/specs/service-writes.js';
import { withServiceContext } from '../../rules/validate/errors.js';
import { createStoreDraft } from '../../store/draft.js';
import type { StoreView } from '../../store/kinds.js';
import { fitTransaction } from '../../store/transaction.js';
import type { StoreChange, StoreMoment } from '../../store/types.js';
import { readStepConsents } from './consents.js';
import { commitConversion } from './conversion.js';
import { writeRevision, type RevisionStep } from './revision.js';
import { computeFormerRoutes } from './route-moves.js';
import { buildObservedState, findStackService, withLogin } from './stack.js';

export interface StepContext extends StoreMoment {
  newId: () => string;
}

/**
 * Returns the next transaction for a revision in the state `applying`, or in `recheckAt` the time at which to call
 * again. After the last step, the revision becomes `converging`: it waits for its tasks. Throws if a service is
 * invalid.
 *
 * The transaction also writes the revision, so it is rejected if another deploy has superseded this one.
 *
 * A step that takes over a published port lists the services that give up the port in `port_givers`. It waits while one
 * of them is in `unsettledServices`, since that service's update may still be rolled back.
 */
export function planNextSteps(
  context: StepContext,
  revision: StackRevision,
  unsettledServices: ReadonlySet<string>,
): { changes: StoreChange[]; recheckAt?: Millis } {
  const pendingSteps = revision.steps.slice(revision.steps_done);
  if (pendingSteps[0]?.port_givers.some((name) => unsettledServices.has(name))) return { changes: [] };
  const waitUntil = pendingSteps[0] && findDependentsDeadline(context, revision, pendingSteps[0]);
  if (waitUntil !== undefined) return { changes: [], recheckAt: waitUntil };
  const draft = createStoreDraft(context.view);
  /**
   * The changes of each step. A step that may have to wait always begins a new transaction. The first group also
   * records the volumes into which the deploy has copied host folders (`commitConversion`), and restores the stack's
   * stored variables if this is a rollback.
   */
  const groups: StoreChange[][] = [];
  for (const step of pendingSteps.slice(0, limits.deploy_steps_max)) {
    if (groups.length > 0 && step.port_givers.length + step.dependents.length > 0) break;
    const changes = withServiceContext(step.service, () => applyStep({ ...context, view: draft }, revision, step));
    for (const { action, kind, object } of changes) {
      if (kind !== 'service') continue;
      if (action === 'remove') draft.services.remove(object.id);
      else draft.services.put(object);
    }
    if (step === pendingSteps.at(-1)) changes.push(...markRemovalUndone(context.view, revision));
    groups.push(
      groups.length === 0
        ? [...commitConversion(context.view, revision), ...buildVariablesRollback(context.view, revision), ...changes]
        : changes,
    );
  }
  const taken = takeFittingGroups(revision, groups);
  const steps_done = revision.steps_done + taken.length;
  const state = steps_done === revision.steps.length ? 'converging' : 'applying';
  return { changes: [writeRevision('update', { ...revision, steps_done, state }), ...taken.flat()] };
}

/** Returns the leading groups of changes that fit into one transaction together with the revision. */
function takeFittingGroups(revision: StackRevision, groups: readonly StoreChange[][]): StoreChange[][] {
  let freeChanges = fitTransaction([writeRevision('update', revision), ...groups.flat()]).length - 1;
  const taken = groups.filter(({ length }) => (freeChanges -= length) >= 0);
  if (taken.length > 0 || groups.length === 0) return taken;
  const name = revision.steps[revision.steps_done]?.service ?? '';
  throw swarmError('LIMIT_REACHED', {
    what: `the size of the change of service ${name}`,
    limit: limits.raft_entry_bytes_max,
  });
}

/**
 * Returns until when a removal waits for the service's dependents to stop, or undefined if it need not wait. They may
 * need the service for a clean shutdown, as in `docker compose down`.
 */
function findDependentsDeadline(
  { view, now }: StoreMoment,
  revision: StackRevision,
  { dependents }: RevisionStep,
): Millis | undefined {
  const observed = buildObservedState(view, dependents);
  if (dependents.every((id) => isServiceGone(observed, id))) return undefined;
  const specs = dependents.flatMap((id) => [...view.tasks.byService(id)].map(({ spec }) => spec));
  const deadline = parseTime(revision.updated_at) + limits.stop_wait_ms + getMaxStopGracePeriod(specs);
  return deadline > now ? deadline : undefined;
}

/** Returns the writes of one step, based on the current state of its service. */
export function applyStep(context: StepContext, revision: StackRevision, step: RevisionStep): StoreChange[] {
  const live = findStackService(context.view, revision.stack, step.service);
  if (step.removes) return live ? [{ action: 'remove', kind: 'service', object: live }] : [];
  const confinement = revision.confinements[step.service] ?? null;
  const changes = planServiceWrites(context, revision, step, confinement);
  /** The HTTP routes that the service keeps serving until the new tasks work. */
  const former_routes = computeFormerRoutes(revision, live, getStepSpec(revision, step));
  if (changes.length > 0 || !live)
    return changes.map((change) =>
      change.kind === 'service' ? { ...change, object: { ...change.object, former_routes } } : change,
    );
  // The user who deploys a service becomes responsible for it, even if its specification is unchanged.
  const cause = revision.cause === 'rolled_back' ? 'rolled_back' : 'updated';
  const object = withConfinement(context.view, live, { ...live, former_routes }, { cause, confinement });
  return isSameMessage(live, object) ? [] : [{ action: 'update', kind: 'service', object }];
}

/**
 * Returns the writes that create, restore or update the step's service. `run_skipped` marks a job or a schema migration
 * that gets its specification without running again.
 */
function planServiceWrites(
  context: StepContext,
  revision: StackRevision,
  step: RevisionStep,
  confinement: Confinement | null,
): StoreChange[] {
  const { view } = context;
  const live = findStackService(view, revision.stack, step.service);
  const spec = getStepSpec(revision, step);
  const registryLogin = revision.logins[step.service] ?? '';
  const attribution = {
    author: revision.author,
    stack_revision: revision.number,
    confinement,
    accept: readStepConsents(revision),
    revisionChange: toProposedServices(revision),
    passedGate: revision.upgrade_gate,
    skipsBackup: revision.skips_backup,
  };
  const history = view.stackRevisions.byStack(revision.stack);
  const target = history.find(({ number }) => number === revision.restores);
  /** A rollback does not repeat a job or migration whose version has succeeded, unless a later run has undone its work. */
  const isDone =
    step.run_skipped ||
    (target !== undefined && hasVersionSucceeded(spec, target, history) && !isAssetJob(revision.services, spec));
  const skipsRun = isDone && canSkipOnRollback(revision.services, spec);
  const restoreOptions = { ...attribution, skipsRun, isAutomatic: isAutomaticRollback(revision) };
  if (!live) {
    const isNew = revision.cause === 'deployed' && !isRestoreRevision(view, revision);
    return buildServiceCreation(context, context.newId(), withLogin(spec, registryLogin), {
      ...restoreOptions,
      mayInheritData: isNew,
      hasDockerSemantics: !isNew && listFormerDockerServices(view.stackRevisions, [spec]).length > 0,
      isStopped: step.stopped,
      restoredHostnames: step.restored_hostnames,
    });
  }
  if (revision.cause === 'rolled_back') {
    return needsRestoring(live, spec)
      ? buildServiceRestoration(context, live, withLogin(spec, registryLogin), restoreOptions)
      : [];
  }
  const desired = computeDesiredSpec(live, spec, step);
  if (step.run_skipped && desired === live.spec) return [];
  // A new registry login restarts no task, but it would make an unchanged job run again.
  const takesRegistryLogin = registryLogin !== '' && !(desired === live.spec && isJob(spec));
  return buildServiceUpdate(context, live, takesRegistryLogin ? withLogin(desired, registryLogin) : desired, {
    ...attribution,
    skipsRun: step.run_skipped && live.run_skipped,
  });
}

/** A deploy has a step for each service of its file. Its revision also has the services that it does not prune. */
function toProposedServices({ services, steps }: StackRevision): ProposedServices {
  const inFile = new Set(steps.flatMap(({ service, removes }) => (removes ? [] : service)));
  return {
    specs: services.filter(({ name }) => inFile.has(name)),
    remove_services: steps.flatMap(({ service, removes }) => (removes ? service : [])),
    orphans: services.flatMap(({ name }) => (inFile.has(name) ? [] : name)),
  };
}

/** Whether the step does more than store a registry login or a confinement. Throws MODE_CHANGE. */
export function isChangingStep(moment: StoreMoment, revision: StackRevision, step: RevisionStep): boolean {
  const live = findStackService(moment.view, revision.stack, step.service);
  if (step.removes || !live) return true;
  const spec = getStepSpec(revision, step);
  if (revision.cause === 'rolled_back') return needsRestoring(live, spec);
  return computeUpdate(moment, live, computeDesiredSpec(live, spec, step)) !== undefined;
}

export const getStepSpec = ({ services }: StackRevision, { service }: RevisionStep): ServiceSpec =>
  must(
    services.find(({ name }) => name === service),
    `the specification of ${service}`,
  );

function needsRestoring(live: Service, spec: ServiceSpec): boolean {
  const mode = getServiceMode(live.spec);
  if (mode !== getServiceMode(spec)) throw swarmError('MODE_CHANGE', { name: spec.name, mode: mode.replace('_', '-') });
  return !isSameVersion(live.spec, spec);
}

/**
 * Returns `spec`, but keeps the values that the managers may have changed since the deploy was planned: `force_update`,
 * in which they count the runs of a scheduled job, and the number of replicas, which autoscaling sets. A step that
 * `forces` restarts the tasks even if the version stays. Returns the object `live.spec` itself if that is equivalent.
 */
function computeDesiredSpec(live: Service, spec: ServiceSpec, { keeps_replicas, forces }: RevisionStep): ServiceSpec {
  const { mode, task_template: task } = live.spec;
  const desired = {
    ...spec,
    mode: keeps_replicas ? mode : spec.mode,
    task_template: { ...spec.task_template, force_update: task.force_update + Number(forces) },
  };
  const normalize = (candidate: ServiceSpec): ServiceSpec => ({
    ...candidate,
    task_template: normalizeTaskSpec(candidate.task_template),
  });
  return isSameMessage(normalize(desired), normalize(live.spec))
    ? live.spec
    : withRegistryCredentials(desired, live, 'spec');
}

/**
 * If a rollback brings back a removed stack, marks that removal as undone in the last step. Until then, another attempt
 * may need the removal's record.
 */
function markRemovalUndone(view: StoreView, { stack, restores }: StackRevision): StoreChange[] {
  const record = findRemovalAfter(view.stackRevisions.byStack(stack), restores);
  return record?.removal
    ? [writeRevision('update', { ...record, removal: { ...record.removal, is_undone: true } })]
    : [];
}
