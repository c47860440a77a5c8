/**
 * `swarm volume cancel`: cancels the operation that is running for each volume: a move to another node, a backup or a
 * restore.
 */
import { runForEach, type AddCommand } from '../shared.js';

export const addVolumeCancel: AddCommand = (command, app) => {
  command
    .argument('<volume...>', 'names, or NODE:VOLUME if several nodes have separate data under a name')
    .addHelpText('after', '\nTasks that were stopped for it start again, on the data that they had.')
    .action(
      app.action((refs) =>
        runForEach(app, refs, async (ref) => {
          await app.cluster.cancelVolumeOperation({ ref }, { checkCommand: 'swarm volume ls' });
          app.io.out(`${ref}\n`);
        }),
      ),
    );
};
