/** Executes the plan of a stack deploy or rollback, and shows its progress. */
import type { Command } from 'commander';
import { swarmError } from '../../../lib/errors.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { deploy } from '../../../stackfiles/deploy/deploy.js';
import type { DeployOptions } from '../../../stackfiles/deploy/hand-over.js';
import type { Planned } from '../../../stackfiles/deploy/make-plan.js';
import type { App } from '../../app.js';
import { contextOf } from '../../cluster-client.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { printProgress } from '../../progress/deploy.js';
import { addTimeoutOption, addWaitOptions, converge, type WaitFlags } from '../await-services.js';
import { reportingDisruptions } from '../disruptions.js';
import { runWithConsent } from '../older-data.js';
import { awaitRevision, warnOfFault } from './await-revision.js';
import { showLastLines } from './last-lines.js';

export type DeployFlags = WaitFlags & DeployOptions & { verbose?: boolean };

/** Adds the options that a deploy and a rollback share. */
export const addDeployOptions = (command: Command): Command =>
  addTimeoutOption(addWaitOptions(command), 'Count it as failed if it is not done after this time, such as 5m');

/** Has the managers validate the plan, applies it, and waits for the result unless `--detach` is given. */
export function carryOut(app: App, planned: Planned, flags: DeployFlags): Promise<ExitCode> {
  const { stack, restores, operations } = planned.plan;
  app.result.add({
    stack,
    restores,
    revision: null,
    operations: operations.map(({ action, kind, name }) => ({ action, kind, name })),
  });
  const isBrief = !flags.verbose && app.io.isOnTerminal;
  const focus = new Set(
    operations.flatMap(({ kind, action, name }) => (kind === 'service' && action !== 'unchanged' ? name : [])),
  );
  const changed = operations.flatMap((one) => (one.kind === 'service' && one.action === 'update' ? one.current : []));
  return reportingDisruptions(app, changed, flags, () =>
    deployAndWait(app, planned, isBrief ? { ...flags, focus } : flags),
  );
}

async function deployAndWait(app: App, planned: Planned, flags: DeployFlags): Promise<ExitCode> {
  const { io } = app;
  const { stack, restores } = planned.plan;
  const began = io.clock.now();
  const report = printProgress(app, { isBrief: flags.focus !== undefined });
  const deployed = await runWithConsent(app, flags, (consent) =>
    deploy(contextOf(app), planned, { ...flags, ...consent }, report),
  );
  const { revision, interrupted, specs } = deployed;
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
  if (!deployed.revision) {
    const hint = `swarm stack ps ${shellQuote(stack)}`;
    const code = await converge(
      app,
      {
        services: deployed.services,
        hint,
        rollback: restores !== undefined,
        deployed: specs,
        endsEarly: !flags.rollbackOnFailure,
      },
      flags,
    );
    if (code === exitCodes.failed) {
      app.result.addError(swarmError('DEPLOY_FAILED', { what: `the deploy of stack ${stack}`, why: `see "${hint}"` }));
      await showLastLines(app, specs, { since: began });
    } else if (code === exitCodes.done && flags.focus?.size === 0 && !flags.quiet)
      io.err(`No service of stack ${stack} has changed\n`);
    const last = planned.history.revisions.at(-1);
    if (last?.fault) await warnOfFault(app, last);
    return code;
  }
  if (!flags.detach || !deployed.isStored) return awaitRevision(app, deployed.revision, specs, flags);
  if (!flags.quiet) io.err(`The managers continue with revision ${deployed.revision.number} of stack ${stack}.\n`);
  return exitCodes.done;
}
