import { shellQuote } from '../../../lib/shell-quote.js';
import { unary } from '../../call.js';
import { followStoppingTasks } from '../../stopping-tasks.js';
import { serviceAt } from '../../system-service.js';
import type { AddCommand } from '../shared.js';
import { machineFor } from './machine.js';
import { ENTER_TIMEOUT_MS } from './options.js';

/**
 * One day, so effectively no limit. `followStoppingTasks` enforces the real timeout, which depends on the tasks' grace
 * periods.
 */
const CALL_MS = 86_400_000;

export const addCommand: AddCommand = (command, app) => {
  command.option('-f, --force', 'Force this node to leave the swarm, ignoring warnings').action(
    app.action<{ force?: boolean }>(async (_, { force }) => {
      const { socket, ssh } = await machineFor(app, 'leave');
      const options = {
        timeoutMs: CALL_MS,
        notice: 'This node is leaving. Its containers may take a while to stop.',
      };
      const over = new AbortController();
      const { notice, warnings } = await Promise.race([
        unary(app.local, 'Leave', { force: force === true }, options),
        followStoppingTasks(app, ENTER_TIMEOUT_MS, over.signal),
      ]).finally(() => over.abort());
      for (const warning of [...(notice ? [notice] : []), ...warnings]) app.io.err(`Warning: ${warning}\n`);
      app.io.out('Node left the swarm.\n');
      const unit = ssh || app.io.unitFolder === undefined ? undefined : serviceAt(app.io.unitFolder, socket);
      if (unit) {
        const remove = `systemctl disable --now ${shellQuote(unit.name)} && rm ${shellQuote(unit.path)}`;
        app.io.err(`swarmd remains installed as a service, so this host can join again. To remove it: ${remove}\n`);
      }
    }),
  );
};
