/**
 * `swarm backup-target rm`: removes backup targets, which are the places that store backups (S3, SFTP or a folder). If
 * the response is lost, the error suggests `checkCommand` to see whether the removal has happened.
 */
import { runForEach, type AddCommand } from '../shared.js';

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('<target...>')
    .addHelpText('after', '\nThe swarm forgets the address and the credentials. The backups stay where they are.')
    .action(
      app.action((refs) =>
        runForEach(app, refs, async (ref) => {
          await app.cluster.removeBackupTarget({ ref }, { checkCommand: 'swarm backup-target ls' });
          app.io.out(`${ref}\n`);
        }),
      ),
    );
};
