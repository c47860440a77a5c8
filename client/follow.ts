/** Watches a stack revision while the leader applies it. Changes nothing. */
import { nanosToMillis, type Millis } from '../lib/clock.js';
import { limits } from '../lib/limits.js';
import { ConvergenceChecker, hasSucceeded } from '../model/convergence/checker.js';
import { getSlotKey, type ObservedState, type ConvergenceVerdict } from '../model/convergence/observed.js';
import { listChangedServices, isRevisionInProgress, hasProgressDeadline } from '../model/revision/stack-history.js';
import type { ServiceSpec, StackRevision, Task } from '../proto/types.js';
import type { DeployContext } from './context.js';
import type { TransientErrorKind } from './transient-errors.js';
import { WaitWarningCollector } from './wait-warnings.js';
import type { ServiceWaitResult } from './wait.js';
import { watchUntil } from './watch.js';

/** The progress of a revision. */
export interface DeployState {
  /** Undefined: the stack was removed, and its history with it. */
  revision: StackRevision | undefined;
  /** The revision that rolls this revision back, if it has failed. */
  rollback: StackRevision | undefined;
  /**
   * The names of the services that the revision has changed so far. `verdicts` says for each of them, in the same
   * order, how far its tasks have converged.
   */
  names: string[];
  verdicts: ConvergenceVerdict[];
}

/**
 * `standing`: a report of the revision's current state. `reconnecting`: the connection to the manager is lost, for the
 * reason `obstacle`, and the wait continues.
 */
export type FollowProgress =
  | ({ type: 'standing' } & DeployState)
  | { type: 'reconnecting'; obstacle: TransientErrorKind };

interface FollowResult extends ServiceWaitResult, DeployState {
  /** Describes a task that has failed since the revision succeeded, if that was known when the wait ended. */
  lateFailure: string | undefined;
}

interface FollowOptions {
  revision: StackRevision;
  /**
   * When to stop waiting:
   * - `stored`: when the leader has stored the new specifications of all services.
   * - `ended`: when the revision has succeeded or failed, or its canaries wait for a user to promote them.
   * - `over`: only when the revision has succeeded or failed.
   */
  until: 'stored' | 'ended' | 'over';
  /** The specifications that the deploy wants. A rollback that leads to one of them counts as a success. */
  deployed?: readonly ServiceSpec[];
}

/**
 * Waits for the revision, and reports its progress. The leader decides whether the revision succeeds. The `verdicts`
 * that this client computes only explain that to the user, and show a failure that came right afterwards.
 */
export async function followRevision(
  context: DeployContext<'watch' | 'findImageVolumes'>,
  { revision: initialRevision, until, deployed = [] }: FollowOptions,
  report: (progress: FollowProgress) => void,
): Promise<FollowResult> {
  const { stack, number, created_at, timeout } = initialRevision;
  let state: DeployState = { revision: undefined, rollback: undefined, names: [], verdicts: [] };
  let lateFailure: string | undefined;
  const warningCollector = new WaitWarningCollector();
  /**
   * Decides how far the services' tasks have converged. It is rebuilt when the services change. With `endsEarly`, it
   * does not wait longer for tasks that have passed their first, accelerated health checks.
   */
  let cachedChecker: { key: string; judge: ConvergenceChecker } | undefined;
  /**
   * Runs when the watched state changes. Returns how many milliseconds the state must last for the wait to end, or
   * undefined to keep waiting.
   */
  const evaluate = (observed: ObservedState): Millis | undefined => {
    warningCollector.observe(observed);
    // Revision numbers restart at 1 if a stack is removed and deployed again, so the creation time is compared too.
    const stored = observed.revisions.get(number);
    const revision = stored?.created_at === created_at ? stored : undefined;
    const nextRevision = observed.revisions.get(number + 1);
    const idByName = new Map([...observed.services.values()].map(({ id, spec }) => [spec.name, id]));
    const serviceNames = revision ? listChangedServices(revision) : [];
    const serviceIds = serviceNames.map((name) => idByName.get(name) ?? '');
    const serviceIdsKey = serviceIds.join();
    const isRollback = revision?.cause === 'rolled_back';
    if (cachedChecker?.key !== serviceIdsKey)
      cachedChecker = {
        key: serviceIdsKey,
        judge: new ConvergenceChecker(context.clock, {
          serviceIds,
          rollback: isRollback,
          deployed,
          endsEarly: !initialRevision.rollback_on_failure,
        }),
      };
    const { verdicts, holdMs: stableForMs } = cachedChecker.judge.evaluate(observed);
    const isRolledBack = revision?.state === 'failed' && revision.rollback_on_failure;
    state = { revision, rollback: isRolledBack ? nextRevision : undefined, names: serviceNames, verdicts };
    const isLive = revision?.state === 'succeeded' && !nextRevision;
    lateFailure = isLive ? describeLateFailure(created_at, serviceIds, state, observed) : undefined;
    report({ type: 'standing', ...state });
    if (isRolledBack && !nextRevision) return undefined; // the rollback's revision comes next
    if (!revision || !isRevisionInProgress(revision) || (until === 'stored' && revision.state !== 'applying')) return 0;
    const phases = new Set(verdicts.map(({ phase }) => phase));
    return until !== 'over' && phases.has('awaits_promotion') && !phases.has('failed') ? stableForMs : undefined;
  };
  const onDisconnect = (obstacle: TransientErrorKind): void => report({ type: 'reconnecting', obstacle });
  // How long to keep waiting while the cluster is unreachable. This client needs its own limit, since without a leader
  // nobody enforces the revision's time limit. That limit is either the default deadline for making progress, or the
  // user's `timeout`, where 0 means no limit.
  const outageMs = hasProgressDeadline(initialRevision)
    ? limits.deploy_progress_ms
    : nanosToMillis(timeout) || Infinity;
  const result = await watchUntil(context, { serviceIds: [], stack, evaluate, onDisconnect, outageMs });
  const warnings = await warningCollector.listWarnings(context);
  return { ...state, lateFailure, interrupted: result === 'interrupted', warnings };
}

/** Describes the first service that lacks a task because one that has started since the time `since` has failed. */
function describeLateFailure(
  since: string,
  serviceIds: readonly string[],
  { names, verdicts }: DeployState,
  observed: ObservedState,
): string | undefined {
  for (const [index, verdict] of verdicts.entries()) {
    if (hasSucceeded(verdict) || verdict.running >= verdict.wanted) continue;
    const tasks = [...(observed.tasks.get(serviceIds[index] ?? '')?.values() ?? [])];
    const wasReplaced = (task: Task): boolean =>
      tasks.some((other) => getSlotKey(other) === getSlotKey(task) && other.running_since > task.running_since);
    const failed = tasks.find(
      (task) => task.status.state === 'failed' && task.running_since >= since && !wasReplaced(task),
    );
    if (failed) return `service ${names[index]}: ${failed.status.err || 'a task has failed'}`;
  }
  return undefined;
}
