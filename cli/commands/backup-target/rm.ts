import { runForEach, type AddCommand } from '../shared.js';

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('<target...>')
    .addHelpText('after', '\nThe swarm forgets the address and the credentials. The backups stay where they are.')
    .action(
      app.action((refs) =>
        runForEach(app, refs, async (ref) => {
          await app.cluster.removeBackupTarget({ ref }, { checkCommand: 'swarm volume target ls' });
          app.io.out(`${ref}\n`);
        }),
      ),
    );
};
