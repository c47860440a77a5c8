/**
 * The flags that `backup-target create` and `backup-target update` share. The tool restic writes the backups. Secrets
 * come from files and never from arguments, which `ps` would show.
 */
import type { Command } from 'commander';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { makeBackupRetention } from '../../../proto/blank.js';
import type { BackupCredentials } from '../../../proto/gen/swarm/v1/BackupCredentials.js';
import type { BackupTargetResponse } from '../../../proto/gen/swarm/v1/BackupTargetResponse.js';
import type { BackupRetention, BackupTargetSpec } from '../../../proto/types.js';
import type { App, Io } from '../../app.js';
import { createWarning } from '../../../model/warnings/warning.js';
import { printWarning } from '../../render/warning.js';

export interface BackupTargetFlags {
  passwordFile?: string;
  recoveryKeyFile?: string;
  accessKeyIdFile?: string;
  secretAccessKeyFile?: string;
  sshKeyFile?: string;
  knownHostsFile?: string;
  caFile?: string;
  region?: string;
  image?: string;
  managersSchedule?: string;
  managersKeep?: string;
  node?: string;
}

/** Options for API calls that are slow because a node runs the backup tool restic against the backup target. */
export const RESTIC_CALL_OPTIONS = {
  timeoutMs: limits.backup_answer_ms,
  notice: 'Waiting for a node to reach the target.',
};

export const addNodeOption = (command: Command): Command =>
  command.option('--node <node>', 'Test the target from this node (default: a manager)');

export const addTargetOptions = (command: Command): Command =>
  addNodeOption(command)
    .option('--password-file <file>', 'File with the password that encrypts the backups, or - for stdin')
    .option(
      '--recovery-key-file <file>',
      'File with a second password, which seals the secrets of stacks. No worker gets it',
    )
    .option('--access-key-id-file <file>', 'S3: file with the id of the access key')
    .option('--secret-access-key-file <file>', 'S3: file with the secret access key')
    .option('--region <string>', 'S3: the region, if the server needs it')
    .option('--ca-file <file>', "S3: CA certificate, if the server's certificate is from a private CA")
    .option('--ssh-key-file <file>', 'SFTP: a private key without a passphrase')
    .option('--known-hosts-file <file>', 'SFTP: the host key of the server, as ssh-keyscan prints it')
    .option('--image <string>', 'Another image of restic, version 0.18 or later')
    .option(
      '--managers-schedule <string>',
      'When to back up the managers\' own state, such as "@daily". "": never. Use a target without volumes, with its own password: no worker gets that',
    )
    .option('--managers-keep <list>', 'Retention of these backups, such as "daily=7,weekly=4"');

/** Returns the fields of the specification that the flags set. An empty file name clears its field. */
export function parseTargetSettings(io: Io, options: BackupTargetFlags): Partial<BackupTargetSpec> {
  const { knownHostsFile, caFile, region, image, managersSchedule, managersKeep } = options;
  const readOptionalFile = (file: string): string => (file === '' ? '' : io.readFile(file));
  return {
    ...(knownHostsFile !== undefined && { known_hosts: readOptionalFile(knownHostsFile) }),
    ...(caFile !== undefined && { ca_certificate: readOptionalFile(caFile) }),
    ...(region !== undefined && { region: region.trim() }),
    ...(image !== undefined && { image: image.trim() }),
    ...(managersSchedule !== undefined && { managers_schedule: managersSchedule.trim() }),
    ...(managersKeep !== undefined && { managers_keep: parseRetention(managersKeep) }),
  };
}

function parseRetention(text: string): BackupRetention | null {
  if (text.trim() === '') return null;
  const periods = Object.keys(makeBackupRetention());
  const counts = text.split(',').map((pair) => {
    const [, period = '', count] = /^\s*(\w+)\s*[=:]\s*(\d{1,6})\s*$/.exec(pair.toLowerCase()) ?? [];
    if (periods.includes(period)) return [period, Number(count)] as const;
    throw usageError(`invalid --managers-keep "${text}": write pairs such as daily=7, for ${periods.join(', ')}`);
  });
  if (counts.every(([, count]) => count === 0)) throw usageError(`--managers-keep "${text}" would keep no backup`);
  return makeBackupRetention(Object.fromEntries(counts));
}

/** Reads each credential from its file, or else from `env`. A credential that is in neither is "". */
export async function readTargetCredentials(
  io: Io,
  options: BackupTargetFlags,
  env: Io['env'],
): Promise<BackupCredentials> {
  const { accessKeyIdFile, secretAccessKeyFile, sshKeyFile } = options;
  const passwordFile = options.passwordFile ?? (env['RESTIC_PASSWORD_FILE'] || undefined);
  if (
    [passwordFile, accessKeyIdFile, secretAccessKeyFile, sshKeyFile, options.recoveryKeyFile].filter(
      (file) => file === '-',
    ).length > 1
  )
    throw usageError('only one secret can come from stdin');
  const readFileOrVariable = async (file: string | undefined, variable = ''): Promise<string> =>
    file === undefined ? (env[variable] ?? '') : readSecret(io, file);
  const sshKey = await readFileOrVariable(sshKeyFile);
  return {
    password: await readFileOrVariable(passwordFile, 'RESTIC_PASSWORD'),
    access_key_id: (await readFileOrVariable(accessKeyIdFile, 'AWS_ACCESS_KEY_ID')).trim(),
    secret_access_key: (await readFileOrVariable(secretAccessKeyFile, 'AWS_SECRET_ACCESS_KEY')).trim(),
    ssh_key: sshKey && `${sshKey.replaceAll('\r\n', '\n')}\n`,
  };
}

/** Trims white space, as restic does with a password file. */
async function readSecret(io: Io, file: string): Promise<string> {
  const secret = (file === '-' ? await io.readStdin() : io.readFile(file)).trim();
  if (secret === '') throw usageError(`${file === '-' ? 'stdin' : file} is empty`);
  return secret;
}

/**
 * Reads the recovery key: a second password of the backup target, which encrypts the secrets in backups of stacks.
 * Returns "" if --recovery-key-file is not given.
 */
export async function readRecoveryKey({ io }: App, { recoveryKeyFile: file }: BackupTargetFlags): Promise<string> {
  return file === undefined ? '' : readSecret(io, file);
}

/** Returns the environment without the AWS keys, unless the target is S3: the keys may be set for another purpose. */
export function getTargetEnvironment({ env }: Io, address: string): Io['env'] {
  return /^\s*s3:/i.test(address) ? env : { ...env, AWS_ACCESS_KEY_ID: '', AWS_SECRET_ACCESS_KEY: '' };
}

export function printWarnings(io: Io, { warnings }: BackupTargetResponse): void {
  for (const warning of warnings) printWarning(io, createWarning('backup_target_report', warning));
}

const usageError = (why: string): Error => swarmError('USAGE', { why });
