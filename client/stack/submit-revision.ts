/**
 * Submits the service changes of a stack deploy's plan to the managers in one request. They store it as a revision,
 * which the leader applies.
 */
import { Backoff } from '../../lib/backoff.js';
import { sleep, type Nanos } from '../../lib/clock.js';
import { hasCode } from '../../lib/errors.js';
import { generateId } from '../../lib/id.js';
import { isRevisionInProgress, findLastRequestedRevision } from '../../model/revision/stack-history.js';
import { validateStackSize } from '../../model/revision/stack-size.js';
import type { DeployStackRequest } from '../../proto/gen/swarm/v1/DeployStackRequest.js';
import { isSameMessage } from '../../proto/objects.js';
import type { GitCommit, StackRevision } from '../../proto/types.js';
import type { ServiceOperation } from '../../stackfiles/plan/operations.js';
import { encodeConsent, type ConsentOptions } from '../../model/questions/consent.js';
import type { DeployContext } from '../context.js';
import { encodeSkipBackup, type SkipBackupOption } from '../skip-backup.js';
import type { PlannedDeploy } from './make-plan.js';
import { classifyTransientError } from '../transient-errors.js';

export interface DeployOptions extends ConsentOptions, SkipBackupOption {
  /** A copy of the stack gets the change first. */
  rehearse?: boolean | undefined;
  rollbackOnFailure?: boolean;
  /**
   * How long after the deploy a problem of the new version, such as crashes, still triggers a rollback. Implies
   * `rollbackOnFailure`.
   */
  rollbackWithin?: Nanos;
  /** A name for the revision. */
  message?: string;
  /** The commit of the checkout that is deployed. */
  commit?: GitCommit | null;
  /** The deploy fails if it is not done after this time. 0: no limit. */
  timeout?: Nanos;
}

/** The backoff between this many attempts adds up to more than a daemon restart and an election take. */
const ATTEMPTS_MAX = 12;

/**
 * Returns the revision that executes the plan, or null if there is nothing to do. `isOwn` is false if an equal revision
 * was already in progress, and is returned instead. Throws STACK_TOO_LARGE, DEPLOY_OVERTAKEN and other errors of the
 * managers.
 */
export async function submitRevision(
  context: DeployContext<'deployStack'>,
  { plan, sources, stackFiles, settings = [], history: { revisions } }: PlannedDeploy,
  operations: readonly ServiceOperation[],
  {
    rollbackOnFailure = false,
    rollbackWithin = 0,
    message = '',
    commit = null,
    timeout = 0,
    ...consent
  }: DeployOptions,
): Promise<{ revision: StackRevision | null; isOwn: boolean }> {
  const wanted = operations.filter((operation) => operation.action !== 'remove');
  validateStackSize({ stack: plan.stack, services: wanted.map(({ spec }) => spec) });
  // If an earlier deploy was in progress, the leader may have changed services since this client read them. That must
  // not cause a conflict, so the request then has version 0, which turns the version check off.
  const wasIdle = !revisions.some(isRevisionInProgress);
  /**
   * The fields that need explaining:
   * - `follows`: the id of the last deploy that the plan has seen. The managers refuse the request if another has come
   *   in since.
   * - `keeps_replicas`: the autoscaler sets the number of replicas. `forces`: the tasks restart even without a change.
   *   `run_skipped`: the job must not run again.
   * - `restores`: the revision that a rollback returns to, or 0.
   * - `lost_folders`: the volumes whose uploaded files the managers no longer have.
   * - `convert_folders`: host folders to copy into volumes.
   * - `sources`: what the deploy was made from.
   */
  const request: DeployStackRequest = {
    stack: plan.stack,
    id: generateId(context.random),
    follows: findLastRequestedRevision(revisions)?.request_id ?? '',
    remove_services: operations.filter(({ action }) => action === 'remove').map(({ name }) => name),
    services: wanted.map(({ spec, current }) => ({
      spec,
      version: current && wasIdle ? current.version.index : 0,
      keeps_replicas:
        current !== null && current.spec.autoscale !== null && isSameMessage(spec.mode, current.spec.mode),
      forces: current !== null && spec.task_template.force_update > current.spec.task_template.force_update,
      run_skipped: plan.restores === undefined && (plan.skipped?.includes(spec.name) ?? false),
    })),
    restores: plan.restores ?? 0,
    rollback_on_failure: rollbackOnFailure || rollbackWithin > 0,
    rollback_within: rollbackWithin,
    lost_folders: plan.lostFolders ?? [],
    convert_folders: [...(plan.converted ?? [])],
    sources: sources ?? null,
    files: stackFiles ?? null,
    set_variables: settings,
    name: message,
    commit,
    timeout,
    ...(plan.inactive && { inactive_services: { values: plan.inactive } }),
    ...encodeConsent(consent),
    ...encodeSkipBackup(consent),
    ...(consent.rehearse && { rehearse: true }),
  };
  const revision = await sendWithRetry(context, request);
  return { revision, isOwn: revision?.request_id === request.id };
}

/** Retries a request whose outcome is unknown. The request's id makes it idempotent. */
async function sendWithRetry(
  { cluster, call, clock, random }: DeployContext<'deployStack'>,
  request: DeployStackRequest,
): Promise<StackRevision | null> {
  const backoff = new Backoff({ first: 200, most: 2_000, random });
  let unknownOutcomeError: unknown;
  for (let attempt = 1; ; attempt++) {
    try {
      return (await cluster.deployStack(request, call)).revision;
    } catch (error) {
      if (hasCode(error, 'OUTCOME_UNKNOWN') || hasCode(error, 'RAFT_OUTCOME_UNKNOWN')) unknownOutcomeError = error;
      else if (unknownOutcomeError === undefined || hasCode(error, 'OUT_OF_DATE') || !classifyTransientError(error))
        throw error;
      if (attempt >= ATTEMPTS_MAX) throw unknownOutcomeError;
    }
    await sleep(clock, backoff.next(), call.signal);
  }
}
