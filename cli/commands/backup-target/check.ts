/**
 * `swarm backup-target check`: has a node test, with restic, that it can read and write a backup target. `checkCommand`
 * is suggested to the user if the call's outcome is unknown.
 */
import type { AddCommand } from '../shared.js';
import { addNodeOption, printWarnings, RESTIC_CALL_OPTIONS } from './options.js';

export const addCommand: AddCommand = (command, app) => {
  addNodeOption(command)
    .argument('<target>')
    .option('--init', 'Allow backups to create their repositories again, after you have emptied the target')
    .action(
      app.action<{ node?: string; init?: boolean }>(async ([ref = ''], { node = '', init = false }) => {
        const options = { ...RESTIC_CALL_OPTIONS, isIdempotent: !init, checkCommand: 'swarm backup-target ls' };
        const response = await app.cluster.checkBackupTarget({ ref, node, init }, options);
        printWarnings(app.io, response);
        app.io.out(`${ref}: ${response.node} can read and write it\n`);
      }),
    );
};
