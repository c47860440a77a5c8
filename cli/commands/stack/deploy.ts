import { Option } from 'commander';
import { shellQuote } from '../../../lib/shell-quote.js';
import { exitCodes } from '../../exit-codes.js';
import { addWaitOptions, converge, type WaitFlags } from '../await-services.js';
import type { AddCommand } from '../shared.js';
import { apply } from './apply.js';
import { registryCredentials } from './credentials.js';
import { loadSpecs } from './load.js';
import { makePlan, outlookOf } from './make-plan.js';
import { addPlanFormat, addPlanOptions, type PlanOptions } from './options.js';
import { printPlan } from './plan.js';

export const addCommand: AddCommand = (command, app) => {
  command.argument('[stack]', 'name of the stack (default: the "name" given in the stack files)');
  addPlanOptions(command, {
    prune: 'Prune services that are no longer referenced (secrets and configs too)',
    registryAuth: 'Send registry authentication details to the nodes',
  });
  addPlanFormat(command, 'With --dry-run: format of the plan');
  command.addOption(new Option('--dry-run', 'Show what would change, and do not deploy'));
  addWaitOptions(command);
  command.addHelpText(
    'after',
    `
Waits until every task runs what the file says. With --detach, the command does not wait.
Deploying the same files again changes nothing, unless an image tag has a new digest.

Examples:
  swarm stack deploy -c shop.yml shop
  swarm stack deploy -c shop.yml -c shop.prod.yml --prune shop
  swarm stack deploy --dry-run -c shop.yml shop`,
  );
  command.action(
    app.action<PlanOptions & WaitFlags & { dryRun?: boolean }>(async ([operand], options) => {
      const { stack, wanted } = await loadSpecs(app.io, operand, options);
      const credentials = registryCredentials(app.io, options);
      const planned = await makePlan(app, stack, wanted, options, credentials);
      if (options.dryRun) return printPlan(app, planned, options);
      // The managers check the whole plan first, so that they refuse it before the first change.
      const { warnings } = await outlookOf(app, planned);
      for (const warning of warnings) app.io.err(`Warning: ${warning}\n`);
      const { services, interrupted } = await apply(app, planned.plan, credentials);
      if (interrupted) {
        app.io.err(`Stack ${stack} is not completely deployed: run the command again.\n`);
        return exitCodes.interrupted;
      }
      return converge(app, { services, hint: `swarm stack ps ${shellQuote(stack)}` }, options);
    }),
  );
};
