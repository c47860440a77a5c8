/**
 * `swarm stack promote`: resumes a deploy that has started its canaries and is waiting for approval. Canaries are tasks
 * of the new version that run beside the old tasks.
 */
import { swarmError } from '../../../lib/errors.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { isRevisionInProgress } from '../../../model/revision/stack-history.js';
import { isAwaitingPromotion } from '../../../model/service/canary.js';
import { isUpdating } from '../../../model/service/update-state.js';
import { fetchStackHistory } from '../../../client/history.js';
import { createClusterContext } from '../../cluster-client.js';
import { parseCount } from '../../flags/units.js';
import { addWaitOptions, waitForConvergence, type WaitFlags } from '../await-services.js';
import { promoteCanaries } from '../service/promote.js';
import type { AddCommand } from '../shared.js';
import { waitForRevision } from './await-revision.js';
import { validateStackName } from '../../../model/stack/name.js';
import { requireStackServices } from './load.js';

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
      const expected = revision === undefined ? undefined : { stack_revision: parseCount('--revision', revision) };
      const stack = validateStackName(operand);
      const allServices = await requireStackServices(app, stack);
      const waiting = allServices.filter(isAwaitingPromotion);
      if (waiting.length === 0) throw swarmError('NO_CANARIES', { what: `stack ${stack}` });
      const activeRevision = (await fetchStackHistory(createClusterContext(app), stack)).revisions.findLast(
        isRevisionInProgress,
      );
      await promoteCanaries(app, waiting, expected);
      for (const { spec } of waiting) app.io.out(`Promoting service ${spec.name}\n`);
      if (activeRevision && !flags.detach) return waitForRevision(app, activeRevision, activeRevision.services, flags);
      // Without a deploy in progress, the services were updated individually, or by the docker command. Services that
      // waited for the promoted ones continue now, so wait for all that are updating.
      const services = allServices.filter(isUpdating).map(({ id, spec }) => ({ id, name: spec.name }));
      return waitForConvergence(app, { services, hint: `swarm stack ps ${shellQuote(stack)}` }, flags);
    }),
  );
};
