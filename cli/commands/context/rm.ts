/**
 * `swarm context rm`: removes contexts, which are the saved connections to daemons, as in `docker context`. The handler
 * runs through `app.direct`, since it needs no daemon.
 */
import { ContextStore, LOCAL_CONTEXT } from '../../endpoint/contexts.js';
import { runForEach, type AddCommand } from '../shared.js';

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('<context...>')
    .addHelpText('after', '\nThe credentials stay valid. "swarm access revoke" ends them.')
    .action(
      app.direct((names) =>
        runForEach(app, names, async (name) => {
          const contexts = new ContextStore(app.io.env);
          const wasCurrent = contexts.getCurrentName() === name;
          await contexts.remove(name);
          app.io.out(`${name}\n`);
          if (wasCurrent) app.io.err(`The current context is now "${LOCAL_CONTEXT}": the daemon on this host.\n`);
        }),
      ),
    );
};
