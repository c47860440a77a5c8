/**
 * `swarm stack rollback`: returns a stack to an earlier revision. The plan's `restores` is the number of that revision.
 */
import { Option } from 'commander';
import { limits } from '../../../lib/limits.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import type { PlannedDeploy } from '../../../client/stack/make-plan.js';
import { makeRollbackPlan } from '../../../client/stack/make-rollback.js';
import { predictPlanImpact } from '../../../client/stack/impact.js';
import { renderPlan } from '../../../stackfiles/plan/format.js';
import { hasChanges } from '../../../stackfiles/plan/operations.js';
import type { App } from '../../app.js';
import { createClusterContext } from '../../cluster-client.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { addResultFormat, createYesOption } from '../../flags/scripting.js';
import { addConsentOptions } from '../consent.js';
import type { AddCommand } from '../shared.js';
import { createSkipBackupOption } from '../skip-backup.js';
import { addDeployOptions, executePlan, type DeployFlags } from './execute-plan.js';
import { validateStackName } from '../../../model/stack/name.js';
import { addDetailOptions, type PlanFormatFlags } from './options.js';
import { printPlan } from './plan.js';
import { createCredentialsLookup } from './request.js';
import { withStackExistenceCheck, parseRevision } from './revisions.js';
import { printDeployTarget } from './target.js';

type Options = DeployFlags & PlanFormatFlags & { dryRun?: boolean; withRegistryAuth?: boolean };

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('<stack>')
    .argument('[revision]', 'its number in "swarm stack history" (default: the last other good one)')
    .addOption(new Option('--dry-run', 'Show what would change, and do not roll back'))
    // Scripts pass it, as to other commands that change a stack.
    .addOption(createYesOption('Has no effect').hideHelp());
  addConsentOptions(command).addOption(
    new Option('--with-registry-auth', 'Send registry authentication details to the nodes'),
  );
  addResultFormat(addDetailOptions(command), app);
  command.addOption(createSkipBackupOption());
  addDeployOptions(command).addHelpText(
    'after',
    `
Prints its plan, and gives every service the version that it had in the revision. Services that were added since are
removed, and removed ones return. Numbers of replicas, volumes and their data stay as they are. Jobs do not run again,
except those that only copy files into a volume. Without a revision, it skips those that have failed or were rolled back.
After a rollback, it keeps that rollback's target, so it is safe to repeat. For ${limits.removal_kept_hours} hours, it also
brings back a removed stack.

Examples:
  swarm stack rollback shop
  swarm stack rollback --dry-run shop 4`,
  );
  command.action(
    app.action<Options>(async ([operand = '', revision], options) => {
      const stack = validateStackName(operand);
      const to = revision === undefined ? undefined : parseRevision(revision);
      const context = createClusterContext(app);
      const request = { stack, to, credentials: createCredentialsLookup(app.io, options) };
      const planned = await withStackExistenceCheck(app, stack, makeRollbackPlan(context, request));
      printDeployTarget(app, { stack }, options);
      if (options.dryRun) return printPlan(app, planned, options);
      const last = planned.history.revisions.at(-1);
      if (to === undefined && last?.cause === 'rolled_back' && last.state === 'succeeded' && !hasChanges(planned.plan))
        return reportRepetition(app, planned, options);
      // Leave out the warnings and the expected downtimes of services here, since `executePlan` prints them with its
      // progress.
      app.io.out(
        renderPlan(
          planned.plan,
          { ...(await predictPlanImpact(context, planned, options)), warnings: [], downtimes: [] },
          options,
        ),
      );
      return executePlan(app, planned, options);
    }),
  );
};

function reportRepetition(app: App, { plan: { stack, restores } }: PlannedDeploy, { quiet }: Options): ExitCode {
  app.result.add({ stack, restores, revision: null, operations: [] });
  if (!quiet)
    app.io.err(
      `Stack ${stack} is already back at revision ${restores}, so there is nothing to do. For another revision, give its number from "swarm stack history ${shellQuote(stack)}"\n`,
    );
  return exitCodes.done;
}
