/**
 * Queries on the revision history of one stack, which is sorted oldest first. Each deploy, rollback or removal of the
 * stack is a revision.
 *
 * The leader carries a revision out in `steps`, one for each service (state `applying`), and then waits for the tasks
 * (`converging`). The revision ends as `succeeded` or `failed`, or as `superseded` if another change interrupts it. If
 * a problem shows up only after it has succeeded, that is recorded in its `fault`. A revision with the cause `found`
 * records changes that were made outside of deploys.
 */
import type { ServiceSpec, StackRevision } from '../../proto/types.js';
import { isSameTaskTemplate, isSameVersion } from './version.js';

type StackHistory = readonly StackRevision[];

export const isRevisionInProgress = ({ state }: StackRevision): boolean =>
  state === 'applying' || state === 'converging';

/** Whether the services are still as this revision has left them. */
export const isRevisionInEffect = ({ state, rollback_on_failure }: StackRevision): boolean =>
  state !== 'superseded' && !(state === 'failed' && rollback_on_failure);

/**
 * Whether the revision fails if it makes no progress for `limits.deploy_progress_ms`. That applies to rollbacks, and to
 * deploys that roll back on failure, unless the user has set a `timeout` (0 means none).
 */
export const hasProgressDeadline = ({ timeout, rollback_on_failure, cause }: StackRevision): boolean =>
  timeout === 0 && (rollback_on_failure || cause === 'rolled_back');

/**
 * Whether the revision may finish on the strength of health checks that nodes run early, ahead of their interval. Not
 * with `--rollback-on-failure`, where the result decides whether the new version stays. And not while steps are still
 * being applied, since a step that takes over a port needs the previous update to be complete.
 */
export const canFinishEarly = ({ state, rollback_on_failure }: StackRevision): boolean =>
  !rollback_on_failure && state !== 'applying';

export const hasRevisionFailed = ({ state, fault }: StackRevision): boolean => state === 'failed' || fault !== null;

/**
 * Returns the last revision that has succeeded, and has no fault. A rollback that a deploy has cut short counts as its
 * target, since the user has given up the revisions in between.
 */
export function findLastGoodStackRevision(history: StackHistory): StackRevision | undefined {
  const good = history.filter(({ state, fault }) => state === 'succeeded' && !fault);
  const findCounterpart = (revision: StackRevision): StackRevision | undefined =>
    revision.cause === 'rolled_back' && revision.state === 'superseded'
      ? good.find(({ number }) => number === revision.restores)
      : good.find((each) => each === revision);
  return history.map(findCounterpart).findLast((revision) => revision !== undefined);
}

export const getRevisionDisplayState = ({ state, fault }: StackRevision): StackRevision['state'] | 'faulty' =>
  state === 'succeeded' && fault ? 'faulty' : state;

/** Returns `revision 4`, or `revision 4 "a1b2c3d Fix the basket"`. */
export const formatRevisionTitle = ({ number, name }: Pick<StackRevision, 'number' | 'name'>): string =>
  `revision ${number}${name && ` "${name}"`}`;

/** Returns the last revision that a user has asked for. Those that the managers create have no request id. */
export const findLastRequestedRevision = (history: StackHistory): StackRevision | undefined =>
  history.findLast(({ request_id }) => request_id !== '');

/**
 * Returns the names of the services that the revision's steps have reached so far. The revision's result depends on
 * these services.
 */
export const listChangedServices = ({ steps, steps_done }: StackRevision): string[] =>
  steps.slice(0, steps_done).flatMap(({ service, removes }) => (removes ? [] : [service]));

/**
 * Whether the revision records a removal of the stack that no rollback has undone. A removal can be undone for some
 * hours, and its `target` is the number of the revision that this brings back.
 */
export const isRemoval = ({ removal }: StackRevision): boolean => removal !== null && !removal.is_undone;

export interface RevisionTable {
  values(): Iterable<StackRevision>;
  byStack(stack: string): StackHistory;
}

export interface UndoableRemoval {
  stack: string;
  /** The services that undoing the removal brings back. */
  services: readonly ServiceSpec[];
  hoursLeft: number;
  isDeployedAgain: boolean;
}

export const listUndoableRemovals = (table: RevisionTable): UndoableRemoval[] =>
  [...table.values()].flatMap(({ stack, removal }) => {
    if (!removal || removal.is_undone) return [];
    const history = table.byStack(stack);
    const services = history.find(({ number }) => number === removal.target)?.services ?? [];
    return { stack, services, hoursLeft: removal.hours_left, isDeployedAgain: !history.at(-1)?.removal };
  });

/** Returns the names of the stacks with a history that does not end in a removal. */
export const listDeployedStacks = (table: RevisionTable): string[] =>
  [...new Set(Array.from(table.values(), ({ stack }) => stack))].filter(
    (stack) => !table.byStack(stack).at(-1)?.removal,
  );

/** Leaves out the revisions of an earlier stack with this name, and the removals themselves. */
export const listRevisionsSinceRemoval = (history: StackHistory): StackHistory =>
  history.slice(history.findLastIndex(isRemoval) + 1).filter(({ removal }) => !removal);

/**
 * Returns the removal that a rollback to the revision with this number would undo. The number 0 stands for a stack
 * without services.
 */
export const findRemovalAfter = (history: StackHistory, number: number): StackRevision | undefined =>
  number === 0 ? undefined : history.find((revision) => revision.number > number && isRemoval(revision));

/**
 * Returns the default target of a rollback. If the last revision has succeeded, that is the last good revision with
 * different services that nobody has rolled back. Otherwise it is the last good revision, or else the previous one.
 */
export function findRollbackTarget(all: StackHistory): StackRevision | undefined {
  const history = listRevisionsSinceRemoval(all);
  const [current, earlier] = [history.at(-1), history.slice(0, -1)];
  if (current?.state !== 'succeeded') return findLastGoodStackRevision(earlier) ?? earlier.at(-1);
  // Skip revisions without services, so that nobody removes the whole stack by accident.
  const others = earlier.filter(({ services }) => services.length > 0 && !isSameStack(services, current.services));
  return findLastGoodStackRevision(others.filter((revision) => !findUndoingRollback(revision, history)));
}

/**
 * If the last revision is a rollback, returns its target. A further rollback without a number is taken for a repetition,
 * as by a retried job, and goes there too: any other target would be the release that was given up, or one that nobody
 * has asked for.
 */
export function findRepeatedRollbackTarget(history: StackHistory): StackRevision | undefined {
  const last = history.at(-1);
  if (last?.cause !== 'rolled_back' || last.restores === 0) return undefined;
  // The target may have left the history since.
  return history.find(({ number }) => number === last.restores) ?? last;
}

/**
 * Returns the rollback that last replaced the services of `revision`. Returns undefined if they were replaced in
 * another way.
 */
export function findUndoingRollback(revision: StackRevision, history: StackHistory): StackRevision | undefined {
  const last = history.findLastIndex(({ services }) => isSameStack(services, revision.services));
  const next = history.slice(last + 1).find(({ cause }) => cause !== 'found');
  return next?.cause === 'rolled_back' ? next : undefined;
}

/**
 * Whether this version of a service of `target` has run successfully. A rollback need not run such a job again. A
 * `found` revision lists as `unproven` the services that were not known to run well.
 */
export const hasVersionSucceeded = (spec: ServiceSpec, target: StackRevision, history: StackHistory): boolean =>
  (target.cause === 'found' && !target.unproven.includes(spec.name)) ||
  history.some(({ state, services }) => state === 'succeeded' && hasVersion(services, spec));

/**
 * Whether a service (`dependency`) is too old for a service that depends on it (`dependent`). That is so if
 * `dependency` was rolled back to a task template from before the deploy that introduced the current task template of
 * `dependent`. With `together`, it counts only if that deploy changed both services.
 */
export function isDependencyBehind(
  history: StackHistory,
  dependency: ServiceSpec,
  dependent: ServiceSpec,
  { together }: { together: boolean },
): boolean {
  const deployIndex = history.findIndex((revision) => hasTaskTemplate(revision, dependent));
  const [previous, deploy] = [history[deployIndex - 1], history[deployIndex]];
  const needed = deploy?.services.find(({ name }) => name === dependency.name);
  if (!previous || deploy?.cause !== 'deployed' || !needed) return false;
  if (together && hasTaskTemplate(previous, needed)) return false;
  const hasCurrentDependency = (revision: StackRevision): boolean => hasTaskTemplate(revision, dependency);
  const laterDeploys = history.slice(deployIndex).filter(({ cause }) => cause === 'deployed');
  return history.slice(0, deployIndex).some(hasCurrentDependency) && !laterDeploys.some(hasCurrentDependency);
}

export const hasTaskTemplate = ({ services }: StackRevision, { name, task_template }: ServiceSpec): boolean =>
  services.some((spec) => spec.name === name && isSameTaskTemplate(spec.task_template, task_template));

/** Whether both lists have the same services in the same versions. */
export function isSameStack(a: readonly ServiceSpec[], b: readonly ServiceSpec[]): boolean {
  return a.length === b.length && a.every((spec) => hasVersion(b, spec));
}

export function hasVersion(services: readonly ServiceSpec[], spec: ServiceSpec): boolean {
  const match = services.find(({ name }) => name === spec.name);
  return match !== undefined && isSameVersion(match, spec);
}
