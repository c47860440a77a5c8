/**
 * `swarm backup-target update`: changes the address, settings or credentials of a backup target: the S3 bucket, SFTP
 * server or folder in which the tool restic stores backups. It encrypts ("seals") the secrets in a backup set, which is
 * the backup of a whole stack.
 */
import { parseTargetAddress } from '../../../model/volume/repository.js';
import type { AddCommand } from '../shared.js';
import {
  addTargetOptions,
  readTargetCredentials,
  getTargetEnvironment,
  printWarnings,
  readRecoveryKey,
  parseTargetSettings,
  RESTIC_CALL_OPTIONS,
  type BackupTargetFlags,
} from './options.js';

interface Options extends BackupTargetFlags {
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
        const { id, version, spec: oldSpec } = await cluster.getBackupTarget({ ref });
        const address = options.address === undefined ? oldSpec.address : parseTargetAddress(options.address).text;
        const credentials = await readTargetCredentials(
          io,
          options,
          options.fromEnv ? getTargetEnvironment(io, address) : {},
        );
        const spec = { ...oldSpec, ...parseTargetSettings(io, options), address, credentials };
        const recovery_key = await readRecoveryKey(app, options);
        const request = { ref: id, version: version.index, spec, node: options.node ?? '', recovery_key };
        const checkCommand = `swarm backup-target inspect ${oldSpec.name}`;
        printWarnings(io, await cluster.updateBackupTarget(request, { ...RESTIC_CALL_OPTIONS, checkCommand }));
        io.out(`${ref}\n`);
      }),
    );
};
