import { swarmError } from '../../../lib/errors.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { isUnderWay } from '../../../model/revision/stack-history.js';
import { awaitsPromotion } from '../../../model/service/canary.js';
import { isUpdating } from '../../../model/service/update-state.js';
import { readHistory } from '../../../stackfiles/deploy/history.js';
import { contextOf } from '../../cluster-client.js';
import { parseCount } from '../../flags/units.js';
import { addWaitOptions, converge, type WaitFlags } from '../await-services.js';
import { promote } from '../service/promote.js';
import type { AddCommand } from '../shared.js';
import { awaitRevision } from './await-revision.js';
import { checkStackName } from '../../../model/stack/name.js';
import { existingStack } from './load.js';

export const addCommand: AddCommand = (command, app) => {
  command.argument('<stack>');
  command.option('--revision <number>', 'Promote only if the canaries run this revision of the stack');
  addWaitOptions(command);
  command.addHelpText(
    'after',
    `
Promotes the canaries of all services of the stack at once, and waits for the rest of the deploy.
If the canaries of one service do not serve, it promotes none.

Examples:
  swarm stack promote shop
  swarm stack promote --revision 12 shop`,
  );
  command.action(
    app.action<WaitFlags & { revision?: string }>(async ([operand = ''], flags) => {
      const { revision } = flags;
      const meant = revision === undefined ? undefined : { stack_revision: parseCount('--revision', revision) };
      const stack = checkStackName(operand);
      const all = await existingStack(app, stack);
      const waiting = all.filter(awaitsPromotion);
      if (waiting.length === 0) throw swarmError('NO_CANARIES', { what: `stack ${stack}` });
      const deploy = (await readHistory(contextOf(app), stack)).revisions.findLast(isUnderWay);
      await promote(app, waiting, meant);
      for (const { spec } of waiting) app.io.out(`Promoting service ${spec.name}\n`);
      if (deploy && !flags.detach) return awaitRevision(app, deploy, deploy.services, flags);
      // Without a deploy in progress, the services were updated individually, or by the docker command. Services that
      // waited for the promoted ones continue now, so wait for all that are updating.
      const services = all.filter(isUpdating).map(({ id, spec }) => ({ id, name: spec.name }));
      return converge(app, { services, hint: `swarm stack ps ${shellQuote(stack)}` }, flags);
    }),
  );
};
