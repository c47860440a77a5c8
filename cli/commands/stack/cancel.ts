/** `swarm stack cancel`: cancels the backup or restore that is running for each stack. */
import { validateStackName } from '../../../model/stack/name.js';
import { runForEach, type AddCommand } from '../shared.js';

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('<stack...>')
    .addHelpText(
      'after',
      '\nTasks that were stopped for a backup start again. A restore changes nothing until all its data is staged.',
    )
    .action(
      app.action((names) =>
        runForEach(app, names, async (name) => {
          await app.cluster.cancelStackOperation(
            { ref: validateStackName(name) },
            { checkCommand: 'swarm stack backups' },
          );
          app.io.out(`${name}\n`);
        }),
      ),
    );
};
