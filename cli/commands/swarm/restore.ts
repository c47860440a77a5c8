/**
 * `swarm manager restore`: rebuilds a swarm from a file of `swarm manager backup`, with this host as its only manager.
 * A "sealed" file is encrypted with the unlock key of its swarm. The file's metadata (`header`) can be read without
 * that key.
 */
import { resolve } from 'node:path';
import { hasCode, swarmError } from '../../../lib/errors.js';
import { isValidStackName } from '../../../model/stack/name.js';
import { decodeBackup, readBackupObjects, type ClusterBackupFile } from '../../../proto/backup-file.js';
import type { RestoreResponse } from '../../../proto/gen/swarm/v1/RestoreResponse.js';
import { parseUnlockKey } from '../../../proto/unlock-key.js';
import { readBackup, sendBackup } from '../../backup-files.js';
import { createAliasOption } from '../../flags/scripting.js';
import { describeBackup, describeFormerManagersOfBackup, formatSealLine } from '../../render/backup.js';
import type { AddCommand } from '../shared.js';
import {
  addAddressOptions,
  addDaemonOptions,
  addDataPathPortOption,
  toAddressFields,
  addYesOption,
  parseDataPathPort,
  startDaemonIfNeeded,
  type AddressFlags,
  type DaemonFlags,
} from './options.js';
import { mentionStackCommand } from './stack-hint.js';
import { createWarning } from '../../../model/warnings/warning.js';
import { printWarning } from '../../render/warning.js';

interface Options extends DaemonFlags, AddressFlags {
  dataPathPort?: string;
  verify?: boolean;
  checkKey?: boolean;
}

/** What a user gets who names a stack. The managers are not asked for it, since it may be lost, and they with it. */
const STACK_MISTAKE_ERRORS = ['FILE_UNREADABLE', 'BACKUP_FOREIGN', 'ALREADY_IN_SWARM'] as const;

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('<file>', 'a file from "swarm manager backup"')
    .option('--verify', 'Only check the file, and show what is in it')
    .addOption(createAliasOption('--dry-run', 'verify'))
    .option('--check-key', 'With --verify: ask for the unlock key of a sealed file, and check that it opens the file');
  addDataPathPortOption(addAddressOptions(command));
  addYesOption(addDaemonOptions(command)).addHelpText(
    'after',
    '\nThis host must not be in a swarm, unless the files of its manager are damaged. First stop swarmd on all managers of the old swarm.\n' +
      'A sealed file needs its unlock key: type the key when asked, or pass it on standard input.\n' +
      '\nExamples:\n  swarm manager restore --verify /backups/swarm-monday\n  swarm manager restore --advertise-addr 10.0.0.1 /backups/swarm-monday',
  );
  command.action(
    app.action<Options>(([file = ''], options) =>
      restore(file, options).catch((error: unknown) => {
        const mayMeanStack = isValidStackName(file) && STACK_MISTAKE_ERRORS.some((code) => hasCode(error, code));
        if (mayMeanStack) mentionStackCommand(app, 'restore', file);
        throw error;
      }),
    ),
  );

  async function restore(file: string, options: Options): Promise<void> {
    const { io } = app;
    if (options.checkKey && !options.verify) throw swarmError('FLAG_ALONE', { flag: '--check-key', other: '--verify' });
    const bytes = await readBackup(resolve(io.cwd, file));
    const backup = decodeBackup(bytes, file); // validates the file before a daemon starts
    if (options.verify) {
      const checksKey = backup.header.sealed && options.checkKey === true;
      if (checksKey) await promptForUnlockKey(backup, file);
      io.out(describeBackup(backup, `${file} is a complete backup`, formatSealLine(backup, checksKey)));
      return;
    }
    const request = {
      file,
      unlock_key: backup.header.sealed ? await promptForUnlockKey(backup, file) : '',
      ...toAddressFields(options),
      data_path_port: parseDataPathPort(options.dataPathPort),
    };
    await startDaemonIfNeeded(app, 'manager restore', options);
    const response = await sendBackup(app.local, request, bytes);
    io.out(`${describeBackup(backup, `Swarm restored from ${file}`)}\n${formatNextSteps(response)}`);
    for (const warning of response.warnings) printWarning(io, createWarning('manager_restore_report', warning));
    if (response.set_aside)
      io.err(
        `The damaged state that was on this host is in ${response.set_aside}, with its keys: delete the folder when you no longer need it.\n`,
      );
  }

  /**
   * Asks for the unlock key and checks it. Throws BACKUP_SEALED if the user gives none, UNLOCK_KEY_FORMAT, or
   * BACKUP_KEY_WRONG.
   */
  async function promptForUnlockKey(backup: ClusterBackupFile, file: string): Promise<string> {
    const answer = await app.io.readSecret('The backup is sealed. Please enter the unlock key of its swarm: ');
    const key = answer.trim();
    readBackupObjects(backup, file, key === '' ? undefined : parseUnlockKey(key));
    return key;
  }
};

/**
 * Tells the user how the other nodes rejoin. `known_addrs` are the managers' addresses at the time of the backup, which
 * the nodes keep trying.
 */
function formatNextSteps({
  node_id,
  advertise_addr,
  same_node,
  former_managers,
  known_addrs,
}: RestoreResponse): string {
  const nodeText = same_node
    ? `This host runs containers of node ${node_id} and is that node again`
    : `This host is a new node (${node_id})`;
  const isAddressKnown = known_addrs.includes(advertise_addr);
  const workerAdvice = isAddressKnown
    ? 'The nodes know that address and reconnect by themselves. If one does not, the managers have changed since the ' +
      'backup: run on it the command that "swarm join-token worker" prints here.\n'
    : `The nodes only know the managers at ${known_addrs.join(', ')}. On each node, run the command that ` +
      '"swarm join-token worker" prints here.\n';
  return `${nodeText}, the swarm's only manager, at ${advertise_addr}.\n${workerAdvice}${describeFormerManagersOfBackup(former_managers, known_addrs.length)}`;
}
