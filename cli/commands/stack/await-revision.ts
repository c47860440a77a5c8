/**
 * Waits for a revision of a stack (one deploy or rollback, which the leader carries out) to finish, and then for the
 * automatic rollback if one follows. A rollback is itself a new revision, whose `restores` is the number of the
 * revision that it returns to (0: a stack without services). A "fault" is a problem after all tasks have started, such
 * as crashes or HTTP errors. "Release" in messages means the deployed revision.
 */
import { millisToNanos, parseTime } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { formatDuration } from '../../../lib/units.js';
import { isRevisionHeldAtGate } from '../../../model/app-upgrade/state.js';
import { findStackRollback, appendRollbackAdvice } from '../../../model/health/rollback-advice.js';
import { listKeptPolicyWarnings } from '../../../model/revision/kept-policies.js';
import { findLateRollbackTarget, getRollbackWindows } from '../../../model/revision/rollback-within.js';
import { isRevisionInEffect, isRevisionInProgress } from '../../../model/revision/stack-history.js';
import type { ServiceSpec, StackRevision } from '../../../proto/types.js';
import { DeployLogs } from '../../../client/deploy-logs.js';
import { followRevision, type FollowProgress } from '../../../client/follow.js';
import { fetchStackHistory } from '../../../client/history.js';
import { fetchClusterObjects } from '../../../client/stack/make-plan.js';
import type { App } from '../../app.js';
import { createClusterContext } from '../../cluster-client.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { ConvergenceView } from '../../progress/verdicts.js';
import { chooseDisplay, type WaitFlags } from '../await-services.js';
import { printFailedTaskLogs, printRehearsalLogs, printServingVersion } from './explain-failure.js';
import { createWarning } from '../../../model/warnings/warning.js';

const WATCHING_ROUTES_NOTE = 'Checking the responses of the routes, for up to a minute';

/**
 * Shows the revision's progress until it ends, and returns the exit code. `deployed` are the desired specifications of
 * the revision, or empty if they are unknown.
 *
 * The wait also ends while the revision is still in progress, if its canaries wait for a user to promote them. If a
 * deploy with a timeout (0 means none) fails and is not rolled back, its tasks may still start later, so the user is
 * told that. `watched_services` are services whose new tasks the leader still monitors after the revision has
 * succeeded.
 */
export async function waitForRevision(
  app: App,
  startedRevision: StackRevision,
  deployed: readonly ServiceSpec[],
  flags: WaitFlags,
): Promise<ExitCode> {
  const { io } = app;
  const { stack, number } = startedRevision;
  const progressView = new ConvergenceView(io, chooseDisplay(app, flags), {
    ...flags,
    hint: `swarm stack ps ${shellQuote(stack)}`,
  });
  let latest: FollowProgress | undefined;
  const logs = new DeployLogs(createClusterContext(app), () => latest && report(latest));
  const report = (progress: FollowProgress): void => {
    latest = progress;
    if (progress.type === 'reconnecting') return progressView.showObstacle(progress.obstacle);
    const { revision } = progress;
    if (!revision || !isRevisionInEffect(revision)) return;
    progressView.show(progress, [...getProgressNotes(revision), ...logs.update(progress)]);
  };
  const followOptions = { revision: startedRevision, until: 'ended', deployed } as const;
  const outcome = await followRevision(createClusterContext(app), followOptions, report)
    .finally(logs.stop)
    .catch((error: unknown) => {
      progressView.printContinuesInBackground();
      throw error;
    });
  if (outcome.interrupted) {
    progressView.printContinuesInBackground(outcome);
    return exitCodes.interrupted;
  }
  const { revision, rollback, lateFailure } = outcome;
  const revisionLabel = `revision ${number} of stack ${stack}`;
  const printError = (text: string): ExitCode => {
    io.err(`Error: ${text}\n`);
    return exitCodes.failed;
  };
  if (!revision) return app.fail(swarmError('DEPLOY_SUPERSEDED', { what: `stack ${stack}`, how: 'removed' }));
  // Without a request id, the leader itself has created this revision, to roll back a failed deploy.
  if (revision.request_id === '')
    app.result.add({ rollback: { revision: number, restores: revision.restores, state: revision.state } });
  if (revision.state === 'superseded')
    return app.fail(swarmError('DEPLOY_SUPERSEDED', { what: revisionLabel, how: `superseded: ${revision.message}` }));
  const hasFailed = revision.state === 'failed' || lateFailure !== undefined;
  if (hasFailed)
    app.result.addError(swarmError('DEPLOY_FAILED', { what: revisionLabel, why: lateFailure ?? revision.message }));
  const failure = { since: parseTime(startedRevision.created_at), faultyService: revision.fault?.service };
  if (rollback) {
    await printFailedTaskLogs(app, deployed, failure);
    printError(`${revisionLabel} has failed: ${revision.message}`);
    await printServingVersion(app, deployed, failure.since);
    const target = rollback.restores === 0 ? 'removing its services' : `returning to revision ${rollback.restores}`;
    io.err(`Rolling back stack ${stack}: ${target}\n`);
    await warnAboutRetainedPolicies(app, rollback);
    const code = await waitForRevision(app, rollback, [], flags);
    return code === exitCodes.interrupted ? code : exitCodes.failed;
  }
  if (hasFailed && isRevisionHeldAtGate(revision)) {
    await printRehearsalLogs(app, revision);
    return printError(`${revisionLabel} has failed: ${revision.message}`);
  }
  progressView.showFinalProgress(outcome);
  if (hasFailed) await printFailedTaskLogs(app, deployed, failure);
  const code = progressView.printResults(outcome);
  if (isRevisionInProgress(revision)) return exitCodes.awaitsPromotion;
  if (lateFailure !== undefined) {
    io.err(`The revision was already stored as succeeded. Check it with: swarm stack ps ${shellQuote(stack)}\n`);
    return printError(`${revisionLabel} has failed right after its start: ${lateFailure}`);
  }
  if (revision.state === 'failed') {
    await printServingVersion(app, deployed, failure.since);
    if (revision.timeout > 0 && revision.cause === 'deployed')
      io.err(
        `Nothing is rolled back, and this release may still start. ${await suggestRollbackOrRemoval(app, stack)}\n`,
      );
    // The errors of services say more than the revision's message, but not why a requested rollback is left out.
    const isExplained = code === exitCodes.failed && !startedRevision.rollback_on_failure;
    return printError(`${revisionLabel} has failed${isExplained ? '' : `: ${revision.message}`}`);
  }
  if (!flags.quiet || revision.request_id === '') io.err(`${formatSuccess(revision)}\n`);
  const watchNote = flags.quiet ? undefined : await describeWatch(app, revision);
  if (watchNote) io.err(`${watchNote}\n`);
  await warnAboutFault(app, revision);
  return exitCodes.done;
}

/** Says what the leader may still do about a revision that has succeeded. */
async function describeWatch(app: App, revision: StackRevision): Promise<string | undefined> {
  const { stack, number, state, watched_services: watched, upgrade_gate: gate } = revision;
  if (watched.length > 0)
    return `The leader still watches ${watched.join(', ')}. If a task fails, "swarm status" will say so`;
  const { crashes, errors } = getRollbackWindows(revision);
  if (crashes === 0 || state !== 'succeeded') return undefined;
  const { revisions } = await fetchStackHistory(createClusterContext(app), stack);
  const target = findLateRollbackTarget(revisions.filter((each) => each.number <= number));
  if (!target) return 'No automatic rollback can follow, since there is no good release to return to';
  const faults = errors > 0 ? 'keeps crashing or answers with errors' : 'keeps crashing';
  const exception = gate ? ', unless a new image has opened a store, such as a volume at /data' : '';
  return `If this release ${faults} within ${formatDuration(millisToNanos(crashes))}, the leader returns to revision ${target.number}${exception}. "swarm status" will say so`;
}

/** `settled_at` is set once all tasks run, and the leader only watches how the stack's HTTP routes respond. */
function getProgressNotes(revision: StackRevision): string[] {
  if (!isRevisionInProgress(revision)) return [];
  if (revision.settled_at !== '') return [WATCHING_ROUTES_NOTE];
  return revision.cause === 'deployed' && revision.message !== '' ? [`The deploy is ${revision.message}`] : [];
}

/** Warns if the revision has a fault. Such a revision does not count as good, so rollbacks skip it. */
export async function warnAboutFault(app: App, { stack, fault }: StackRevision): Promise<void> {
  if (!fault) return;
  const rollbackSuggestion = findStackRollback((await fetchStackHistory(createClusterContext(app), stack)).revisions);
  const advice = appendRollbackAdvice(`Use "swarm service logs ${fault.service}" to see why`, rollbackSuggestion);
  app.result.add({ fault: { kind: fault.kind, service: fault.service } });
  app.warn([createWarning('release_faulty', `${fault.text}. ${advice}`)]);
}

/**
 * Warns about the volume policies (such as backup settings) of the failed deploy, which a rollback leaves in effect. An
 * automatic rollback prints no plan that would show them.
 */
async function warnAboutRetainedPolicies(app: App, { stack, restores }: StackRevision): Promise<void> {
  const context = createClusterContext(app);
  const target = (await fetchStackHistory(context, stack)).revisions.find(({ number }) => number === restores);
  if (!target) return;
  const currentSpecs = (await fetchClusterObjects(context)).services.map(({ spec }) => spec);
  app.warn(listKeptPolicyWarnings(target.services, currentSpecs));
}

async function suggestRollbackOrRemoval(app: App, stack: string): Promise<string> {
  const rollbackSuggestion = findStackRollback((await fetchStackHistory(createClusterContext(app), stack)).revisions);
  return rollbackSuggestion
    ? `To end it: swarm stack rollback ${shellQuote(stack)} ${rollbackSuggestion.revision}`
    : `No earlier release was good. To remove the stack: swarm stack rm ${shellQuote(stack)}`;
}

function formatSuccess({ stack, number, cause, restores }: StackRevision): string {
  if (cause !== 'rolled_back') return `Stack ${stack} is deployed as revision ${number}`;
  const state = restores === 0 ? 'has no services again' : `is back at revision ${restores}`;
  return `Stack ${stack} ${state} (stored as revision ${number})`;
}
