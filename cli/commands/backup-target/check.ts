import type { AddCommand } from '../shared.js';
import { addNodeOption, printWarnings, THROUGH_NODE } from './options.js';

export const addCommand: AddCommand = (command, app) => {
  addNodeOption(command)
    .argument('<target>')
    .option('--init', 'Allow backups to create their repositories again, after you have emptied the target')
    .action(
      app.action<{ node?: string; init?: boolean }>(async ([ref = ''], { node = '', init = false }) => {
        const options = { ...THROUGH_NODE, readsOnly: !init, shownBy: 'swarm volume target ls' };
        const answer = await app.cluster.checkBackupTarget({ ref, node, init }, options);
        printWarnings(app.io, answer);
        app.io.out(`${ref}: ${answer.node} can read and write it\n`);
      }),
    );
};
