import { parseAddress } from '../../../model/volume/repository.js';
import type { AddCommand } from '../shared.js';
import {
  addTargetOptions,
  credentialsOf,
  environmentFor,
  printWarnings,
  recoveryKeyOf,
  settingsOf,
  THROUGH_NODE,
  type TargetOptions,
} from './options.js';

interface Options extends TargetOptions {
  address?: string;
  fromEnv?: boolean;
}

export const addCommand: AddCommand = (command, app) => {
  addTargetOptions(command)
    .argument('<target>')
    .option('--address <string>', 'Another address. Existing backups are not copied there')
    .option('--from-env', 'Also take the secrets that are set in the environment, as "create" does')
    .addHelpText(
      'after',
      `
New credentials are stored only if they work. A new password must already open the repositories: add it to each of
them with "restic key add". A new recovery key seals the next backup sets, and this swarm still opens earlier ones.`,
    )
    .action(
      app.action<Options>(async ([ref = ''], options) => {
        const { io, cluster } = app;
        const { id, version, spec: old } = await cluster.getBackupTarget({ ref });
        const address = options.address === undefined ? old.address : parseAddress(options.address).text;
        const credentials = await credentialsOf(io, options, options.fromEnv ? environmentFor(io, address) : {});
        const spec = { ...old, ...settingsOf(io, options), address, credentials };
        const recovery_key = await recoveryKeyOf(app, options);
        const request = { ref: id, version: version.index, spec, node: options.node ?? '', recovery_key };
        const shownBy = `swarm volume target inspect ${old.name}`;
        printWarnings(io, await cluster.updateBackupTarget(request, { ...THROUGH_NODE, shownBy }));
        io.out(`${ref}\n`);
      }),
    );
};
