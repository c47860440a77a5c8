/** Carries out the plan of a deploy or a rollback, and shows how it goes. */
import type { Command } from 'commander';
import { shellQuote } from '../../../lib/shell-quote.js';
import { deploy } from '../../../stackfiles/deploy/deploy.js';
import type { Planned } from '../../../stackfiles/deploy/make-plan.js';
import type { App } from '../../app.js';
import { contextOf } from '../../cluster-client.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { printProgress } from '../../progress/deploy.js';
import { addWaitOptions, converge, type WaitFlags } from '../await-services.js';

export type DeployFlags = WaitFlags;

/** Adds the options that a deploy and a rollback share. */
export const addDeployOptions = (command: Command): Command => addWaitOptions(command);

/** Has the managers check the plan, makes its changes, and waits for the end unless `--detach` is given. */
export async function carryOut(app: App, planned: Planned, flags: DeployFlags): Promise<ExitCode> {
  const { stack, restores } = planned.plan;
  const { services, interrupted } = await deploy(contextOf(app), planned, printProgress(app.io));
  if (interrupted) {
    app.io.err(`Stack ${stack} is not completely deployed: run the command again.\n`);
    return exitCodes.interrupted;
  }
  const hint = `swarm stack ps ${shellQuote(stack)}`;
  return converge(app, { services, hint, rollback: restores !== undefined }, flags);
}
