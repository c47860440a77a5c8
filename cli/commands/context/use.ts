import { Contexts, LOCAL_CONTEXT } from '../../endpoint/contexts.js';
import type { AddCommand } from '../shared.js';

const STRONGER = ['SWARM_HOST', 'SWARM_CONTEXT', 'SWARM_CREDENTIALS'];

export const addCommand: AddCommand = (command, app) => {
  command.argument('<context>', `"${LOCAL_CONTEXT}" is the daemon on this host`).action(
    app.direct(async ([name = '']) => {
      const { io } = app;
      await new Contexts(io.env).use(name);
      io.out(`${name}\n`);
      const stronger = STRONGER.find((variable) => io.env[variable]?.trim());
      if (stronger) io.err(`Warning: $${stronger} is set, and takes precedence. Unset it to use this context.\n`);
    }),
  );
};
