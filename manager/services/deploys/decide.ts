/**
 * Decides the next write to the cluster store by the deployer, the leader's loop that carries out a stack's deploys. A
 * deploy is a stored revision that goes from `applying` (its steps are being written) through `converging` (its tasks
 * are starting) to an end state. Between deploys, this also prunes the history, and watches the last deployed version
 * (the release) for "faults": crashes, or more HTTP errors on the services' routes than before the deploy (the
 * baseline). Pure.
 */
import { nanosToMillis, parseTime, formatRfc3339, type Millis } from '../../../lib/clock.js';
import { truncateToBytes } from '../../../lib/truncate.js';
import { SwarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { describeGateWait } from '../../../model/app-upgrade/rehearsal.js';
import { findLastAdmittedRevision, isRevisionHeldAtGate } from '../../../model/app-upgrade/state.js';
import { isRevisionInProgress } from '../../../model/revision/stack-history.js';
import type { StackRevision, Task } from '../../../proto/types.js';
import type { StoreChange, StoreMoment } from '../../store/types.js';
import { isAwaitingFolderCopy, resumeFolderUsers } from './conversion.js';
import { judgeFirstResponses, listServicesToQuery, withErrorBaseline, type ReleaseEvidence } from './faults.js';
import { withRevertedFolders } from './folders.js';
import { planUnusedDefinitionRemovals } from './definitions.js';
import { findSurplusRevisions } from './retention.js';
import { findMonitoredRevisionToAwait, recordLateFailure } from './late-failure.js';
import type { DeployObservation } from './observer.js';
import { recordMissedRemoval } from './removal.js';
import { endRevision, writeRevision, type DeployEnd } from './revision.js';
import { createRollbackRevision, findRollbackObstacle, shouldRollBackOnFailure } from './rollback.js';
import { planRouteMoves } from './route-moves.js';
import { planNextSteps, type StepContext } from './steps.js';
import { watchRelease } from './release-watch.js';

/**
 * Request metrics do not pass through the store, so no event triggers the next decision while a deploy waits for them.
 */
const RECHECK_INTERVAL: Millis = 1_000;

/** Leaves room in the transaction for the revision. */
const GUARDED_TASKS_MAX = 50;

export interface DeployDecision {
  changes: StoreChange[];
  /** Decide again at this time, even if no event occurs. */
  recheckAt?: Millis | undefined;
  /** The ids of the services for which the proxies' latest request counts may let the deploy end early. */
  servicesToQuery?: string[] | undefined;
  /** The revision whose host folders must be copied into volumes now (`--convert-folders`). */
  revisionToConvert?: StackRevision;
}

/**
 * `context` has the stored state, the current time, and the services' HTTP metrics (the "evidence" about a release).
 * `observation` describes the stack's last revision, if that is in progress: its result (`end`), whether it only waits
 * for a user to promote canary tasks (`isOnHold`), and the services whose update has not finished (`unsettled`).
 */
export function decideDeploy(
  context: StepContext & ReleaseEvidence,
  stack: string,
  observation: DeployObservation,
): DeployDecision {
  const history = context.view.stackRevisions.byStack(stack);
  const last = history.at(-1);
  /** Starts services again that were paused while their host folders were copied into volumes. */
  const resumeWrites = history
    .map((revision) => resumeFolderUsers(context.view, revision))
    .find(({ length }) => length > 0);
  if (resumeWrites) return { changes: resumeWrites };
  /** The revision that records the stack's removal, if its services are gone and no request has recorded that. */
  const removalRecord = recordMissedRemoval(context, stack);
  if (removalRecord.length > 0) return { changes: removalRecord };
  const { surplus: revisionsToPrune, recheckAt } = findSurplusRevisions(context, history);
  if (revisionsToPrune.length > 0)
    return { changes: revisionsToPrune.map((revision) => writeRevision('remove', revision)) };
  const definitionRemovals = planUnusedDefinitionRemovals(context.view, stack);
  if (definitionRemovals.length > 0) return { changes: definitionRemovals, recheckAt: context.now };
  if (!last) return { changes: [] };
  /**
   * While a deploy changes HTTP routes, the former routes are served until the new tasks run. This switches to the new
   * routes, or back after a failed update.
   */
  const routeWrites = planRouteMoves(context.view, findLastAdmittedRevision(history) ?? last);
  if (routeWrites.length > 0) return { changes: [...routeWrites], recheckAt: context.now };
  /** Marks a revision as failed that had already succeeded, if it has turned out to be faulty since. */
  const lateFailureWrite = recordLateFailure(context.view, history);
  if (lateFailureWrite) return { changes: [lateFailureWrite] };
  if (!isRevisionInProgress(last)) {
    /** After a failed deploy, volumes with files that were uploaded with the stack get their former files back. */
    const withFormerFiles = withRevertedFolders(context, last);
    if (withFormerFiles) return { changes: [writeRevision('update', withFormerFiles)] };
    const releaseWatch = watchRelease(context, history);
    return { changes: releaseWatch.changes, recheckAt: releaseWatch.recheckAt ?? recheckAt };
  }
  /** The revision with the error counts from before its deploy, or undefined if those are not known yet. */
  const withBaseline = withErrorBaseline(context, last);
  if (observation.end?.state === 'succeeded')
    return decideByHttpResponses(context, last, withBaseline ?? last, observation.end, observation.startedTasks ?? []);
  if (observation.end) return { changes: endDeploy(context, last, observation.end) };
  /**
   * An earlier revision that is still watched for faults. The new deploy waits, since new tasks would end that watch.
   */
  const monitoredRevision = findMonitoredRevisionToAwait(context, history);
  const message = monitoredRevision
    ? `waiting until revision ${monitoredRevision.number} is no longer watched for late failures`
    : last.upgrade_gate && isRevisionHeldAtGate(last)
      ? `waiting for ${describeGateWait(last.upgrade_gate)}`
      : '';
  if (last.cause === 'deployed' && last.message !== message)
    return { changes: [writeRevision('update', { ...last, message })] };
  if (monitoredRevision) return { changes: [], recheckAt: context.now + RECHECK_INTERVAL };
  /** The request counts from before the deploy would not outlast a long wait. */
  const baselineWrites = withBaseline && withBaseline !== last ? [writeRevision('update', withBaseline)] : [];
  if (isRevisionHeldAtGate(last)) return { changes: baselineWrites };
  if (isAwaitingFolderCopy(last)) return { changes: baselineWrites, revisionToConvert: last };
  const revision = withDeadline(context, withBaseline ?? last, observation.isOnHold ?? false);
  try {
    const steps =
      last.state === 'applying'
        ? planNextSteps(context, revision, observation.unsettled ?? new Set())
        : { changes: [] };
    if (steps.changes.length > 0) return steps;
    if (revision !== last) return { changes: [writeRevision('update', revision)] };
    return withBaseline ? steps : { changes: [], recheckAt: context.now + RECHECK_INTERVAL };
  } catch (error) {
    if (!(error instanceof SwarmError)) throw error;
    return { changes: endDeploy(context, last, { state: 'failed', message: error.message }) };
  }
}

/**
 * Decides the last phase of a deploy, in which all tasks run. `settled_at` is when that phase began. The deploy ends
 * when the HTTP responses of its routes are conclusive, or when the wait for them times out.
 */
function decideByHttpResponses(
  evidence: ReleaseEvidence,
  stored: StackRevision,
  withBaseline: StackRevision,
  result: DeployEnd,
  startedTasks: readonly Task[],
): DeployDecision {
  const { now } = evidence;
  const revision = { ...withBaseline, settled_at: withBaseline.settled_at || formatRfc3339(now) };
  const verdict = judgeFirstResponses(evidence, revision);
  if (verdict.kind === 'undecided' && now < parseTime(revision.settled_at) + limits.deploy_answers_ms) {
    const hasChanged = withBaseline !== stored || stored.settled_at === '';
    const changes = hasChanged ? [writeRevision('update', revision)] : [];
    return { changes, recheckAt: now + RECHECK_INTERVAL, servicesToQuery: listServicesToQuery(evidence, revision) };
  }
  const fault = verdict.kind === 'faulty' ? verdict.fault : null;
  if (fault?.kind === 'answers_worse' && revision.rollback_on_failure)
    return { changes: endDeploy(evidence, withBaseline, { state: 'failed', message: fault.text, fault }) };
  return { changes: [...endDeploy(evidence, withBaseline, { ...result, fault }), ...guardTasks(startedTasks)] };
}

/**
 * Writes the newest tasks unchanged, so that the store refuses the transaction if one of them has changed first. The
 * report of a failure may be in the raft log already, and not yet applied.
 */
function guardTasks(tasks: readonly Task[]): StoreChange[] {
  return [...tasks]
    .sort((a, b) => parseTime(b.running_since) - parseTime(a.running_since))
    .slice(0, GUARDED_TASKS_MAX)
    .map((object) => ({ action: 'update', kind: 'task', object }));
}

/**
 * Sets or clears the deploy's deadline. The leader does that, since it compares the deadline with its own clock. A
 * timeout of 0 means none. While canaries wait for a manual promotion there is no deadline, and afterwards the timeout
 * starts again.
 */
function withDeadline({ now }: StoreMoment, revision: StackRevision, awaitsPromotion: boolean): StackRevision {
  if (revision.timeout === 0 || awaitsPromotion === (revision.deadline === '')) return revision;
  return { ...revision, deadline: awaitsPromotion ? '' : formatRfc3339(now + nanosToMillis(revision.timeout)) };
}

/** A failure and its rollback are one transaction, so a change of leader cannot separate them. */
function endDeploy(moment: StoreMoment, stored: StackRevision, result: DeployEnd): StoreChange[] {
  const hasFailed = result.state === 'failed';
  const shouldRollBack = hasFailed && shouldRollBackOnFailure(moment.view, stored);
  // The flag tells commands and the history that the next revision is this one's rollback.
  const revision = hasFailed ? { ...stored, rollback_on_failure: shouldRollBack } : stored;
  const obstacle = hasFailed && stored.rollback_on_failure && findRollbackObstacle(moment.view, stored.stack);
  const text = obstacle ? `${result.message}. The stack is not rolled back, since ${obstacle}` : result.message;
  const message = truncateToBytes(text, limits.status_text_bytes_max);
  const endedRevision = endRevision(moment, revision, { ...result, message });
  const change = writeRevision('update', withRevertedFolders(moment, endedRevision) ?? endedRevision);
  return shouldRollBack ? [change, writeRevision('create', createRollbackRevision(moment, revision))] : [change];
}
