/**
 * `swarm context use`: selects the context (a saved connection to a cluster) that later commands use. `app.direct`
 * wraps an action that does not connect to a daemon.
 */
import { ContextStore, LOCAL_CONTEXT } from '../../endpoint/contexts.js';
import type { AddCommand } from '../shared.js';
import { createWarning } from '../../../model/warnings/warning.js';
import { printWarning } from '../../render/warning.js';

const OVERRIDING_VARIABLES = ['SWARM_HOST', 'SWARM_CONTEXT', 'SWARM_CREDENTIALS'];

export const addCommand: AddCommand = (command, app) => {
  command.argument('<context>', `"${LOCAL_CONTEXT}" is the daemon on this host`).action(
    app.direct(async ([name = '']) => {
      const { io } = app;
      await new ContextStore(io.env).use(name);
      io.out(`${name}\n`);
      const override = OVERRIDING_VARIABLES.find((variable) => io.env[variable]?.trim());
      if (override)
        printWarning(
          io,
          createWarning(
            'context_overridden',
            `$${override} is set, and takes precedence. Unset it to use this context.`,
          ),
        );
    }),
  );
};
