/**
 * Shared by `stack env set`, `import` and `rm`: stores a change of a stack's variables in the cluster, and deploys it.
 * A stored variable is either sealed (only tasks get its value) or plain.
 */
import type { Command } from 'commander';
import { someOf } from '../../../../lib/some-of.js';
import { STACK_LABEL } from '../../../../model/labels.js';
import {
  commitVariables,
  previewVariables,
  type VariablesRequest,
} from '../../../../stackfiles/deploy/change-variables.js';
import { checkPlan } from '../../../../stackfiles/deploy/deploy.js';
import type { App } from '../../../app.js';
import { contextOf } from '../../../cluster-client.js';
import { exitCodes, type ExitCode } from '../../../exit-codes.js';
import { addResultFormat } from '../../../flags/scripting.js';
import { addDeployOptions, carryOut, type DeployFlags } from '../carry-out.js';
import type { PlanFormat } from '../options.js';
import { printPlan } from '../plan.js';
import { tellTarget } from '../target.js';

const NAMES_MAX = 8;

export type ChangeFlags = DeployFlags & PlanFormat & { stage?: boolean; dryRun?: boolean };

export function addChangeOptions(command: Command, app: App): Command {
  command
    .option('--stage', 'Only store the change. Services get it with the next deploy')
    .option('--dry-run', 'Show what would change, and store nothing')
    .option('--rollback-on-failure', 'If the services fail with it, roll back the stack and its variables');
  return addResultFormat(addDeployOptions(command), app);
}

export async function changeVariables(app: App, request: VariablesRequest, flags: ChangeFlags): Promise<ExitCode> {
  const { stack, set, remove } = request;
  const context = contextOf(app);
  const say = (line: string): void => void (flags.quiet || app.io.err(`${line}\n`));
  const preview = await previewVariables(context, { ...request, isStaged: flags.stage });
  const isNew = !preview.planned.services.some(({ spec }) => spec.labels[STACK_LABEL] === stack);
  tellTarget(app, { stack, isNew }, flags);
  const { before } = preview;
  if (!flags.dryRun) await checkPlan(context, preview.planned, flags);
  const { planned, stored, message, unused } = flags.dryRun
    ? preview
    : await commitVariables(context, { ...request, isStaged: flags.stage });

  const changed = stored.variables.filter(
    ({ name, secret_id }) =>
      set.some((one) => one.name === name) && !before.variables.some((one) => one.secret_id === secret_id),
  );
  const names = changed.map(({ name }) => name);
  const kept = set.map(({ name }) => name).filter((name) => !names.includes(name));
  const plain = changed.filter(({ is_plain }) => is_plain).map(({ name }) => name);
  app.result.add({ set: names, unchanged: kept, removed: remove, revision: null });
  const lists = {
    [flags.dryRun ? 'To store' : 'Stored']: names,
    Unchanged: kept,
    [flags.dryRun ? 'To remove' : 'Removed']: remove,
  };
  for (const [title, list] of Object.entries(lists)) if (list.length > 0) say(`${title}: ${someOf(list, NAMES_MAX)}`);
  if (plain.length > 0)
    say(
      `Plain, and not sealed: ${someOf(plain, NAMES_MAX)}. Keys such as "image" get a plain value with the next deploy`,
    );
  const waiting = flags.stage ? names : unused.filter((name) => !plain.includes(name));
  if (waiting.length > 0) say(`For the next deploy, if its files use them: ${someOf(waiting, NAMES_MAX)}`);

  const changesServices = planned.plan.operations.length > 0;
  if (flags.dryRun && (changesServices || flags.format === 'json')) await printPlan(app, planned, flags);
  else if (changesServices) return carryOut(app, planned, { ...flags, message });
  else app.warn(planned.plan.warnings ?? []);
  return exitCodes.done;
}
