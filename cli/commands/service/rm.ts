/** `swarm service rm`: removes services. */
import { runForEach, type AddCommand } from '../shared.js';

export const addCommand: AddCommand = (command, app) => {
  command.argument('<service...>', 'names, ids or beginnings of ids').action(
    app.action(async (refs) =>
      runForEach(app, refs, async (ref) => {
        await app.cluster.removeService({ ref });
        app.io.out(`${ref}\n`);
      }),
    ),
  );
};
