import { shellQuote } from '../../../lib/shell-quote.js';
import { unary } from '../../call.js';
import { serviceAt } from '../../system-service.js';
import type { AddCommand } from '../shared.js';
import { ENTER_TIMEOUT_MS } from './options.js';

export const addCommand: AddCommand = (command, app) => {
  command.option('-f, --force', 'Force this node to leave the swarm, ignoring warnings').action(
    app.action<{ force?: boolean }>(async (_, { force }) => {
      const options = {
        timeoutMs: ENTER_TIMEOUT_MS,
        notice: 'This node is leaving. Its containers may take a while to stop.',
      };
      const { notice } = await unary(app.local, 'Leave', { force: force === true }, options);
      if (notice) app.io.err(`Warning: ${notice}\n`);
      app.io.out('Node left the swarm.\n');
      const unit = app.io.unitFolder === undefined ? undefined : serviceAt(app.io.unitFolder, app.host);
      if (unit) {
        const remove = `systemctl disable --now ${shellQuote(unit.name)} && rm ${shellQuote(unit.path)}`;
        app.io.err(`swarmd remains installed as a service, so this host can join again. To remove it: ${remove}\n`);
      }
    }),
  );
};
