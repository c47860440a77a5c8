/**
 * Applies the steps of a stack's revision, each of which removes, creates or updates one service. Uses as few
 * transactions as the waits between steps allow. Pure.
 */
import { must } from '../../../lib/assert.js';
import { parseTime, type Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { hasEnded } from '../../../model/convergence/observed.js';
import { isAutomaticRollback } from '../../../model/revision/automatic.js';
import { hasProvedItself, removalAfter } from '../../../model/revision/stack-history.js';
import { isSameVersion } from '../../../model/revision/version.js';
import { graceOf } from '../../../model/service/defaults.js';
import { isSkippable } from '../../../model/service/migration.js';
import { isJob, modeOf } from '../../../model/service/mode.js';
import { meaningOf } from '../../../model/task/meaning.js';
import { sameMessage } from '../../../proto/objects.js';
import type { Confinement, Service, ServiceSpec, StackRevision } from '../../../proto/types.js';
import { variablesRollback } from '../../rules/objects/variables.js';
import { clusterLevel } from '../../rules/objects/levels.js';
import { withCredentials } from '../../rules/specs/registry-auth.js';
import { changeOf } from '../../rules/specs/service-changes.js';
import { withAuthority } from '../../rules/specs/service-history.js';
import { creation, restoration, update } from '../../rules/specs/service-writes.js';
import type { Moment } from '../../rules/tasks/plan.js';
import { ofService } from '../../rules/validate/problem.js';
import { draftOf } from '../../store/draft.js';
import type { StoreView } from '../../store/kinds.js';
import { fitTransaction } from '../../store/transaction.js';
import type { StoreChange } from '../../store/types.js';
import { conversionCommit } from './conversion.js';
import { write, type Step } from './revision.js';
import { formerRoutesOf } from './route-moves.js';
import { observedOf, serviceOf, withLogin } from './stack.js';

export interface Occasion extends Moment {
  newId: () => string;
}

/**
 * Returns the next transaction for a revision in the state `applying`. It also writes the revision, so it is rejected
 * if another deploy has superseded this one. `unsettled` names the services whose update may still be rolled back; a
 * step that takes a port from one of them waits. Throws if a service is invalid.
 */
export function nextSteps(
  occasion: Occasion,
  revision: StackRevision,
  unsettled: ReadonlySet<string>,
): { changes: StoreChange[]; again?: Millis } {
  const open = revision.steps.slice(revision.steps_done);
  if (open[0]?.port_givers.some((name) => unsettled.has(name))) return { changes: [] };
  const again = open[0] && dependentsAwaitedUntil(occasion, revision, open[0]);
  if (again !== undefined) return { changes: [], again };
  const draft = draftOf(occasion.view);
  const groups: StoreChange[][] = [];
  for (const step of open.slice(0, limits.transaction_changes_max)) {
    if (groups.length > 0 && step.port_givers.length + step.dependents.length > 0) break;
    const changes = ofService(step.service, () => changesOf({ ...occasion, view: draft }, revision, step));
    for (const { action, kind, object } of changes) {
      if (kind !== 'service') continue;
      if (action === 'remove') draft.services.remove(object.id);
      else draft.services.put(object);
    }
    if (step === open.at(-1)) changes.push(...undoneRemoval(occasion.view, revision));
    groups.push(
      groups.length === 0
        ? [...conversionCommit(occasion.view, revision), ...variablesRollback(occasion.view, revision), ...changes]
        : changes,
    );
  }
  const taken = fitting(revision, groups);
  const steps_done = revision.steps_done + taken.length;
  const state = steps_done === revision.steps.length ? 'converging' : 'applying';
  return { changes: [write('update', { ...revision, steps_done, state }), ...taken.flat()] };
}

/** Returns the leading groups of changes that fit into one transaction together with the revision. */
function fitting(revision: StackRevision, groups: readonly StoreChange[][]): StoreChange[][] {
  let room = fitTransaction([write('update', revision), ...groups.flat()]).length - 1;
  const taken = groups.filter(({ length }) => (room -= length) >= 0);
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
function dependentsAwaitedUntil(
  { view, now }: Moment,
  revision: StackRevision,
  { dependents }: Step,
): Millis | undefined {
  const seen = observedOf(view, dependents);
  if (dependents.every((id) => hasEnded(seen, id))) return undefined;
  const specs = dependents.flatMap((id) => [...view.tasks.byService(id)].map(({ spec }) => spec));
  const until = parseTime(revision.updated_at) + limits.stop_wait_ms + graceOf(specs);
  return until > now ? until : undefined;
}

/** Returns the writes of one step, based on the current state of its service. */
export function changesOf(occasion: Occasion, revision: StackRevision, step: Step): StoreChange[] {
  const live = serviceOf(occasion.view, revision.stack, step.service);
  if (step.removes) return live ? [{ action: 'remove', kind: 'service', object: live }] : [];
  const confinement = revision.confinements[step.service] ?? null;
  const changes = writesOf(occasion, revision, step, confinement);
  const former_routes = formerRoutesOf(revision, live, specOf(revision, step));
  if (changes.length > 0 || !live)
    return changes.map((one) => (one.kind === 'service' ? { ...one, object: { ...one.object, former_routes } } : one));
  // The user who deploys a service becomes responsible for it, even if its specification is unchanged.
  const cause = revision.cause === 'rolled_back' ? 'rolled_back' : 'updated';
  const object = withAuthority(occasion.view, live, { ...live, former_routes }, { cause, confinement });
  return sameMessage(live, object) ? [] : [{ action: 'update', kind: 'service', object }];
}

function writesOf(
  occasion: Occasion,
  revision: StackRevision,
  step: Step,
  confinement: Confinement | null,
): StoreChange[] {
  const { view } = occasion;
  const live = serviceOf(view, revision.stack, step.service);
  const spec = specOf(revision, step);
  const login = revision.logins[step.service] ?? '';
  const by = {
    author: revision.author,
    stack_revision: revision.number,
    confinement,
    acceptsOlderData: revision.accept_older_data,
  };
  const history = view.stackRevisions.byStack(revision.stack);
  const target = history.find(({ number }) => number === revision.restores);
  const hasRun = step.run_skipped || (target !== undefined && hasProvedItself(spec, target, history));
  const skipsRun = hasRun && isSkippable(revision.services, spec, clusterLevel(view));
  const returning = { ...by, skipsRun, isAutomatic: isAutomaticRollback(revision) };
  if (!live)
    return creation(occasion, occasion.newId(), withLogin(spec, login), { ...returning, isStopped: step.stopped });
  if (revision.cause === 'rolled_back') {
    return needsRestoring(live, spec) ? restoration(occasion, live, withLogin(spec, login), returning) : [];
  }
  const wanted = wantedOf(live, spec, step);
  if (step.run_skipped && wanted === live.spec) return [];
  // A new registry login restarts no task, but it would make an unchanged job run again.
  const takesLogin = login !== '' && !(wanted === live.spec && isJob(spec));
  return update(occasion, live, takesLogin ? withLogin(wanted, login) : wanted, {
    ...by,
    skipsRun: step.run_skipped && live.run_skipped,
  });
}

/** Whether the step does more than store a registry login or a confinement. Throws MODE_CHANGE. */
export function isChange(moment: Moment, revision: StackRevision, step: Step): boolean {
  const live = serviceOf(moment.view, revision.stack, step.service);
  if (step.removes || !live) return true;
  const spec = specOf(revision, step);
  if (revision.cause === 'rolled_back') return needsRestoring(live, spec);
  return changeOf(moment, live, wantedOf(live, spec, step)) !== undefined;
}

export const specOf = ({ services }: StackRevision, { service }: Step): ServiceSpec =>
  must(
    services.find(({ name }) => name === service),
    `the specification of ${service}`,
  );

function needsRestoring(live: Service, spec: ServiceSpec): boolean {
  const mode = modeOf(live.spec);
  if (mode !== modeOf(spec)) throw swarmError('MODE_CHANGE', { name: spec.name, mode: mode.replace('_', '-') });
  return !isSameVersion(live.spec, spec);
}

/**
 * Returns `spec` with what the managers may have changed since the plan: they count the runs of a schedule in
 * `force_update`, and autoscaling sets the number of replicas. Returns the object `live.spec` itself if that is
 * equivalent.
 */
function wantedOf(live: Service, spec: ServiceSpec, { keeps_replicas, forces }: Step): ServiceSpec {
  const { mode, task_template: task } = live.spec;
  const wanted = {
    ...spec,
    mode: keeps_replicas ? mode : spec.mode,
    task_template: { ...spec.task_template, force_update: task.force_update + Number(forces) },
  };
  const meaning = (one: ServiceSpec): ServiceSpec => ({ ...one, task_template: meaningOf(one.task_template) });
  return sameMessage(meaning(wanted), meaning(live.spec)) ? live.spec : withCredentials(wanted, live, 'spec');
}

/**
 * Marks the stack's removal as undone, in the last step of a rollback. Until then, another attempt may need the
 * removal's record.
 */
function undoneRemoval(view: StoreView, { stack, restores }: StackRevision): StoreChange[] {
  const record = removalAfter(view.stackRevisions.byStack(stack), restores);
  return record?.removal ? [write('update', { ...record, removal: { ...record.removal, is_undone: true } })] : [];
}
