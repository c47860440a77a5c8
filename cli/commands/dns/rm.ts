/** `swarm dns rm`: makes the cluster stop managing DNS zones. The records at the DNS provider stay as they are. */
import { runForEach, type AddCommand } from '../shared.js';

export const addCommand: AddCommand = (command, app) => {
  command.argument('<zone...>').action(
    app.action((refs) =>
      runForEach(app, refs, async (ref) => {
        await app.cluster.removeDnsZone({ ref });
        app.io.out(`${ref}\n`);
        app.io.err('Its records stay as they are, also when a node dies.\n');
      }),
    ),
  );
};
