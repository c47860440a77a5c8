/** `swarm alert rm`: removes alert channels (the destinations to which alerts are sent), each given by name or id. */
import { runForEach, type AddCommand } from '../shared.js';

export const addCommand: AddCommand = (command, app) => {
  command.argument('<channel...>').action(
    app.action((refs) =>
      runForEach(app, refs, async (ref) => {
        await app.cluster.removeAlertChannel({ ref });
        app.io.out(`${ref}\n`);
      }),
    ),
  );
};
