/**
 * Shared by `swarm stack env set`, `import` and `rm`. The cluster stores variables for each stack, which its stack file
 * can refer to. These commands store a change of those variables, and deploy it to the services. With --stage they only
 * store it. A stored variable is either sealed or plain (not secret).
 */
import type { Command } from 'commander';
import { formatShortList } from '../../../../lib/short-list.js';
import { judgeHeadCommit } from '../../../../model/follow/verdict.js';
import { STACK_LABEL } from '../../../../model/labels.js';
import { commitVariables, previewVariables, type VariablesRequest } from '../../../../client/stack/change-variables.js';
import { checkPlan } from '../../../../client/stack/deploy.js';
import { deployBranchWithVariables, fetchStackFollows } from '../../../../client/stack/follows.js';
import { createWarning } from '../../../../model/warnings/warning.js';
import type { VariableList } from '../../../../proto/gen/swarm/v1/VariableList.js';
import type { App } from '../../../app.js';
import { createClusterContext } from '../../../cluster-client.js';
import { exitCodes, type ExitCode } from '../../../exit-codes.js';
import { addResultFormat } from '../../../flags/scripting.js';
import { waitForCommit } from '../../../follow/await-commit.js';
import { addConsentOptions, runWithConsentPrompts } from '../../consent.js';
import { addDeployOptions, executePlan, type DeployFlags } from '../execute-plan.js';
import type { PlanFormatFlags } from '../options.js';
import { printPlan } from '../plan.js';
import { printDeployTarget } from '../target.js';

const LISTED_NAMES_MAX = 8;

export type VariableChangeFlags = DeployFlags & PlanFormatFlags & { stage?: boolean; dryRun?: boolean };

export function addChangeOptions(command: Command, app: App): Command {
  command
    .option('--stage', 'Only store the change. Services get it with the next deploy')
    .option('--dry-run', 'Show what would change, and store nothing')
    .option('--rollback-on-failure', 'If the services fail with it, roll back the stack and its variables');
  return addResultFormat(addConsentOptions(addDeployOptions(command)), app);
}

export async function changeVariables(
  app: App,
  request: VariablesRequest,
  flags: VariableChangeFlags,
): Promise<ExitCode> {
  const { stack, set, remove } = request;
  const context = createClusterContext(app);
  const printNote = (line: string): void => void (flags.quiet || app.io.err(`${line}\n`));
  const preview = await previewVariables(context, { ...request, isStaged: flags.stage });
  const isNewStack = !preview.planned.services.some(({ spec }) => spec.labels[STACK_LABEL] === stack);
  printDeployTarget(app, { stack, isNew: isNewStack }, flags);
  const { before: variablesBefore } = preview;
  // The questions come first, so that a refusal stores nothing.
  const consent = flags.dryRun
    ? {}
    : await runWithConsentPrompts(app, flags, async (answers) => {
        await checkPlan(context, preview.planned, { ...flags, ...answers });
        return answers;
      });
  const {
    planned,
    stored: variablesAfter,
    message,
    unused: unusedNames,
  } = flags.dryRun ? preview : await commitVariables(context, { ...request, isStaged: flags.stage });

  /** The variables that got a new value. Each value is stored under a new `secret_id`. */
  const changed = variablesAfter.variables.filter(
    ({ name, secret_id }) =>
      set.some((variable) => variable.name === name) &&
      !variablesBefore.variables.some((variable) => variable.secret_id === secret_id),
  );
  const changedNames = changed.map(({ name }) => name);
  const unchanged = set.map(({ name }) => name).filter((name) => !changedNames.includes(name));
  const plainNames = changed.filter(({ is_plain }) => is_plain).map(({ name }) => name);
  app.result.add({ set: changedNames, unchanged, removed: remove, revision: null });
  const lists = {
    [flags.dryRun ? 'To store' : 'Stored']: changedNames,
    Unchanged: unchanged,
    [flags.dryRun ? 'To remove' : 'Removed']: remove,
  };
  for (const [title, list] of Object.entries(lists))
    if (list.length > 0) printNote(`${title}: ${formatShortList(list, LISTED_NAMES_MAX)}`);
  if (plainNames.length > 0) {
    const isFollowed = !flags.stage && (await fetchStackFollows(context, stack)).length > 0;
    printNote(
      `Plain, and not sealed: ${formatShortList(plainNames, LISTED_NAMES_MAX)}. Keys such as "image" get a plain value with ${isFollowed ? 'a deploy of the followed branch' : 'the next deploy'}`,
    );
  }
  /** Variables that no service gets now, and that only a later deploy can use. */
  const pendingNames = flags.stage ? changedNames : unusedNames.filter((name) => !plainNames.includes(name));
  if (pendingNames.length > 0)
    printNote(`For the next deploy, if its files use them: ${formatShortList(pendingNames, LISTED_NAMES_MAX)}`);

  const changesServices = planned.plan.operations.length > 0;
  let code: ExitCode = exitCodes.done;
  if (flags.dryRun && (changesServices || flags.format === 'json')) await printPlan(app, planned, flags);
  else if (changesServices) code = await executePlan(app, planned, { ...flags, ...consent, message });
  else app.warn(planned.plan.warnings ?? []);
  if (code !== exitCodes.done || flags.dryRun || flags.stage) return code;
  return deployFollowedBranch(app, stack, { before: variablesBefore, stored: variablesAfter }, flags);
}

async function deployFollowedBranch(
  app: App,
  stack: string,
  variables: { before: VariableList; stored: VariableList },
  flags: VariableChangeFlags,
): Promise<ExitCode> {
  const deploy = await deployBranchWithVariables(createClusterContext(app), stack, variables);
  if (!deploy) return exitCodes.done;
  if ('delay' in deploy) {
    app.warn([createWarning('variable_awaits_commit', deploy.delay)]);
    return exitCodes.done;
  }
  // A head that is not live may fail for another reason, such as the next variable that a script will set.
  const { requested } = deploy;
  const wasLive = !requested.fetch_failure && judgeHeadCommit(requested)?.outcome.startsWith('live');
  if (wasLive && !flags.detach) return waitForCommit(app, requested);
  app.result.add({ status: 'running' });
  if (!flags.quiet) app.io.err(`The leader deploys the branch. Use "swarm stack follow ${stack}" to see the result.\n`);
  return exitCodes.done;
}
