/** `swarm leave`: makes this node leave the swarm, and waits until its containers have stopped. */
import { shellQuote } from '../../../lib/shell-quote.js';
import { callUnary } from '../../call.js';
import { followStoppingTasks } from '../../stopping-tasks.js';
import { findUnitBySocket } from '../../system-service.js';
import type { AddCommand } from '../shared.js';
import { resolveTargetMachine } from './machine.js';
import { JOIN_TIMEOUT_MS } from './options.js';
import { createWarning } from '../../../model/warnings/warning.js';
import { printWarning } from '../../render/warning.js';

/**
 * One day, so effectively no limit. `followStoppingTasks` enforces the real timeout, which depends on the tasks' grace
 * periods.
 */
const LEAVE_TIMEOUT_MS = 86_400_000;

export const addCommand: AddCommand = (command, app) => {
  command.option('-f, --force', 'Force this node to leave the swarm, ignoring warnings').action(
    app.action<{ force?: boolean }>(async (_, { force }) => {
      const { socket, ssh } = await resolveTargetMachine(app, 'leave');
      const options = {
        timeoutMs: LEAVE_TIMEOUT_MS,
        notice: 'This node is leaving. Its containers may take a while to stop.',
      };
      const finished = new AbortController();
      const { notice, warnings } = await Promise.race([
        callUnary(app.local, 'Leave', { force: force === true }, options),
        followStoppingTasks(app, JOIN_TIMEOUT_MS, finished.signal),
      ]).finally(() => finished.abort());
      for (const warning of [...(notice ? [notice] : []), ...warnings])
        printWarning(app.io, createWarning('leave_report', warning));
      app.io.out('Node left the swarm.\n');
      /** The systemd unit of the local swarmd, if there is one. The user is told how to remove it. */
      const unit = ssh || app.io.unitFolder === undefined ? undefined : findUnitBySocket(app.io.unitFolder, socket);
      if (unit) {
        const removeCommand = `systemctl disable --now ${shellQuote(unit.name)} && rm ${shellQuote(unit.path)}`;
        app.io.err(
          `swarmd remains installed as a service, so this host can join again. To remove it: ${removeCommand}\n`,
        );
      }
    }),
  );
};
