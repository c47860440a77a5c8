/**
 * `swarm backup-target create`: registers a backup target, which is an S3 bucket, SFTP server or folder where restic
 * stores backups. Its password encrypts the backups. Its optional recovery key is a second password, which encrypts the
 * secrets in backups of whole stacks.
 */
import { swarmError } from '../../../lib/errors.js';
import { parseTargetAddress } from '../../../model/volume/repository.js';
import type { Io } from '../../app.js';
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

export const addCommand: AddCommand = (command, app) => {
  addTargetOptions(command)
    .argument('<name>', 'the name by which stack files refer to it')
    .argument('<address>', 's3:https://HOST/BUCKET/PATH, sftp:USER@HOST:/PATH, or a folder that all nodes have mounted')
    .addHelpText(
      'after',
      `
A node tests the target before it is stored. Secrets without a flag come from RESTIC_PASSWORD_FILE, RESTIC_PASSWORD,
AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. Without a password, the command asks for one.
Backups of whole stacks need a recovery key as well.

Examples:
  swarm backup-target create --password-file vault.password --recovery-key-file recovery.key \\
    vault s3:https://s3.example.com/backups
  ssh-keyscan nas.example.com > known_hosts
  swarm backup-target create --ssh-key-file id_ed25519 --known-hosts-file known_hosts \\
    nas sftp:backup@nas.example.com:/srv/backups`,
    )
    .action(
      app.action<BackupTargetFlags>(async ([name = '', addressArgument = ''], options) => {
        const { io } = app;
        const { text: address } = parseTargetAddress(addressArgument);
        const settings = parseTargetSettings(io, options);
        const credentials = await readTargetCredentials(io, options, getTargetEnvironment(io, address));
        credentials.password ||= await promptForPassword(io);
        const recovery_key = await readRecoveryKey(app, options);
        const request = { spec: { ...settings, name, address, credentials }, node: options.node ?? '', recovery_key };
        const checkCommand = 'swarm backup-target ls';
        printWarnings(io, await app.cluster.createBackupTarget(request, { ...RESTIC_CALL_OPTIONS, checkCommand }));
        io.out(`${name}\n`);
        const secretsToKeep = recovery_key === '' ? ' and the password' : ', the password and the recovery key';
        io.err(`Keep the address${secretsToKeep} outside this swarm. Without them, nobody can read the backups.\n`);
      }),
    );
};

async function promptForPassword(io: Io): Promise<string> {
  const password = (await io.readSecret('Password that encrypts the backups: ')).trim();
  if (password === '')
    throw swarmError('USAGE', { why: 'a target needs a password: use --password-file, or set RESTIC_PASSWORD' });
  // Ask twice, because a typo would be noticed only when the swarm is lost.
  const { isInputTty } = await io.terminal();
  if (isInputTty && (await io.readSecret('The same again: ')).trim() !== password)
    throw swarmError('USAGE', { why: 'the two passwords differ' });
  return password;
}
