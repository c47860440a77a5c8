/**
 * Executes the plan of a stack deploy or rollback, and shows its progress. A plan lists the objects to create, update
 * and remove. For a rollback, `restores` is the number of the revision to return to. The managers usually store the
 * change as a new revision of the stack, which the leader carries out. If they store no revision, this command only
 * waits for the services.
 */
import type { Command } from 'commander';
import { swarmError } from '../../../lib/errors.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { deploy } from '../../../client/stack/deploy.js';
import type { DeployOptions } from '../../../client/stack/submit-revision.js';
import type { PlannedDeploy } from '../../../client/stack/make-plan.js';
import { hasChanges } from '../../../stackfiles/plan/operations.js';
import type { App } from '../../app.js';
import { createClusterContext } from '../../cluster-client.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { createProgressPrinter } from '../../progress/deploy.js';
import { addTimeoutOption, addWaitOptions, waitForConvergence, type WaitFlags } from '../await-services.js';
import { runAndReportDisruptions } from '../disruptions.js';
import { runWithConsentPrompts } from '../consent.js';
import { waitForRevision, warnAboutFault } from './await-revision.js';
import { printFailedTaskLogs, printServingVersion } from './explain-failure.js';

export type DeployFlags = WaitFlags & DeployOptions & { verbose?: boolean };

/** Adds the options that a deploy and a rollback share. */
export const addDeployOptions = (command: Command): Command =>
  addTimeoutOption(addWaitOptions(command), 'Count it as failed if it is not done after this time, such as 5m');

/** Has the managers validate the plan, applies it, and waits for the result unless `--detach` is given. */
export function executePlan(app: App, planned: PlannedDeploy, flags: DeployFlags): Promise<ExitCode> {
  const { stack, restores, operations } = planned.plan;
  app.result.add({
    stack,
    restores,
    revision: null,
    operations: operations.map(({ action, kind, name }) => ({ action, kind, name })),
  });
  const isBrief = !flags.verbose && (app.io.isOnTerminal || !hasChanges(planned.plan));
  /** In brief output, only these services always get a progress line. */
  const changedServiceNames = new Set(
    operations.flatMap(({ kind, action, name }) => (kind === 'service' && action !== 'unchanged' ? name : [])),
  );
  /**
   * The services that will be updated. `runAndReportDisruptions` reports the HTTP requests that were queued or lost
   * during their update.
   */
  const updatedServices = operations.flatMap((operation) =>
    operation.kind === 'service' && operation.action === 'update' ? operation.current : [],
  );
  return runAndReportDisruptions(app, { updated: updatedServices }, flags, () =>
    deployAndWait(app, planned, isBrief ? { ...flags, focus: changedServiceNames } : flags),
  );
}

/**
 * Submits the deploy, and waits for its result. `flags.focus` is set for brief output, and has the names of the changed
 * services. With `endsEarly`, the wait ends once the tasks have passed their first health checks. `isStored` means that
 * all services have their new specifications, which even `--detach` waits for.
 */
async function deployAndWait(app: App, planned: PlannedDeploy, flags: DeployFlags): Promise<ExitCode> {
  const { io } = app;
  const { stack, restores } = planned.plan;
  const startedAt = io.clock.now();
  // The steps go to stdout, where scripts expect a line for each service.
  const report = createProgressPrinter(app, { isBrief: flags.focus !== undefined && io.isOnTerminal });
  const deployResult = await runWithConsentPrompts(app, flags, (consent) =>
    deploy(createClusterContext(app), planned, { ...flags, ...consent }, report),
  );
  const { revision, interrupted, specs } = deployResult;
  const hasWork = revision !== null || planned.plan.operations.some(({ action }) => action !== 'unchanged');
  app.result.add({ revision: revision?.number ?? null, ...(flags.detach && hasWork && { status: 'running' }) });
  if (interrupted) {
    io.err(
      revision
        ? `The managers continue with revision ${revision.number}. Use \`swarm stack history ${shellQuote(stack)}\` to check progress.\n`
        : `Stack ${stack} is not completely deployed: run the command again.\n`,
    );
    return exitCodes.interrupted;
  }
  if (!deployResult.revision) {
    const hint = `swarm stack ps ${shellQuote(stack)}`;
    const code = await waitForConvergence(
      app,
      {
        services: deployResult.services,
        hint,
        rollback: restores !== undefined,
        deployed: specs,
        endsEarly: !flags.rollbackOnFailure,
        explainFailure: () => printFailedTaskLogs(app, specs, { since: startedAt }),
      },
      flags,
    );
    if (code === exitCodes.failed) {
      app.result.addError(swarmError('DEPLOY_FAILED', { what: `the deploy of stack ${stack}`, why: `see "${hint}"` }));
      await printServingVersion(app, specs, startedAt);
    } else if (code === exitCodes.done && !hasChanges(planned.plan) && !flags.quiet)
      io.err(`Nothing changed in stack ${stack}\n`);
    /** The last revision may have a `fault`: a problem that appeared after its tasks had started, such as crashes. */
    const lastRevision = planned.history.revisions.at(-1);
    if (lastRevision?.fault) await warnAboutFault(app, lastRevision);
    return code;
  }
  if (!flags.detach || !deployResult.isStored) return waitForRevision(app, deployResult.revision, specs, flags);
  if (!flags.quiet) io.err(`The managers continue with revision ${deployResult.revision.number} of stack ${stack}.\n`);
  return exitCodes.done;
}
